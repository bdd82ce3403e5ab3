// Answers a program's questions about its processor, which are the instructions cpuid and xgetbv.
//
// Many processors cannot trap the first, and none the second. So each site gets `hlt` as its first byte, in the private
// memory of its process. That instruction faults, and the bytes after it tell which question it stands for.
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>

#include "sim/programs/tracer/fixed_processor.h"
#include "sim/programs/tracer/sites.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace {

constexpr std::uint8_t kHalt = 0xF4;

}  // namespace

void TracedThread::PatchSites(int backing, Address address, const Arguments& arguments) {
  if (!process_->has_fixed_processor || (arguments[2] & PROT_EXEC) == 0 || (arguments[3] & MAP_TYPE) != MAP_PRIVATE)
    return;
  const std::shared_ptr<const Sites> sites = SitesOf(backing, SiteKind::kEmulated);
  for (const std::uint64_t offset : *sites) {
    if (offset - arguments[5] < arguments[1]) Poke(address + offset - arguments[5], kHalt);
  }
  if (process_->breakpoints) AddBreakpoints(*SitesOf(backing, SiteKind::kLock), address, arguments);
}

// A loop that counts its turns has no cycle (spins.cc), but usually has this instruction.
bool TracedThread::EmulatePause() {
  constexpr int kPatchedPause = 0x9000 | kHalt;
  if (!process_->has_fixed_processor || (Code() & 0xFFFF) != kPatchedPause) return false;
  registers_.rip += 2;
  return true;
}

bool TracedThread::EmulateQuery() {
  constexpr int kCpuid = 0xA20F, kPatchedCpuid = 0xA200 | kHalt, kPatchedXgetbv = 0xD00100 | kHalt;
  const std::uint64_t code = Code();
  if ((code & 0xFFFFFF) == kPatchedXgetbv) {
    registers_.rax = kFixedStateComponents;
    registers_.rdx = 0;
    registers_.rip += 3;
    return true;
  }
  if ((code & 0xFFFF) != kCpuid && (code & 0xFFFF) != kPatchedCpuid) return false;
  const auto leaf = static_cast<std::uint32_t>(registers_.rax), subleaf = static_cast<std::uint32_t>(registers_.rcx);
  CpuidAnswer answer = process_->has_fixed_processor ? FixedCpuid(leaf, subleaf) : tracer_.Cpuid(leaf, subleaf);
  if (process_->has_fixed_processor && std::ranges::count(kLeavesOfFeatures, leaf) > 0 && answer != CpuidAnswer{})
    answer = PossibleFeatures(leaf, tracer_.Cpuid(leaf, 0));
  std::size_t next = 0;
  for (auto* target : {&registers_.rax, &registers_.rbx, &registers_.rcx, &registers_.rdx}) *target = answer[next++];
  registers_.rip += 2;
  return true;
}

// HotSpot asks in one of the first routines that it generates (VM_Version::initialize). Until then, its memory for code
// is either writable or executable. So each change from writing to executing faults, and shows the new code.
void TracedThread::WatchGeneratedCode() {
  constexpr int kMostLooks = 64;
  if (process_->has_fixed_processor) process_->looks_at_generated_code = kMostLooks;
}

bool TracedThread::LookAtGeneratedCode(Address fault) {
  constexpr std::uint64_t kBytesOfALook = 4 * kPageBytes;
  auto& watched = process_->generated_code;
  const auto mapping = std::ranges::find_if(watched, [&](const auto& one) { return fault - one.first < one.second; });
  if (mapping == watched.end()) return false;
  const bool executes = fault == registers_.rip;
  std::string code(executes ? std::min(kBytesOfALook, mapping->first + mapping->second - fault) : 0, '\0');
  Read(fault, code);
  const Sites sites = FindEmulated(code);
  for (const std::uint64_t offset : sites) Poke(fault + offset, kHalt);
  if (sites.empty() && --process_->looks_at_generated_code > 0) {
    const std::uint64_t protection = PROT_READ | (executes ? PROT_EXEC : PROT_WRITE);
    return Direct(SYS_mprotect, {mapping->first, mapping->second, protection}) == 0;
  }
  process_->looks_at_generated_code = 0;
  for (const auto& [begin, size] : std::exchange(watched, {}))
    Direct(SYS_mprotect, {begin, size, PROT_READ | PROT_WRITE | PROT_EXEC});
  return true;
}

}  // namespace sim::programs
