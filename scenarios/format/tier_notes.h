// Finds the settings under `traces.tiers` that a run does not use as they were typed.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "scenarios/scenario.pb.h"

namespace scenarios {

struct TierNote {
  enum class Kind : std::uint8_t { kRunsDifferently, kNotModelled, kNoEffect };
  std::string path;
  std::string text;  // a short sentence
  Kind kind = Kind::kRunsDifferently;
};

// Returns nothing for invalid tiers.
std::vector<TierNote> UnusedTierSettings(const faultline::scenarios::Scenario& scenario);

}  // namespace scenarios
