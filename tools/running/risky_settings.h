// Risky settings: the settings of a scenario that can keep a correct protocol from satisfying some invariants.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/running/experiment.h"

namespace tools {

struct RiskySetting {
  std::vector<std::string_view> monitors;
  std::string text;                       // names the setting
  std::function<void(Experiment&)> cure;  // makes the setting harmless
};

std::vector<RiskySetting> RiskySettingsOf(const Experiment& experiment);

}  // namespace tools
