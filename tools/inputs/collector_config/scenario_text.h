// Writes the scenario around the tiers: the load, the links, the run, and the comments.
//
// The comments name keys but no lines, so an edit that changes no setting does not change the scenario.
#pragma once

#include <string>

#include "tools/inputs/collector_config/tier.h"

namespace tools::importing {

std::string ScenarioText(const Tiers& tiers, const ImportOptions& options, Findings& findings);

}  // namespace tools::importing
