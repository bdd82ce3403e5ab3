// Finds the settings under `traces.tiers` that a run does not use as they were typed.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "scenarios/scenario.pb.h"

namespace scenarios {

// Returns the path and a short sentence for each setting that is clamped, not modelled, or without effect. Returns
// nothing for invalid tiers.
std::vector<std::pair<std::string, std::string>> UnusedTierSettings(const faultline::scenarios::Scenario& scenario);

}  // namespace scenarios
