// `compare` for a scenario of Collector programs: runs each seed through them and through their model.
#pragma once

#include "scenarios/format/load.h"
#include "tools/commands/compare_command.h"

namespace tools {

int CompareWithModel(const CompareOptions& options, scenarios::LoadedScenario scenario);

}  // namespace tools
