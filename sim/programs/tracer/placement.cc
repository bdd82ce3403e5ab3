// Gives each mapping the same address under every real kernel: the highest one at which it fits.
//
// Linux does that for small mappings. It may align a large one for huge pages, depending on its version and on the file
// system (thp_get_unmapped_area). So the tracer places those. That takes no simulated time, and counts as no call.
#include <sys/mman.h>
#include <sys/syscall.h>

#include "sim/programs/generated.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace {

// 0: there is none.
Address HighestGap(const std::vector<Mapping>& mappings, std::uint64_t size) {
  Address found = 0, free_from = kHugePageBytes;
  for (const Mapping& mapping : mappings) {
    if (mapping.begin > Image::kTopOfMappings) break;
    if (mapping.begin > free_from && mapping.begin - free_from >= size) found = mapping.begin - size;
    free_from = mapping.end;
  }
  return found / kPageBytes * kPageBytes;
}

}  // namespace

bool TracedThread::ServeMemoryCall(const Stop& call) {
  constexpr std::uint64_t kKind = MAP_TYPE | MAP_ANONYMOUS | MAP_HUGETLB | MAP_LOCKED;
  Arguments arguments = call.arguments;
  if (call.number == SYS_mremap) {
    Return(MoveMapping(arguments));
    return true;
  }
  if (call.number != SYS_mmap || (arguments[3] & kKind) != (MAP_PRIVATE | MAP_ANONYMOUS)) return false;
  const bool is_watched = process_->looks_at_generated_code > 0 && arguments[2] == (PROT_READ | PROT_WRITE | PROT_EXEC);
  if (is_watched) arguments[2] = PROT_READ | PROT_WRITE;
  const Result result = PlaceMapping(arguments);
  if (is_watched && result >= 0) process_->generated_code.emplace_back(result, arguments[1]);
  Return(result);
  return true;
}

Result TracedThread::PlaceMapping(Arguments arguments) {
  if (arguments[1] < kHugePageBytes || (arguments[3] & (MAP_FIXED | MAP_FIXED_NOREPLACE | MAP_32BIT)) != 0)
    return Direct(SYS_mmap, arguments);
  arguments[3] |= MAP_FIXED_NOREPLACE;
  arguments[0] -= arguments[0] % kPageBytes;
  if (const Result at_hint = arguments[0] == 0 ? -EEXIST : Direct(SYS_mmap, arguments); at_hint >= 0) return at_hint;
  arguments[0] = HighestGap(Mappings(), arguments[1]);
  return arguments[0] == 0 ? -ENOMEM : Direct(SYS_mmap, arguments);
}

Result TracedThread::MoveMapping(const Arguments& arguments) {
  if (arguments[3] != MREMAP_MAYMOVE) return Direct(SYS_mremap, arguments);
  const Result in_place = Direct(SYS_mremap, {arguments[0], arguments[1], arguments[2]});
  const Address gap = in_place == -ENOMEM ? HighestGap(Mappings(), arguments[2]) : 0;
  if (gap == 0) return in_place;
  return Direct(SYS_mremap, {arguments[0], arguments[1], arguments[2], MREMAP_MAYMOVE | MREMAP_FIXED, gap});
}

}  // namespace sim::programs
