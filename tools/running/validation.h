// Validation: the mistakes in a scenario that its reader cannot see. They show only beside the registered protocols,
// faults and invariants, or once the traces are loaded.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "tools/running/experiment.h"

namespace tools::internal {

// `prefix` is the path of the scenario within its file: "scenario." in a seed file.
absl::Status CheckNames(const scenarios::LoadedScenario& scenario, const std::string& prefix);

// Rejects span-delivery without a limit, and a limit without collectors. Both would look like a checked guarantee.
absl::Status CheckLosses(const scenarios::LoadedScenario& scenario);

// A fault's victims may include applications, whose number follows from the traces.
absl::Status CheckVictims(const Experiment& experiment);

// Tiers may send each span separately, with a copy of its resource. A small file could exhaust memory that way.
absl::Status CheckEnvelopes(const Experiment& experiment);

// A recording lengthens the storm, and with it the number of windows that recurring faults have.
absl::Status CheckRecordingLength(const Experiment& experiment);

// A swarm sets every parameter explicitly, including those left at their default, so the defaults must be valid.
absl::Status CheckDefaults(const Protocol& protocol);

}  // namespace tools::internal
