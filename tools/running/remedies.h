// Remedies: the settings that would let a run's scenario meet the assumptions that it breaks.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "sim/liveness/not_judged.h"
#include "sim/plan.h"

namespace tools {

// Such as "cluster.network.loss=0%". Empty: no value is known to help.
std::vector<std::string> SettingsThatMeet(const sim::Assumption& assumption, const sim::Plan& plan);

struct Remedy {
  std::vector<std::string> settings;
  std::size_t invariants = 0;  // that they bring back
};
// Of the remedies with the fewest settings, the one that brings back the most invariants.
Remedy BestRemedy(std::span<const sim::NotJudged> left_out, const sim::Plan& plan);

}  // namespace tools
