// Waits: says what a thread waits for.
#pragma once

#include <string>

#include "sim/programs/kernel/process.h"

namespace sim::programs {

// "waits for a mutex that thread 101 holds". It depends only on the run.
std::string ActivityOf(const Thread& thread);

}  // namespace sim::programs
