// Preparation: whether this machine allows the tracer, and the memory that it shares.
#pragma once

#include <optional>
#include <string>

#include "sim/programs/tracer/inside/shared_memory.h"
#include "sim/programs/tracer/inside/switches.h"

namespace sim::programs::inside {

// prctl(2); older headers lack them.
inline constexpr std::uint64_t kSetDispatch = 59, kDispatchOff = 0, kDispatchOn = 1;

struct Preparation {
  std::string obstacle = "faultline has the option --ptrace, or another main function";  // empty: there is none
  std::optional<SharedMemory> memory;
  VectorLayout layout;
};

// The result of PrepareInside. The first call completes the shared memory.
const Preparation& Prepared();

}  // namespace sim::programs::inside
