#include "sim/programs/tracer/tracer.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cstdlib>
#include <cstring>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "protocols/core/check.h"
#include "sim/programs/generated.h"
#include "sim/programs/tracer/inside/inside_thread.h"
#include "sim/programs/tracer/ptrace_thread.h"
#include "sim/programs/tracer/traced_thread.h"

namespace sim::programs {
namespace {

constexpr std::size_t kSharedBytes = kVdsoBytes + kPageBytes;
constexpr std::size_t kScratchOffset = kVdsoBytes + sizeof(ClockPage);
// ThreadSanitizer refuses the early address.
constexpr Address kEarlyVdsoAddress = 0x6F00'0000'0000, kVdsoAddress = Image::kTopOfMappings - kSharedBytes;
// The only descriptors of a new process. It closes them before its first instruction.
constexpr int kExecutedDescriptor = 0, kSharedDescriptor = 1, kProgramDescriptor = 2, kInterpreterDescriptor = 3;
constexpr int kDescriptors = 4;

std::vector<const char*> PointersTo(const std::vector<std::string>& strings) {
  std::vector<const char*> pointers;
  pointers.reserve(strings.size() + 1);
  for (const std::string& string : strings) pointers.push_back(string.c_str());
  pointers.push_back(nullptr);
  return pointers;
}

// The child shares faultline's memory until its execve, so it only makes system calls.
struct Launch {
  std::array<int, kDescriptors> files;
  std::vector<const char*> arguments;
  std::vector<const char*> environment;
  pid_t parent = getpid();
  const char* refused = nullptr;
  int error = 0;

  [[nodiscard]] bool KeepOnlyOwnDescriptors() const {
    std::array<int, kDescriptors> copies = files;
    for (int& copy : copies) copy = fcntl(copy, F_DUPFD, kDescriptors);
    for (int fd = 0; fd < kDescriptors; ++fd) {
      if (dup3(copies[fd], fd, fd == kExecutedDescriptor ? O_CLOEXEC : 0) < 0) return false;
    }
    return syscall(SYS_close_range, kDescriptors, ~0U, 0) == 0;
  }

  // Returns the facility that failed.
  [[nodiscard]] const char* Prepare() const {
    rlimit stack{};
    getrlimit(RLIMIT_STACK, &stack);
    stack.rlim_cur = kStackBytes;  // the layout of memory depends on it
    constexpr rlimit kNoCoreDump{};
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent) return "PR_SET_PDEATHSIG";
    if (setsid() < 0) return "setsid";
    if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) return "ptrace";
    if (personality(ADDR_NO_RANDOMIZE) < 0) return "personality(ADDR_NO_RANDOMIZE)";
    if (setrlimit(RLIMIT_STACK, &stack) != 0 || setrlimit(RLIMIT_CORE, &kNoCoreDump) != 0) return "a stack of 8 MiB";
    if (!KeepOnlyOwnDescriptors()) return "close_range";
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return "PR_SET_NO_NEW_PRIVS";
    if (prctl(PR_SET_TSC, PR_TSC_SIGSEGV) != 0) return "PR_SET_TSC";
    return nullptr;
  }

  static int InChild(void* self) {
    Launch& launch = *static_cast<Launch*>(self);
    launch.refused = launch.Prepare();
    if (launch.refused == nullptr)
      syscall(SYS_execveat, kExecutedDescriptor, "", launch.arguments.data(), launch.environment.data(), AT_EMPTY_PATH);
    launch.error = errno;
    return 1;
  }

  // The process never gets a real signal, except the SIGTRAP that stops it after its execve (ptrace(2)).
  pid_t Start() {
    sigset_t blocked;
    sigset_t before;
    sigfillset(&blocked);
    sigdelset(&blocked, SIGTRAP);
    std::vector<char> stack(std::size_t{64} << 10);
    pthread_sigmask(SIG_SETMASK, &blocked, &before);
    const pid_t child = clone(InChild, stack.data() + stack.size(), CLONE_VM | CLONE_VFORK | SIGCHLD, this);
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
    if (child < 0) KernelRefuses("another process");
    if (error == 0 && refused == nullptr) return child;
    waitpid(child, nullptr, __WALL);
    if (refused != nullptr) KernelRefuses(refused, error);
    throw Errno{error};
  }
};

