#include "sim/programs/tracer/traced_thread.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <bit>
#include <cstddef>
#include <fstream>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sim/programs/tracer/decoder.h"
#include "sim/programs/tracer/stack.h"

namespace sim::programs {
namespace {

constexpr std::uint64_t kNoCall = ~std::uint64_t{0};

[[noreturn]] void KilledFromOutside() {
  throw CannotRun("a traced process was killed from outside faultline, perhaps for lack of memory");
}

// Lets a dying thread pass its remaining stops.
void Reap(pid_t thread) {
  int status = 0;
  do {
    ptrace(PTRACE_CONT, thread, nullptr, nullptr);
  } while (TEMP_FAILURE_RETRY(waitpid(thread, &status, __WALL)) == thread && WIFSTOPPED(status));
}

void CheckCopy(ssize_t copied, std::size_t size) {
  if (copied == static_cast<ssize_t>(size)) return;
  if (copied >= 0 || errno == EFAULT) throw Errno{EFAULT};
  if (errno == ESRCH) KilledFromOutside();
  KernelRefuses("process_vm_readv");
}

}  // namespace

TracedProcess::~TracedProcess() {
  // If it has been reaped, its id may already be a stranger's.
  if (siginfo_t info{}; waitid(P_PID, id, &info, WEXITED | WNOHANG | WNOWAIT | __WALL) != 0) return;
  kill(id, SIGKILL);
  Reap(id);
}

// The first thread stays stopped until the process ends, because the kernel reports its exit only after all others.
TracedThread::~TracedThread() {
  if (id_ == process_->id) return;
  const user_regs_struct exiting = RegistersFor(process_->vdso + kGadgetOffset, SYS_exit, {});
  ptrace(PTRACE_SETREGS, id_, nullptr, &exiting);
  Reap(id_);
}

void TracedThread::Trace(__ptrace_request request, Address address, const void* data) const {
  if (ptrace(request, id_, address, data) == 0) return;
  if (errno == ESRCH) KilledFromOutside();
  KernelRefuses("ptrace");
}

void TracedThread::Continue(user_regs_struct registers, __ptrace_request request) const {
  registers.orig_rax = kNoCall;
  Trace(PTRACE_SETREGS, 0, &registers);
  Trace(request, 0, nullptr);
}

int TracedThread::Wait(pid_t whom) const {
  int status = 0;
  if (TEMP_FAILURE_RETRY(waitpid(whom, &status, __WALL)) != id_ || !WIFSTOPPED(status)) KilledFromOutside();
  return status >> 8;
}

void TracedThread::Read(Address address, std::span<char> bytes) {
  const iovec ours{bytes.data(), bytes.size()};
  const iovec theirs{std::bit_cast<void*>(address), bytes.size()};
  if (!bytes.empty()) CheckCopy(process_vm_readv(id_, &ours, 1, &theirs, 1, 0), bytes.size());
}

void TracedThread::Write(Address address, std::string_view bytes) {
  const iovec ours{const_cast<char*>(bytes.data()), bytes.size()};
  const iovec theirs{std::bit_cast<void*>(address), bytes.size()};
  if (!bytes.empty()) CheckCopy(process_vm_writev(id_, &ours, 1, &theirs, 1, 0), bytes.size());
}

// --- the program's own instructions ------------------------------------------------

Stop TracedThread::Resume(Duration monotonic, Duration wall) {
  ClockPage& clock = tracer_.clock();
  clock = {monotonic.count(), wall.count(), 0, process_->has_raw_clock ? 1 : 0};
  tracer_.watchdog().Watch(process_->id, id_);
  const absl::Cleanup release = [this] { tracer_.watchdog().Release(); };
  LeaveBreakpoint();
  Stop stop = RunToStop();
  // The program can overwrite the page.
  stop.elapsed = Duration(std::clamp<std::int64_t>(clock.readings, 0, 1 << 30) * ClockPage::kNanosecondsPerReading);
  return stop;
}

Stop TracedThread::RunToStop() {
  const user_regs_struct& r = registers_;
  for (;;) {
    tracer_.TrapOwnCpuid(process_->traps_cpuid);
    Continue(registers_);
    // If the process is killed, a wait for its first thread alone would never end.
    const int status = Wait(id_ == process_->id ? -process_->group : id_);
    Trace(PTRACE_GETREGS, 0, &registers_);
    if (status >> 8 == PTRACE_EVENT_SECCOMP) {
      const Stop call{.number = r.orig_rax, .arguments = {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}};
      if (ServeMemoryCall(call)) continue;
      CountCallForBreakpoints();
      return call;
    }
    if (const std::optional<Stop> stop = StopOfSignal(status)) return *stop;
  }
}

std::optional<Stop> TracedThread::StopOfSignal(int signal) {
  constexpr std::int64_t kReadingsOfAWait = 1000;  // a loop that watches the counter waits for something
  if (signal == SIGSTOP) {
    if (process_->has_fixed_processor && StopsInCycle(tracer_.watchdog().StepsOfLook()))
      return Stop{.kind = Stop::Kind::kSpin};
    if (!tracer_.watchdog().Expired()) return std::nullopt;
    throw Unsupported(absl::StrCat("computes for ", Watchdog::kLimit.count(), " s without a system call, in ",
                                   Whereabouts(), "; no other thread can run meanwhile"));
  }
  siginfo_t info{};
  Trace(PTRACE_GETSIGINFO, 0, &info);
  if (info.si_code <= 0) return std::nullopt;  // sent from outside the simulation
  if (signal == SIGSYS) throw Unsupported("makes a 32-bit system call at " + Place());
  if (signal == SIGTRAP && ArmedSiteAt(registers_.rip - 1) != nullptr) return StopAtBreakpoint();
  if (signal == SIGSEGV && info.si_code == SI_KERNEL) {
    if (EmulateTimeStampCounter()) {
      const bool waits = process_->has_fixed_processor && tracer_.clock().readings >= kReadingsOfAWait;
      return waits ? std::optional(Stop{.kind = Stop::Kind::kPause}) : std::nullopt;
    }
    if (EmulateQuery()) return std::nullopt;
    if (EmulatePause()) return Stop{.kind = Stop::Kind::kPause};
  }
  if (signal == SIGSEGV && LookAtGeneratedCode(std::bit_cast<Address>(info.si_addr))) return std::nullopt;
  return Stop{.fault = signal, .fault_code = info.si_code, .fault_address = std::bit_cast<Address>(info.si_addr)};
}

bool TracedThread::Step() {
  constexpr std::uint64_t kResumeFlag = 0x10000;  // a fault sets it, which the frame of a signal would show
  const auto code = Peek(registers_.rip);
  if (!MayBeStepped({code.data(), code.size()})) return false;
  Continue(registers_, PTRACE_SINGLESTEP);
  int status = Wait(id_);
  for (; status == SIGSTOP; status = Wait(id_)) Trace(PTRACE_SINGLESTEP, 0, nullptr);  // the watchdog was late
  Trace(PTRACE_GETREGS, 0, &registers_);
  registers_.eflags &= ~kResumeFlag;
  return status == SIGTRAP;
}

std::string TracedThread::Whereabouts() {
  const std::string functions = DescribeStack(*this, registers_);
  return functions.empty() ? Place() : functions;
}

std::vector<std::string> TracedThread::Backtrace() { return ListStack(*this, registers_); }

// The counter ticks once in each simulated nanosecond.
bool TracedThread::EmulateTimeStampCounter() {
  const auto code = ptrace(PTRACE_PEEKTEXT, id_, registers_.rip, nullptr);
  const bool is_rdtscp = (code & 0xFFFFFF) == 0xF9010F;
  if (!is_rdtscp && (code & 0xFFFF) != 0x310F) return false;
  ClockPage& clock = tracer_.clock();
  const auto ticks = static_cast<std::uint64_t>(clock.monotonic + ++clock.readings * ClockPage::kNanosecondsPerReading);
  registers_.rax = ticks & 0xFFFFFFFF;
  registers_.rdx = ticks >> 32;
  if (is_rdtscp) registers_.rcx = 0;
  registers_.rip += is_rdtscp ? 3 : 2;
  return true;
}

std::array<char, sizeof(Address)> TracedThread::Peek(Address address) const {
  return std::bit_cast<std::array<char, sizeof(Address)>>(ptrace(PTRACE_PEEKTEXT, id_, address, nullptr));
}

void TracedThread::Poke(Address address, std::uint8_t byte) {
  const Address aligned = address - address % sizeof(Address);
  auto word = Peek(aligned);
  word[address - aligned] = static_cast<char>(byte);
  Trace(PTRACE_POKETEXT, aligned, std::bit_cast<void*>(word));
}

void TracedThread::Repeat(std::uint64_t number) {
  registers_.rax = number;
  registers_.rip -= 2;  // the length of `syscall`
}

std::string TracedThread::Place() const {
  for (const Mapping& mapping : Mappings()) {
    if (registers_.rip < mapping.begin || registers_.rip >= mapping.end || mapping.path.empty()) continue;
    return absl::StrCat(mapping.path, "+0x", absl::Hex(registers_.rip - mapping.begin + mapping.offset));
  }
  return absl::StrCat("0x", absl::Hex(registers_.rip));
}

std::vector<Mapping> TracedThread::Mappings() const {
  std::ifstream maps(absl::StrCat("/proc/", id_, "/maps"));
  if (!maps) KernelRefuses("access to /proc");
  std::vector<Mapping> mappings;
  char dash = 0;
  std::string device;
  for (Mapping m;
       maps >> std::hex >> m.begin >> dash >> m.end >> m.permissions >> m.offset >> device >> std::dec >> m.inode;) {
    std::getline(maps, m.path);
    absl::StripLeadingAsciiWhitespace(&m.path);
    mappings.push_back(m);
  }
  return mappings;
}

// --- calls in the thread's name ------------------------------------------------------

user_regs_struct TracedThread::RegistersFor(Address gadget, std::uint64_t number, const Arguments& arguments) const {
  user_regs_struct r = registers_;
  r.rip = gadget;
  r.rax = number;
  r.orig_rax = kNoCall;
  std::size_t next = 0;
  for (auto* argument : {&r.rdi, &r.rsi, &r.rdx, &r.r10, &r.r8, &r.r9}) *argument = arguments[next++];
  return r;
}

Result TracedThread::CallAt(Address gadget, std::uint64_t number, const Arguments& arguments) {
  Continue(RegistersFor(gadget, number, arguments));
  for (int status = Wait(id_); status != SIGTRAP; status = Wait(id_)) {
    if (status == SIGSEGV) throw Unsupported("has unmapped its vDSO");
    Trace(PTRACE_CONT, 0, nullptr);
  }
  user_regs_struct after{};
  Trace(PTRACE_GETREGS, 0, &after);
  return static_cast<Result>(after.rax);
}

Result TracedThread::Native(std::uint64_t number, const Arguments& arguments) {
  return number == SYS_mmap && process_->has_fixed_layout ? PlaceMapping(arguments) : Direct(number, arguments);
}

Result TracedThread::FirstNative(std::uint64_t number, const Arguments& arguments) {
  constexpr std::uint64_t kOptions =
      PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK;
  if (Wait(id_) != SIGTRAP) throw Errno{ENOEXEC};  // the kernel found the file damaged while it loaded it
  Trace(PTRACE_SETOPTIONS, 0, std::bit_cast<void*>(kOptions));
  Trace(PTRACE_GETREGS, 0, &registers_);
  const void* code = Get<void*>(registers_.rip);
  Trace(PTRACE_POKETEXT, registers_.rip, std::bit_cast<void*>(kGadget));
  const Result result = CallAt(registers_.rip, number, arguments);
  Trace(PTRACE_POKETEXT, registers_.rip, code);
  return result;
}

Result TracedThread::Map(Arguments arguments, int backing, bool written_through) {
  const Address path = process_->vdso + tracer_.Share(absl::StrCat("/proc/", getpid(), "/fd/", backing));
  const Result opened = Native(SYS_open, {path, static_cast<std::uint64_t>(written_through ? O_RDWR : O_RDONLY)});
  if (opened < 0) KernelRefuses("access to /proc", static_cast<int>(-opened));
  arguments[4] = static_cast<std::uint64_t>(opened);
  const Result result = Native(SYS_mmap, arguments);
  Native(SYS_close, {arguments[4]});
  if (result >= 0) PatchSites(backing, static_cast<Address>(result), arguments);
  return result;
}

// Of several filters, the strictest answer counts (seccomp(2)).
void TracedThread::TrapProtection() {
  constexpr std::array<sock_filter, 4> kFilter{{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                                                BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mprotect, 0, 1),
                                                BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
                                                BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)}};
  tracer_.AddFilter(*this, process_->vdso, {reinterpret_cast<const char*>(kFilter.data()), sizeof kFilter});
}

