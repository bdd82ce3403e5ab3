// Casting: adapts a scenario to another protocol than its own, and decides which protocols can run it.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "scenarios/format/load.h"
#include "tools/binding/catalog.h"
#include "tools/running/experiment.h"

namespace tools {

// The scenario with `sets`, on `protocol`. The protocol inherits those configured parameters that it has under the same
// name, since equal names mean the same. `sets` must be valid for it. An invariant may make no checks in a given run.
absl::StatusOr<Experiment> CastFor(const std::string& protocol, const std::string& scenario,
                                   const std::vector<std::string>& sets);

// Like CastFor. An empty `protocol` is the scenario's own, and `traces` is as for Prepare.
absl::StatusOr<Experiment> PrepareOn(const std::string& protocol, const std::string& scenario,
                                     const std::vector<std::string>& sets, const std::string& traces);

// Why this protocol cannot run the scenario. For example, it serves no clients, carries no collectors, or never
// produces a fault's trigger. Empty: it can.
std::string WhyNotPlayedBy(const Protocol& protocol, const scenarios::LoadedScenario& scenario);

}  // namespace tools