// The name is writable, as on Linux: programs pass it to dirname(3).
Address PlaceName(TracedThread& thread, const std::string& name) {
  const std::string_view bytes(name.c_str(), name.size() + 1);
  CHECK(Image::kNameAddress + bytes.size() < kEarlyVdsoAddress);
  Demand(thread.Native(SYS_mmap, {Image::kNameAddress, bytes.size(), PROT_READ | PROT_WRITE,
                                  MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED}),
         "private memory");
  thread.Write(Image::kNameAddress, bytes);
  return Image::kNameAddress;
}

void RewriteAuxiliaryVector(TracedThread& cpu, const Image& image) {
  for (Address at = image.AuxiliaryVectorOn(cpu.stack());; at += 16) {
    const auto [type, value] = cpu.Get<std::array<std::uint64_t, 2>>(at);
    if (type == AT_NULL) return;
    if (type == AT_SYSINFO_EHDR) cpu.Put(at + 8, kEarlyVdsoAddress);
    if (type == AT_EXECFN && !image.name.empty()) cpu.Put(at + 8, PlaceName(cpu, image.name));
    if (type == AT_RANDOM) cpu.Put(value, image.random);
    if (type >= AT_UID && type <= AT_EGID) cpu.Put<std::uint64_t>(at + 8, kUser);
  }
}

int OpenStub() {
  const std::string bytes = StubProgram();
  const int file = memfd_create("stub", MFD_CLOEXEC);
  if (file < 0 || write(file, bytes.data(), bytes.size()) != std::ssize(bytes)) KernelRefuses("memfd_create");
  return file;
}

}  // namespace

// Allowing the instruction fails with ENODEV if it cannot be forbidden (arch_prctl(2)).
bool CanTrapCpuid() {
  static const bool kHasFacility = syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) == 0;
  return kHasFacility && std::getenv("FAULTLINE_NO_CPUID_FAULT") == nullptr;
}

void KernelRefuses(std::string_view facility, int error) {
  throw CannotRun("the kernel refuses " + std::string(facility) + ": " + std::generic_category().message(error));
}

std::uint64_t Demand(Result result, std::string_view facility) {
  if (result < 0) KernelRefuses(facility, static_cast<int>(-result));
  return static_cast<std::uint64_t>(result);
}

std::shared_ptr<Tracer> Tracer::OfThisThread() {
  thread_local std::weak_ptr<Tracer> current;
  std::shared_ptr<Tracer> tracer = current.lock();
  if (tracer == nullptr) current = tracer = std::make_shared<Tracer>();
  return tracer;
}

Tracer::Tracer() : shared_file_(memfd_create("vdso", MFD_CLOEXEC)) {
  if (shared_file_ < 0) KernelRefuses("memfd_create");
  void* shared = MAP_FAILED;
  if (ftruncate(shared_file_, kSharedBytes) == 0)
    shared = mmap(nullptr, kSharedBytes, PROT_READ | PROT_WRITE, MAP_SHARED, shared_file_, 0);
  if (shared == MAP_FAILED) {
    close(shared_file_);
    KernelRefuses("shared memory");
  }
  shared_ = static_cast<char*>(shared);
  rlimit descriptors{};  // each mapped file takes one
  getrlimit(RLIMIT_NOFILE, &descriptors);
  descriptors.rlim_cur = descriptors.rlim_max;
  setrlimit(RLIMIT_NOFILE, &descriptors);
  CHECK(kVdsoImage.size() <= kGadgetOffset);
  kVdsoImage.copy(shared_, kVdsoImage.size());
  std::memcpy(shared_ + kGadgetOffset, &kGadget, sizeof kGadget);
}

Tracer::~Tracer() {
  munmap(shared_, kSharedBytes);
  if (stub_file_ >= 0) close(stub_file_);
  close(shared_file_);
}

