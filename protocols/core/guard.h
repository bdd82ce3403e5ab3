// Guard: runs code that may crash, and survives the crash.
//
// A fatal signal, a failed assertion or an endless loop jumps back to the guard, so destructors in between do not run.
// There is no child process, since a fork costs more than most runs do. *Not caught:* a stray write into the
// simulator's own memory.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace core::crashes {

inline constexpr const char* kEndless = "does not return";

enum class CrashKind : std::uint8_t { kOther, kAssertion, kUndefined, kMisuse, kOverflow, kEndless };

struct Crash {
  // Follows the node's name: "gets SIGSEGV". It is the same in every build, and stored causes are named after it.
  std::string what;
  std::string_view handler;            // see handler.h
  std::vector<std::string> functions;  // from the innermost outward
  bool is_intact = true;               // the crashed code's objects can still be destroyed
  CrashKind kind = CrashKind::kOther;
};

enum class Guarded : std::uint8_t {
  kHandlers,  // only the handlers within the call
  kLibrary,   // the whole call, except that exit() and an endless loop end the program
};

// Empty if `call` returned. Guards may be nested.
std::optional<Crash> Guard(Guarded what, absl::FunctionRef<void()> call);

// Whether a crash at this point would return to a guard.
bool IsGuarded();
// Whether that guard is one of handlers.
bool InGuardedHandler();

// Crashes. Outside guarded code, this prints the seed, the event and the stack, and exits with 70.
[[noreturn]] void Fail(std::string_view what, CrashKind kind = CrashKind::kOther);
// Fails with "fails assert(x > 0) at node.h:12".
[[noreturn]] void FailAssertion(const char* macro, const char* condition, const char* file, unsigned line);
// Describes a crash that is about to follow. For callers that hold a lock, and so must return.
void Note(std::string_view what, CrashKind kind);

// For hooks.cc.
void BeforeThrow();
void BeforeAllocation();
bool HasJumped();

// From now on, a fatal signal is like Fail.
void CatchSignals();

// The last line of an internal error.
inline constexpr const char* kWhoseBug =
    "unless this is in your own invariant, clients, parameters or library, please report it to faultline";

}  // namespace core::crashes
