// execve(2), and the start of a machine's command.
#pragma once

#include <string>
#include <vector>

#include "sim/programs/kernel/process.h"

namespace sim::programs {

// Loads a command with the plan's environment into a thread that AddProcess has made. Throws CannotRun.
void ExecuteCommand(Thread& thread, const std::vector<std::string>& words);

void AddExecCalls(CallTable& table);

}  // namespace sim::programs
