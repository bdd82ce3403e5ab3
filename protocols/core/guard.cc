#include "protocols/core/guard.h"

#include <pthread.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csetjmp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <new>
#include <typeinfo>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "protocols/core/call_stack.h"
#include "protocols/core/check.h"
#include "protocols/core/handler.h"
#include "protocols/core/os.h"
#include "protocols/core/watchdog.h"

namespace core::crashes {
namespace {

struct FatalSignal {
  int number;
  const char* name;
};
constexpr std::array<FatalSignal, 6> kFatalSignals{{{SIGSEGV, "SIGSEGV"},
                                                    {SIGBUS, "SIGBUS"},
                                                    {SIGFPE, "SIGFPE"},
                                                    {SIGILL, "SIGILL"},
                                                    {SIGTRAP, "SIGTRAP"},
                                                    {SIGABRT, "SIGABRT"}}};
constexpr const char* kOverflow = "overflows its stack";
constexpr std::size_t kStackReserve = std::size_t{128} << 10;
constexpr std::uintptr_t kFarFromAnyStack = UINTPTR_MAX / 2;
constexpr std::uint32_t kTicksOfPatience = std::chrono::seconds(10) / kWatchdogTick;

// Of a fixed size, because a crash may have happened within the allocator.
using CrashText = std::array<char, 512>;

struct GuardedCall {
  Guarded what;
  const void* caller;
  int uncaught_before;  // an exception whose unwinding was cut off by a jump counts as uncaught for good
  sigjmp_buf back;
};

struct GuardedThread {
  GuardedCall* call = nullptr;  // the innermost
  CrashText noted{};
  CrashKind kind = CrashKind::kOther;
  CallStack stack;  // of the noted crash, or else of the latest exception
  bool is_intact = true;
  bool is_capturing = false;
  bool probes_heap = false;
  std::uintptr_t stack_end = 0;
  Watchdog watchdog;
};
constinit thread_local GuardedThread guarded;
std::atomic<bool> has_jumped;

// Lets the signal handler run after a stack overflow.
class SignalStack {
 public:
  SignalStack() {
    stack_t stack{};  // systems order its fields differently
    stack.ss_sp = memory_.data();
    stack.ss_size = memory_.size();
    ::sigaltstack(&stack, &before_);
  }
  ~SignalStack() { ::sigaltstack(&before_, nullptr); }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

