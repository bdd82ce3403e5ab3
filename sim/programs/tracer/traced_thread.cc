#include "sim/programs/tracer/traced_thread.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/resource.h>
#include <sys/syscall.h>

#include <cstddef>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "sim/programs/tracer/decoder.h"
#include "sim/programs/tracer/stack.h"

namespace sim::programs {

// --- the program's own instructions ------------------------------------------------

Stop TracedThread::Resume(Duration monotonic, Duration wall) {
  ClockPage& clock = tracer_.clock();
  clock = {monotonic.count(), wall.count(), 0, process_->has_raw_clock ? 1 : 0};
  tracer_.watchdog().Watch(real_->identity());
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
    const Halt halt = real_->Run(registers_);
    if (halt.kind == Halt::Kind::kCall) {
      const Stop call{.number = r.orig_rax, .arguments = {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}};
      if (ServeMemoryCall(call)) continue;
      CountCallForBreakpoints();
      return call;
    }
    if (const std::optional<Stop> stop = StopOfSignal(halt)) return *stop;
  }
}

std::optional<Stop> TracedThread::StopOfSignal(const Halt& halt) {
  constexpr std::int64_t kReadingsOfAWait = 1000;  // a loop that watches the counter waits for something
  if (halt.kind == Halt::Kind::kLook) {
    if (process_->has_fixed_processor && StopsInCycle(tracer_.watchdog().StepsOfLook()))
      return Stop{.kind = Stop::Kind::kSpin};
    if (!tracer_.watchdog().Expired()) return std::nullopt;
    throw Unsupported(absl::StrCat("computes for ", Watchdog::kLimit.count(), " s without a system call, in ",
                                   Whereabouts(), "; no other thread can run meanwhile"));
  }
  const int signal = halt.signal;
  if (halt.code <= 0) return std::nullopt;  // sent from outside the simulation
  if (signal == SIGSYS) throw Unsupported("makes a 32-bit system call at " + Place());
  if (signal == SIGTRAP && ArmedSiteAt(registers_.rip - 1) != nullptr) return StopAtBreakpoint();
  if (signal == SIGSEGV && halt.code == SI_KERNEL) {
    if (EmulateTimeStampCounter()) {
      const bool waits = process_->has_fixed_processor && tracer_.clock().readings >= kReadingsOfAWait;
      return waits ? std::optional(Stop{.kind = Stop::Kind::kPause}) : std::nullopt;
    }
    if (EmulateQuery()) return std::nullopt;
    if (EmulatePause()) return Stop{.kind = Stop::Kind::kPause};
  }
  if (signal == SIGSEGV && LookAtGeneratedCode(halt.address)) return std::nullopt;
  return Stop{.fault = signal, .fault_code = halt.code, .fault_address = halt.address};
}

bool TracedThread::Step() {
  constexpr std::uint64_t kResumeFlag = 0x10000;  // a fault sets it, which the frame of a signal would show
  const auto code = Peek(registers_.rip);
  if (!MayBeStepped({code.data(), code.size()})) return false;
  const bool has_stepped = real_->Step(registers_);
  registers_.eflags &= ~kResumeFlag;
  return has_stepped;
}

std::string TracedThread::Whereabouts() {
  const std::string functions = DescribeStack(*this, registers_);
  return functions.empty() ? Place() : functions;
}

std::vector<std::string> TracedThread::Backtrace() { return ListStack(*this, registers_); }

// The counter ticks once in each simulated nanosecond.
bool TracedThread::EmulateTimeStampCounter() {
  const std::uint64_t code = Code();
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

// --- calls in the thread's name ------------------------------------------------------

Result TracedThread::Native(std::uint64_t number, const Arguments& arguments) {
  return number == SYS_mmap && process_->has_fixed_layout ? PlaceMapping(arguments) : Direct(number, arguments);
}

Result TracedThread::Map(Arguments arguments, int backing, bool written_through) {
  const Address path = process_->vdso + tracer_.SharePathOf(backing);
  const auto mode = static_cast<std::uint64_t>(written_through ? O_RDWR : O_RDONLY);
  arguments[4] = Demand(Native(SYS_open, {path, mode}), "access to /proc");
  const Result result = Native(SYS_mmap, arguments);
  Native(SYS_close, {arguments[4]});
  if (result >= 0) PatchSites(backing, static_cast<Address>(result), arguments);
  return result;
}

void TracedThread::TrapProtection() {
  constexpr std::array<sock_filter, 4> kFilter{{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                                                BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mprotect, 0, 1),
                                                BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
                                                BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)}};
  AddFilter({reinterpret_cast<const char*>(kFilter.data()), sizeof kFilter});
}

// The first mapping lies at least 128 MiB below the stack (mmap_base).
void TracedThread::LimitStack(std::uint64_t bytes) {
  constexpr rlim_t kLargest = 120 << 20;
  rlimit limit{};
  const pid_t process = real_->identity().process;
  prlimit(process, RLIMIT_STACK, nullptr, &limit);
  limit.rlim_cur = std::min({bytes, kLargest, limit.rlim_max});
  prlimit(process, RLIMIT_STACK, &limit, nullptr);
}

std::unique_ptr<Cpu> TracedThread::Clone(std::uint64_t flags, Address stack, Address tls) {
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  auto child = std::make_unique<TracedThread>(
      tracer_, is_thread ? process_ : std::make_shared<TracedProcess>(*process_), real_->Clone(flags), registers_);
  if (process_->breakpoints && (flags & CLONE_VM) == 0)
    child->process_->breakpoints = std::make_shared<Breakpoints>(*process_->breakpoints);
  if (is_thread) ArmAllBreakpoints();
  child->Return(0);
  if (stack != 0) child->registers_.rsp = stack;
  if ((flags & CLONE_SETTLS) != 0) child->registers_.fs_base = tls;
  return child;
}

}  // namespace sim::programs
