// Faults that aim at a service by its name. The names are known only once the traces are read.
#pragma once

#include "absl/status/status.h"
#include "tools/running/experiment.h"

namespace tools::internal {

// Fills sim::Plan::services, if a fault needs it.
void NameServices(Experiment& experiment);
// The error suggests the nearest name.
absl::Status CheckServiceTargets(const Experiment& experiment);

}  // namespace tools::internal
