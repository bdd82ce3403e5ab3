#include "sim/programs/tracer/inside/shared_memory.h"

#include <fcntl.h>
#include <link.h>
#include <malloc.h>
#include <pthread.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdlib>
#include <filesystem>
#include <memory>

#include "protocols/core/check.h"
#include "sim/programs/tracer/real_thread.h"
#include "sim/programs/tracer/tracer.h"

namespace sim::programs::inside {
namespace {

// Only the pages that are used take memory. A heap that grows beyond them still works, but slowly.
constexpr std::uint64_t kHeapStepBytes = std::uint64_t{512} << 20, kHeapSteps = 16;

Span PagesOf(Address begin, std::uint64_t size) {
  return {begin / kPageBytes * kPageBytes, (begin + size + kPageBytes - 1) / kPageBytes * kPageBytes};
}

Address EndOfHeap() { return std::bit_cast<Address>(sbrk(0)); }

// Makes malloc serve all threads from the heap of brk(2), and never give memory back (mallopt(3)).
bool GrowHeapTo(Address end) {
  mallopt(M_PERTURB, 0);  // with MALLOC_PERTURB_, which `meson test` sets, malloc would fill all these blocks
  mallopt(M_MMAP_MAX, 0);
  mallopt(M_TRIM_THRESHOLD, -1);
  std::array<void* volatile, kHeapSteps + 1> blocks{};
  for (auto& block : blocks) block = std::malloc(kHeapStepBytes);
  for (void* block : blocks) std::free(block);
  return EndOfHeap() >= end && mallopt(M_ARENA_MAX, 1) == 1;
}

}  // namespace

std::vector<Span> Joined(std::vector<Span> spans, std::uint64_t gap) {
  std::ranges::sort(spans, {}, &Span::begin);
  std::vector<Span> joined;
  for (const Span span : spans) {
    if (joined.empty() || span.begin > joined.back().end + gap) joined.push_back(span);
    joined.back().end = std::max(joined.back().end, span.end);
  }
  return joined;
}

void SkipInHeap(Span span) {
  if (!span.Contains(Span::At(EndOfHeap(), 1))) return;
  while (EndOfHeap() < span.end) {
    const Span step = Span::At(PagesOf(EndOfHeap(), 0).end, kHeapStepBytes);
    if (brk(std::bit_cast<void*>(step.end)) != 0) return;
    munmap(std::bit_cast<void*>(step.begin), step.size());
  }
  // Uses up the free memory below, of which malloc has about 128 KiB.
  while (span.Contains(Span::At(std::bit_cast<Address>(std::malloc(1)), 1))) {
  }
}

SharedMemory::SharedMemory() : executable_(open("/proc/self/exe", O_RDONLY | O_CLOEXEC)) {
  const auto add_object = [](dl_phdr_info* object, std::size_t /*size*/, void* self) {
    const bool is_vdso = std::bit_cast<Address>(object->dlpi_phdr) - getauxval(AT_SYSINFO_EHDR) < kPageBytes;
    if (!is_vdso)
      static_cast<SharedMemory*>(self)->AddObject(object->dlpi_addr, {object->dlpi_phdr, object->dlpi_phnum});
    return 0;
  };
  dl_iterate_phdr(add_object, this);

  heap_ = PagesOf(EndOfHeap(), kHeapSteps * kHeapStepBytes);
  std::error_code unreadable;
  const std::string own_path = std::filesystem::read_symlink("/proc/self/exe", unreadable);
  for (const Mapping& mapping : MappingsOf(getpid())) {
    if (mapping.path == "[heap]") heap_.begin = mapping.begin;  // after SkipInHeap, the last of two
    const auto is_it = [&](Span span) { return span.begin == mapping.begin && span.end == mapping.end; };
    if (executable_ >= 0 && mapping.path == own_path && std::erase_if(constants_, is_it) > 0) code_.push_back(mapping);
  }
  spans_.push_back(heap_);
  spans_ = Joined(spans_, 0);
}

void SharedMemory::AddObject(Address base, std::span<const Elf64_Phdr> segments) {
  Address end_of_relocated = 0;  // the dynamic loader has made them read-only
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type == PT_GNU_RELRO) end_of_relocated = PagesOf(base + segment.p_vaddr + segment.p_memsz, 0).begin;
  }
  Span whole{~Address{0}, 0};
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type != PT_LOAD) continue;
    const Span pages = PagesOf(base + segment.p_vaddr, segment.p_memsz);
    whole = {std::min(whole.begin, pages.begin), std::max(whole.end, pages.end)};
    if ((segment.p_flags & PF_W) == 0) {
      constants_.push_back(pages);
      continue;
    }
    const Address first_variable = std::clamp(end_of_relocated, pages.begin, pages.end);
    relocated_.push_back({pages.begin, first_variable});
    if (first_variable < pages.end) variables_.push_back({first_variable, pages.end});
  }
  spans_.push_back(whole);
}

std::uint64_t SharedMemory::OffsetOf(Address address) const {
  std::uint64_t offset = 0;
  for (const Span span : spans_) offset += std::clamp(address, span.begin, span.end) - span.begin;
  return offset;
}

bool SharedMemory::HeapHas(const void* object, std::uint64_t size) const {
  return heap_.Contains(Span::At(std::bit_cast<Address>(object), size));
}

bool SharedMemory::Copy(Span span) const {
  return pwrite(file_, std::bit_cast<const void*>(span.begin), span.size(), static_cast<off_t>(OffsetOf(span.begin))) ==
         static_cast<ssize_t>(span.size());
}

// Nothing may allocate between the two calls.
void SharedMemory::Move(Span span, Span used) const {
  const auto offset = static_cast<off_t>(OffsetOf(span.begin));
  void* const place = std::bit_cast<void*>(span.begin);
  CHECK(Copy(used) && mmap(place, span.size(), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, file_, offset) == place);
}

std::string SharedMemory::Share() {
  if (!HeapHas(std::make_unique<char>().get(), 1)) return "faultline has a sanitizer, or another malloc than glibc's";
  file_ = memfd_create("faultline", MFD_CLOEXEC);
  if (file_ < 0 || ftruncate(file_, static_cast<off_t>(OffsetOf(~Address{0}))) != 0)
    return "the kernel refuses memfd_create";
  const Span used{heap_.begin, EndOfHeap()};
  if (!GrowHeapTo(heap_.end)) return "faultline's heap cannot grow";
  Move(heap_, used);
  for (const Span span : variables_) Move(span, span);
  pthread_atfork([] { CHECK(!"a child of fork would share faultline's heap; use --ptrace"); }, nullptr, nullptr);
  return "";
}

void SharedMemory::CopyConstants() const {
  const auto copy = [this](Span span) { return Copy(span); };
  if (!std::ranges::all_of(constants_, copy) || !std::ranges::all_of(relocated_, copy))
    KernelRefuses("a copy of faultline's libraries");
}

}  // namespace sim::programs::inside
