// Cores: all that a debugger needs to open a process.
#pragma once

#include "sim/programs/kernel/process.h"
#include "sim/programs/machine.h"

namespace sim::programs {

// Of the thread's process, until it runs again or ends. `signal` is about to end it; 0: none is.
CoreFile CoreFileOf(const Thread& selected, int signal);

}  // namespace sim::programs
