// PromiseCounts: the evidence that a run's faults have tested its servers (tools/binding/workloads/promises.h).
#pragma once

#include <cstdint>
#include <string>

#include "protocols/core/types.h"

namespace sim {

struct PromiseCounts {
  std::string fault{};  // the harshest: "the power failure", "the end of the fault partition"
  core::Duration at{};
  // The changes from before that time.
  std::uint64_t tried = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t kept = 0;    // a later result has shown their effect
  std::string unused{};      // a node that the fault stopped before its first request
  bool ends_window = false;  // `at` is the end of a fault that stops no process
};

}  // namespace sim