 private:
  std::vector<char> memory_ = std::vector<char>(kStackReserve);
  stack_t before_{};
};

bool IsNearStackEnd(const void* address) {
  return reinterpret_cast<std::uintptr_t>(address) + kStackReserve - guarded.stack_end < 2 * kStackReserve;
}

[[noreturn]] void ExitForCrash(std::string_view what, const char* advice = kWhoseBug) {
  const CheckContext& at = ThisThreadsCheckContext();
  std::fprintf(stderr, "internal error: %.*s\n  in the run of seed %llu, after event %llu\n",
               static_cast<int>(what.size()), what.data(), static_cast<unsigned long long>(at.seed),
               static_cast<unsigned long long>(at.event));
  if (!std::exchange(guarded.is_capturing, true)) {
    if (!guarded.probes_heap) guarded.stack.Capture(nullptr);
    guarded.stack.PrintToStandardError();
  }
  std::fprintf(stderr, "  %s\n", advice);
  ::_exit(70);
}

// Walking a damaged stack raises a second signal. It finds the crash noted, and keeps the frames so far.
void OnFatalSignal(int number, siginfo_t* info, void* /*context*/) {
  const char* name = "a fatal signal";
  for (const FatalSignal& fatal : kFatalSignals) {
    if (fatal.number == number) name = fatal.name;
  }
  if (!IsGuarded()) ExitForCrash(name);
  guarded.is_intact = false;
  if (number == SIGSEGV && InGuardedHandler() && IsNearStackEnd(info->si_addr)) Fail(kOverflow, CrashKind::kOverflow);
  CrashText what;
  std::snprintf(what.data(), what.size(), "gets %s", name);
  Fail(what.data());
}

// Returns if a later tick may find a safer moment.
void EndLoop() {
  if (!InGuardedHandler()) ExitForCrash("a call of a foreign library does not return");
  if (guarded.watchdog.AwaitsAllocation()) return;
  CallStack stack;
  stack.Capture(guarded.call->caller);
  if (stack.IsDelicate()) {
    if (guarded.watchdog.overdue() < kTicksOfPatience) return;
    guarded.is_intact = false;
  }
  Fail(kEndless, CrashKind::kEndless);
}

void OnTick(int /*signal*/) {
  if (guarded.probes_heap && ++running.ticks > kTicksOfPatience)
    ExitForCrash("a node has corrupted the heap", "run that seed in a build with -fsanitize=address");
  if (!IsGuarded() || guarded.is_capturing) return;
  const int error = errno;
  guarded.watchdog.Tick();
  if (guarded.watchdog.overdue() > 0) EndLoop();
  errno = error;
}

// Without this, a call of exit(0) would look like a campaign that found nothing.
void OnExit() {
  if (IsGuarded()) ExitForCrash(InGuardedHandler() ? "a node calls exit()" : "a foreign library calls exit()");
}

void PrepareThread() {
  CatchSignals();
  [[maybe_unused]] static const int kExitIsReported = std::atexit(OnExit);
  [[maybe_unused]] thread_local const os::Ticker ticker(os::Ticker::Clock::kThreadTime, kWatchdogTick);
  if (guarded.stack_end == 0) guarded.stack_end = os::StackEnd().value_or(kFarFromAnyStack);
}

// The jump restores no signal mask.
void UnblockTicks() {
  sigset_t ticks;
  sigemptyset(&ticks);
  sigaddset(&ticks, SIGVTALRM);
  ::pthread_sigmask(SIG_UNBLOCK, &ticks, nullptr);
}

// malloc aborts with its lock held when it finds the heap corrupted. The program then ends, instead of hanging.
void ProbeHeap() {
  constexpr std::size_t kUncached = 4096;  // smaller blocks may need no lock
  guarded.probes_heap = true;
  const os::Ticker ticker(os::Ticker::Clock::kRealTime, kWatchdogTick);
  void* volatile block = std::malloc(kUncached);
  std::free(block);
  guarded.probes_heap = false;
}

// Call while handling an exception. A lack of memory is no bug of the node.
void NoteException() {
  if (guarded.noted.front() != '\0') return;
  try {
    throw;
  } catch (const std::exception& thrown) {
    if (InGuardedHandler() && typeid(thrown) == typeid(std::bad_alloc)) throw;
    std::snprintf(guarded.noted.data(), guarded.noted.size(), "throws \"%.400s\"", thrown.what());
  } catch (...) {
    std::snprintf(guarded.noted.data(), guarded.noted.size(), "throws an object that is no std::exception");
  }
}

Crash TakeCrash() {
  guarded.call = nullptr;
  UnblockTicks();
  if (guarded.kind == CrashKind::kEndless) guarded.watchdog.Convict();
  guarded.watchdog = {};
  running.ticks = 0;
  running.misused_memory = guarded.is_capturing = false;
  if (!guarded.is_intact) ProbeHeap();
  return {std::exchange(guarded.noted, {}).data(), running.handler != nullptr ? *running.handler : "",
          guarded.stack.Names(), std::exchange(guarded.is_intact, true),
          std::exchange(guarded.kind, CrashKind::kOther)};
}

void CaptureGuardedStack() {
  guarded.is_capturing = true;
  guarded.stack.Capture(guarded.call->caller);
  guarded.is_capturing = false;
}

}  // namespace

void CatchSignals() {
  [[maybe_unused]] static const bool kInstalled = [] {
    struct sigaction fatal {};
    fatal.sa_sigaction = OnFatalSignal;
    fatal.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;
    for (const FatalSignal& signal : kFatalSignals) ::sigaction(signal.number, &fatal, nullptr);
    struct sigaction tick {};
    tick.sa_handler = OnTick;
    tick.sa_flags = SA_RESTART | SA_ONSTACK;
    return ::sigaction(SIGVTALRM, &tick, nullptr) == 0;
  }();
  [[maybe_unused]] thread_local const SignalStack stack;
}

[[gnu::noinline]] std::optional<Crash> Guard(Guarded what, absl::FunctionRef<void()> call) {
  PrepareThread();
  GuardedCall here{what, __builtin_return_address(0), std::uncaught_exceptions(), {}};
  if (what == Guarded::kHandlers) running = {};
  running.ticks = 0;
  guarded.noted.front() = '\0';
  guarded.kind = CrashKind::kOther;
  guarded.stack.Clear();
  const absl::Cleanup leave = [what, outer = guarded.call] {
    guarded.call = outer;
    if (what == Guarded::kHandlers) running = {.node = running.node, .sender = running.sender};
  };
  if (sigsetjmp(here.back, 0) != 0) return TakeCrash();
  guarded.call = &here;
  try {
    call();
    if (running.misused_memory) FailAsNoted();
    return std::nullopt;
  } catch (...) {
    if (!IsGuarded()) throw;
    NoteException();
  }
  return TakeCrash();
}

bool InGuardedHandler() {
  return running.handler != nullptr && guarded.call != nullptr && guarded.call->what == Guarded::kHandlers;
}

bool IsGuarded() { return InGuardedHandler() || (guarded.call != nullptr && guarded.call->what == Guarded::kLibrary); }

void Note(std::string_view what, CrashKind kind) {
  if (!IsGuarded() || guarded.noted.front() != '\0') return;
  guarded.noted[what.copy(guarded.noted.data(), guarded.noted.size() - 1)] = '\0';
  guarded.kind = kind;
  CaptureGuardedStack();
}

void FailAsNoted() {
  has_jumped = true;
  if (running.misused_memory) guarded.is_intact = false;
  ::siglongjmp(guarded.call->back, 1);
}

void Fail(std::string_view what, CrashKind kind) {
  if (!IsGuarded()) ExitForCrash(what);
  Note(what, kind);
  FailAsNoted();
}

void FailAssertion(const char* macro, const char* condition, const char* file, unsigned line) {
  const char* name = file + (std::string_view(file).rfind('/') + 1);  // its folder differs between builds
  CrashText what;
  if (IsGuarded() && !InGuardedHandler()) {  // as the seed files of libraries have it
    std::snprintf(what.data(), what.size(), "fails %s(%.400s)", macro, condition);
  } else {
    std::snprintf(what.data(), what.size(), "fails %s(%.400s) at %s:%u", macro, condition, name, line);
  }
  Fail(what.data(), CrashKind::kAssertion);
}

void BeforeThrow() {
  if (InGuardedHandler() && guarded.noted.front() == '\0') CaptureGuardedStack();
}

// Here no lock is held, and an exception frees the memory that the handler's local variables have gathered.
void BeforeAllocation() {
  if (!InGuardedHandler() || std::uncaught_exceptions() > guarded.call->uncaught_before) return;
  const bool overflows = IsNearStackEnd(__builtin_frame_address(0));
  if (!overflows && guarded.watchdog.overdue() == 0) return;
  Note(overflows ? kOverflow : kEndless, overflows ? CrashKind::kOverflow : CrashKind::kEndless);
  running.ticks = 0;  // unwinding takes time too
  throw std::bad_alloc();
}

bool HasJumped() { return has_jumped; }

}  // namespace core::crashes

// Replaces the C library's function in programs that are linked with --wrap=__assert_fail (tools/cmake/program.cmake).
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[noreturn]] void __wrap___assert_fail(const char* condition, const char* file, unsigned line, const char*) {
  core::crashes::FailAssertion("assert", condition, file, line);
}