Address Tracer::Share(std::string_view bytes) {
  CHECK(kScratchOffset + bytes.size() < kSharedBytes);
  shared_[kScratchOffset + bytes.copy(shared_ + kScratchOffset, bytes.size())] = '\0';
  return kScratchOffset;
}

Address Tracer::SharePathOf(int descriptor) { return Share(absl::StrCat("/proc/", own_process_, "/fd/", descriptor)); }

void Tracer::TrapOwnCpuid(bool traps) {
  if (std::exchange(traps_own_cpuid_, traps) != traps) syscall(SYS_arch_prctl, ARCH_SET_CPUID, traps ? 0 : 1);
}

// Intel's Software Developer's Manual, volume 2A, "CPUID", and AMD's Programmer's Manual, volume 3, appendix E.
std::array<std::uint32_t, 4> Tracer::Cpuid(std::uint32_t leaf, std::uint32_t subleaf) {
  constexpr std::size_t kMostAnswers = 4096;
  constexpr std::uint32_t kTransactions = bit_HLE | bit_RTM;  // they abort at any interrupt
  if (cpuid_.size() == kMostAnswers) cpuid_.clear();
  const auto [known, is_new] = cpuid_.try_emplace({leaf, subleaf});
  auto& [a, b, c, d] = known->second;
  if (!is_new) return known->second;
  TrapOwnCpuid(false);
  __cpuid_count(leaf, subleaf, a, b, c, d);
  if (leaf == 1) b &= 0x00FF'FFFF, c &= ~bit_RDRND;
  if (leaf == 7 && subleaf == 0) b &= ~(bit_RDSEED | kTransactions), c &= ~bit_RDPID;
  if (leaf == 0xB || leaf == 0x1F) d = 0;
  if (leaf == 0x8000'001E) a = b = c = 0;
  return known->second;
}

std::unique_ptr<Cpu> Tracer::Load(const Image& image) {
  if (stub_file_ < 0) stub_file_ = OpenStub();
  const std::array files{image.has_fixed_layout ? stub_file_ : image.backing, shared_file_, image.backing,
                         image.interpreter < 0 ? image.backing : image.interpreter};
  const pid_t id = Launch{files, PointersTo(image.arguments), PointersTo(image.environment)}.Start();
  const auto process = std::make_shared<TracedProcess>();
  const Address vdso = process->vdso = image.has_fixed_layout ? kVdsoAddress : kEarlyVdsoAddress;
  process->has_fixed_layout = image.has_fixed_layout;
  process->has_fixed_processor = image.has_fixed_processor;
  process->has_raw_clock = image.has_raw_clock;
  if (image.stops_at_locks) process->breakpoints = std::make_shared<Breakpoints>();
  auto owned = std::make_unique<PtraceThread>(*this, std::make_shared<RealProcess>(id, id), id, vdso);
  PtraceThread& real = *owned;
  Demand(
      real.FirstCall(SYS_mmap, {vdso, kVdsoBytes, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_FIXED, kSharedDescriptor}),
      "an executable mapping of a memfd");
  Demand(real.Call(SYS_mmap, {vdso + kVdsoBytes, kPageBytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED,
                              kSharedDescriptor, kVdsoBytes}),
         "shared memory");
  auto thread = std::make_unique<TracedThread>(*this, process, std::move(owned), real.first_registers());
  if (image.has_fixed_layout) thread->LoadProgram(image, kProgramDescriptor, kInterpreterDescriptor);
  real.Call(SYS_close_range, {0, kDescriptors});
  if (image.traps_cpuid) real.TrapCpuid();
  if (inside::Job* const job = inside::Job::OfThisThread(); job != nullptr && image.has_fixed_processor)
    thread->HandOver(inside::TakeOver(*job, *this, real));
  thread->AddFilter(image.has_fixed_layout ? kSeccompFilterOfFixedLayout : kSeccompFilter);
  if (!image.has_fixed_layout) RewriteAuxiliaryVector(*thread, image);
  return thread;
}

}  // namespace sim::programs
