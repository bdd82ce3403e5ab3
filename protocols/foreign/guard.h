// Guard: runs foreign code, and survives its crash.
//
// A segmentation fault, an abort, a failed assert or an exception ends the call, not the simulator. The signal handler
// jumps back to the guard, so destructors in between do not run. That is sound because the library's memory is dropped
// with its life (heap.h). An endless loop and exit() end the program with the seed, the event and the stack. *Not
// caught:* a stray write into the simulator's own memory.
#pragma once

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"

namespace foreign {

// None: `call` returned. Else what happened, and in which functions: "gets SIGSEGV in logGet, called by raft_apply".
std::optional<std::string> Guard(absl::FunctionRef<void()> call);

// Ends the guarded call as a crash does. `what` goes on from the node's name: "frees a block twice".
[[noreturn]] void Fail(const std::string& what);

// From now on a crash outside a guard prints its seed, its event and the stack, and exits with 70.
void ReportCrashes();

}  // namespace foreign
