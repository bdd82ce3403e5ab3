// The scheduler: a Machine that runs one thread at a time, from one system call to the next. The seed chooses it.
//
// Instructions take no simulated time. Each call takes a little, so a loop of calls lets time pass.
#pragma once

#include <cstdio>
#include <memory>

#include "sim/programs/kernel/cpu.h"
#include "sim/programs/machine.h"

namespace sim::programs {

// `call_log` gets a line for each call, unless it is null.
std::unique_ptr<Machine> MakeMachine(MachinePlan plan, Hardware& hardware, std::shared_ptr<Loader> loader,
                                     std::FILE* call_log);

}  // namespace sim::programs
