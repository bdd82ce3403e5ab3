// Guard: runs foreign code, and survives its crash.
//
// A segmentation fault, an abort, a failed assert or an exception ends the call, not the simulator. The signal handler
// jumps back to the guard, so destructors in between do not run. That is safe because the library's whole heap is
// dropped with its incarnation (heap.h). An endless loop or exit() ends the program, which prints the seed, the event
// and the stack. *Not caught:* a stray write into the simulator's own memory.
#pragma once

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"

namespace foreign {

// Empty if `call` returned. Otherwise describes the crash: "gets SIGSEGV in logGet, called by raft_apply".
std::optional<std::string> Guard(absl::FunctionRef<void()> call);

// Ends the guarded call like a crash. `what` follows the node's name in the report: "frees a block twice".
[[noreturn]] void Fail(const std::string& what);

// From now on a crash outside a guard prints its seed, its event and the stack, and exits with 70.
void ReportCrashes();

}  // namespace foreign
