// Loads a program as Linux does (fs/binfmt_elf.c), but alike under every real kernel, and with any file as its
// dynamic loader. The real kernel has started a stub with the same arguments, so the stack has their strings.
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <bit>

#include "sim/programs/kernel/elf_file.h"
#include "sim/programs/tracer/fixed_processor.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace {

constexpr std::uint64_t kAnonymous = MAP_PRIVATE | MAP_ANONYMOUS;

constexpr Address PageBelow(Address address) { return address / kPageBytes * kPageBytes; }
constexpr Address PageAbove(Address address) { return PageBelow(address + kPageBytes - 1); }

template <class T>
std::string BytesOfAll(const std::vector<T>& values) {
  return {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(T)};
}

std::uint64_t ProtectionOf(const Elf64_Phdr& segment) {
  return ((segment.p_flags & PF_R) != 0 ? PROT_READ : 0) | ((segment.p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
         ((segment.p_flags & PF_X) != 0 ? PROT_EXEC : 0);
}

std::vector<Elf64_Phdr> LoadableSegments(const ElfFile& file) {
  std::vector<Elf64_Phdr> segments = file.segments();
  std::erase_if(segments, [](const Elf64_Phdr& one) { return one.p_type != PT_LOAD || one.p_memsz == 0; });
  const Address limit = file.header().e_type == ET_DYN ? kStubAddress - kProgramBase : kStubAddress;
  const auto is_sound = [&](const Elf64_Phdr& one) {
    return (one.p_filesz == 0 || file.Has(one.p_offset, one.p_filesz)) && one.p_filesz <= one.p_memsz &&
           one.p_memsz < limit && one.p_vaddr < limit - one.p_memsz;
  };
  const bool is_program = file.header().e_type == ET_DYN || file.header().e_type == ET_EXEC;
  if (!is_program || segments.empty() || !std::ranges::all_of(segments, is_sound)) throw Errno{ENOEXEC};
  return segments;
}

Address AddressOfHeaders(const ElfFile& file) {
  for (const Elf64_Phdr& segment : file.segments()) {
    const std::uint64_t within = file.header().e_phoff - segment.p_offset;
    if (segment.p_type == PT_LOAD && within < segment.p_filesz) return segment.p_vaddr + within;
  }
  return 0;
}

Address Mapped(Result result) {
  if (result == -EPERM || result == -EACCES)
    KernelRefuses("to map a program, whose file system may be mounted with noexec", static_cast<int>(-result));
  if (result < 0) throw Errno{result == -ENOMEM ? ENOMEM : ENOEXEC};
  return static_cast<Address>(result);
}

// So the real kernel finds the same gaps for later mappings, however many pages it has kept for itself.
void FillGapBelowRealVdso(Cpu& cpu) {
  Address end = Image::kRealTopOfMappings;
  for (const Mapping& mapping : cpu.Mappings()) {
    if (mapping.begin >= Image::kTopOfMappings) end = std::min(end, mapping.begin);
  }
  Mapped(cpu.Native(SYS_mmap, {Image::kTopOfMappings, end - Image::kTopOfMappings, PROT_NONE, kAnonymous | MAP_FIXED}));
}

}  // namespace

std::string StubProgram() {
  const std::vector<Elf64_Phdr> segments{{PT_LOAD, PF_R | PF_X, 0, kStubAddress, 0, kPageBytes, kPageBytes, kPageBytes},
                                         {PT_GNU_STACK, PF_R | PF_W, 0, 0, 0, 0, 0, 0}};
  Elf64_Ehdr header = ElfHeader(ET_EXEC, segments.size());
  header.e_entry = kStubAddress + kPageBytes / 2;
  std::string bytes = BytesOfAll(std::vector{header}) + BytesOfAll(segments);
  bytes.resize(kPageBytes);
  return bytes;
}

Address TracedThread::LoadSegments(int backing, int descriptor, bool is_interpreter) {
  const ElfFile file(backing);
  const std::vector<Elf64_Phdr> segments = LoadableSegments(file);
  Address size = 0, alignment = kPageBytes, bias = 0;
  for (const Elf64_Phdr& segment : segments) {
    size = std::max(size, segment.p_vaddr + segment.p_memsz);
    if (std::has_single_bit(segment.p_align)) alignment = std::max(alignment, segment.p_align);
  }
  if (file.header().e_type == ET_DYN)
    bias = is_interpreter ? process_->vdso - PageAbove(size) : kProgramBase / alignment * alignment;

  for (const Elf64_Phdr& segment : segments) {
    const Address begin = PageBelow(bias + segment.p_vaddr), end = PageAbove(bias + segment.p_vaddr + segment.p_memsz);
    const Address zeros = segment.p_filesz == 0 ? begin : bias + segment.p_vaddr + segment.p_filesz;
    const Arguments of_file{begin,
                            PageAbove(zeros) - begin,
                            ProtectionOf(segment),
                            MAP_PRIVATE | MAP_FIXED,
                            static_cast<std::uint64_t>(descriptor),
                            segment.p_offset - segment.p_vaddr % kPageBytes};
    if (zeros > begin) PatchSites(backing, Mapped(Direct(SYS_mmap, of_file)), of_file);
    if (segment.p_memsz > segment.p_filesz && (segment.p_flags & PF_W) != 0)
      Write(zeros, std::string(PageAbove(zeros) - zeros, '\0'));
    if (const Address rest = PageAbove(zeros); rest < end)
      Mapped(Direct(SYS_mmap, {rest, end - rest, ProtectionOf(segment), kAnonymous | MAP_FIXED}));
  }
  return bias;
}

// The stack is as in the System V ABI for AMD64, §3.4.1.
void TracedThread::LoadProgram(const Image& image, int program, int interpreter) {
  constexpr std::uint64_t kStackAlignment = 16, kClockTicks = 100, kMinimalSignalStackType = 51;  // AT_MINSIGSTKSZ
  FillGapBelowRealVdso(*this);
  const ElfFile file(image.backing);
  const Address bias = LoadSegments(image.backing, program, false), entry = bias + file.header().e_entry;
  const Address base = image.interpreter < 0 ? 0 : LoadSegments(image.interpreter, interpreter, true);
  registers_.rip = image.interpreter < 0 ? entry : base + ElfFile(image.interpreter).header().e_entry;

  std::string pointers(image.AuxiliaryVectorOn(0), '\0');
  Read(stack(), pointers);
  auto top = Get<Address>(stack() + sizeof(Address));  // the first argument is the lowest string
  Write(stack(), std::string(top - stack(), '\0'));
  for (const Elf64_Phdr& segment : file.segments()) {
    if (segment.p_type == PT_GNU_STACK && (segment.p_flags & PF_X) != 0)
      Direct(SYS_mprotect, {PageBelow(top), kPageBytes, ProtectionOf(segment) | PROT_GROWSDOWN});
  }
  const auto push = [&](std::string_view bytes) {
    top = (top - bytes.size()) / kStackAlignment * kStackAlignment;
    Write(top, bytes);
    return top;
  };
  process_->auxiliary_vector = BytesOfAll<std::array<std::uint64_t, 2>>({
      {AT_SYSINFO_EHDR, process_->vdso},
      {kMinimalSignalStackType, kPageBytes},  // signal_frame.cc needs less
      {AT_HWCAP, FixedCpuid(1, 0)[3]},
      {AT_PAGESZ, kPageBytes},
      {AT_CLKTCK, kClockTicks},
      {AT_PHDR, bias + AddressOfHeaders(file)},
      {AT_PHENT, sizeof(Elf64_Phdr)},
      {AT_PHNUM, file.segments().size()},
      {AT_BASE, base},
      {AT_FLAGS, 0},
      {AT_ENTRY, entry},
      {AT_UID, kUser},
      {AT_EUID, kUser},
      {AT_GID, kUser},
      {AT_EGID, kUser},
      {AT_SECURE, 0},
      {AT_RANDOM, push({image.random.data(), image.random.size()})},
      {AT_HWCAP2, 0},
      {AT_EXECFN, push((image.name.empty() ? "/dev/fd/0" : image.name) + '\0')},
      {AT_PLATFORM, push({"x86_64", sizeof "x86_64"})},
      {AT_NULL, 0},
  });
  registers_.rsp = push(pointers + process_->auxiliary_vector);
}

}  // namespace sim::programs