// The first mapping lies at least 128 MiB below the stack (mmap_base).
void TracedThread::LimitStack(std::uint64_t bytes) {
  constexpr rlim_t kLargest = 120 << 20;
  rlimit limit{};
  prlimit(process_->id, RLIMIT_STACK, nullptr, &limit);
  limit.rlim_cur = std::min({bytes, kLargest, limit.rlim_max});
  prlimit(process_->id, RLIMIT_STACK, &limit, nullptr);
}

std::unique_ptr<Cpu> TracedThread::Clone(std::uint64_t flags, Address stack, Address tls) {
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  const std::uint64_t real_flags = is_thread ? CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD
                                             : (flags & CLONE_VM) | CLONE_PARENT | SIGCHLD;
  const auto id = static_cast<pid_t>(Native(SYS_clone, {real_flags}));
  if (id < 0) KernelRefuses("another thread or process", -id);
  auto child = std::make_unique<TracedThread>(
      tracer_, is_thread ? process_ : std::make_shared<TracedProcess>(id, process_->group), id);
  child->Wait(id);
  if (!is_thread) static_cast<TracedMemory&>(*child->process_) = *process_;
  if (process_->breakpoints && (flags & CLONE_VM) == 0)
    child->process_->breakpoints = std::make_shared<Breakpoints>(*process_->breakpoints);
  if (is_thread) ArmAllBreakpoints();
  child->registers_ = registers_;
  child->Return(0);
  if (stack != 0) child->registers_.rsp = stack;
  if ((flags & CLONE_SETTLS) != 0) child->registers_.fs_base = tls;
  return child;
}

}  // namespace sim::programs
