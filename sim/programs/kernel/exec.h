// execve(2), and the start of a machine's command.
#pragma once

#include "sim/programs/kernel/process.h"

namespace sim::programs {

// Loads the plan's command into a thread that AddProcess has made. Throws CannotRun.
void ExecuteCommand(Thread& thread);

void AddExecCalls(CallTable& table);

}  // namespace sim::programs
