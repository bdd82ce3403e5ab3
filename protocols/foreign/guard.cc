#include "protocols/foreign/guard.h"

#include <execinfo.h>
#include <unistd.h>

#include <array>
#include <csetjmp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/debugging/symbolize.h"
#include "protocols/core/check.h"
#include "protocols/core/failed_check.h"

// LeakSanitizer's, where it is linked. What a crash jumps over is never freed.
extern "C" [[gnu::weak]] void __lsan_disable();  // NOLINT
extern "C" [[gnu::weak]] void __lsan_enable();   // NOLINT

namespace foreign {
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
constexpr int kMostFrames = 48;
constexpr std::size_t kFramesTold = 6;

// The guarded call of one thread.
struct GuardedCall {
  sigjmp_buf* back = nullptr;  // null: there is none
  const char* signal = nullptr;
  std::string what;  // given to Fail
  std::array<void*, kMostFrames> frames{};
  int depth = 0;
};
thread_local GuardedCall guarded;

// Lets the handler run when the crash is an overflow of the stack.
class SignalStack {
 public:
  SignalStack() {
    const stack_t stack{.ss_sp = memory_.data(), .ss_flags = 0, .ss_size = memory_.size()};
    ::sigaltstack(&stack, &before_);
  }
  ~SignalStack() { ::sigaltstack(&before_, nullptr); }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

 private:
  std::vector<char> memory_ = std::vector<char>(std::size_t{128} << 10);
  stack_t before_{};
};

using FunctionName = std::array<char, 256>;
bool FindName(const void* frame, FunctionName& name) {
  return absl::Symbolize(static_cast<const char*>(frame) - 1, name.data(), static_cast<int>(name.size()));
}

[[noreturn]] void ExitForCrash(const char* signal) {
  const core::CheckContext& at = core::ThisThreadsCheckContext();
  std::fprintf(stderr, "internal error: %s\n  in the run of seed %llu, after event %llu\n", signal,
               static_cast<unsigned long long>(at.seed), static_cast<unsigned long long>(at.event));
  std::array<void*, kMostFrames> frames{};
  const int depth = ::backtrace(frames.data(), kMostFrames);
  FunctionName name{};
  for (int i = 2; i < depth; ++i) {
    if (FindName(frames[static_cast<std::size_t>(i)], name)) std::fprintf(stderr, "    %s\n", name.data());
  }
  std::fputs("  unless the crash is in your own protocol or invariant, this is a bug in faultline: please report it\n",
             stderr);
  ::_exit(70);
}

[[noreturn]] void JumpBack() {
  guarded.depth = ::backtrace(guarded.frames.data(), kMostFrames);
  ::siglongjmp(*guarded.back, 1);
}

void OnFatalSignal(int number) {
  const char* name = "a fatal signal";
  for (const FatalSignal& fatal : kFatalSignals) {
    if (fatal.number == number) name = fatal.name;
  }
  if (guarded.back == nullptr) ExitForCrash(name);
  guarded.signal = name;
  JumpBack();
}

// The functions from the crash outward. Of a C library only its own: their names are the same in every build.
std::vector<std::string> CrashedFunctions(const void* guards_caller) {
  std::vector<std::string> all;
  std::vector<std::string> of_c;
  FunctionName buffer{};
  for (const void* frame : std::span(guarded.frames).first(static_cast<std::size_t>(guarded.depth))) {
    if (frame == guards_caller) break;
    if (!FindName(frame, buffer)) continue;
    const std::string_view name = buffer.data();
    const auto has_prefix = [name](auto... prefixes) { return (name.starts_with(prefixes) || ...); };
    if (has_prefix("foreign::", "std::", "absl::", "_", "raise", "gsignal", "abort", "backtrace", "killpg")) continue;
    const bool is_cpp = name.find('(') != std::string_view::npos;
    all.emplace_back(name.substr(0, name.find(is_cpp ? "()" : ".")));  // without ".constprop.0"
    if (!is_cpp) of_c.push_back(all.back());
  }
  return of_c.empty() ? all : of_c;
}

std::string DescribeCrash(const void* guards_caller) {
  std::string text = guarded.signal != nullptr ? "gets " + std::string(guarded.signal) : guarded.what;
  const std::vector<std::string> functions = CrashedFunctions(guards_caller);
  for (std::size_t i = 0; i < functions.size() && i < kFramesTold; ++i)
    text.append(i == 0 ? " in " : i == 1 ? ", called by " : ", ").append(functions[i]);
  return text;
}

class GuardScope {
 public:
  explicit GuardScope(sigjmp_buf& back) : outer_(std::exchange(guarded.back, &back)) {
    if (&__lsan_disable != nullptr) __lsan_disable();
  }
  ~GuardScope() {
    guarded.back = outer_;
    if (&__lsan_enable != nullptr) __lsan_enable();
  }
  GuardScope(const GuardScope&) = delete;
  GuardScope& operator=(const GuardScope&) = delete;

 private:
  sigjmp_buf* outer_;
};

}  // namespace

void ReportCrashes() {
  [[maybe_unused]] static const bool kInstalled = [] {
    void* frame = nullptr;
    ::backtrace(&frame, 1);  // its first call loads a library, which a signal handler must not do
    struct sigaction action {};
    action.sa_handler = OnFatalSignal;
    action.sa_flags = SA_ONSTACK | SA_NODEFER;  // the jump restores no signal mask
    for (const FatalSignal& fatal : kFatalSignals) ::sigaction(fatal.number, &action, nullptr);
    return true;
  }();
  [[maybe_unused]] thread_local const SignalStack stack;
}

[[gnu::noinline]] std::optional<std::string> Guard(absl::FunctionRef<void()> call) {
  ReportCrashes();
  sigjmp_buf back;
  const GuardScope scope(back);
  if (sigsetjmp(back, 0) != 0) {
    guarded.back = nullptr;
    return DescribeCrash(__builtin_return_address(0));
  }
  try {
    call();
  } catch (const core::FailedCheck&) {
    throw;
  } catch (const std::exception& thrown) {
    return "throws \"" + std::string(thrown.what()) + "\"";
  }
  return std::nullopt;
}

void Fail(const std::string& what) {
  if (guarded.back == nullptr) ExitForCrash(what.c_str());
  guarded.signal = nullptr;
  guarded.what = what;
  JumpBack();
}

}  // namespace foreign

// In place of the C library's, in programs that are linked with --wrap=__assert_fail (tools/program.cmake).
extern "C" [[noreturn]] void __wrap___assert_fail(const char* condition, const char*, unsigned,
                                                  const char*) {  // NOLINT
  foreign::Fail("fails assert(" + std::string(condition) + ")");
}
