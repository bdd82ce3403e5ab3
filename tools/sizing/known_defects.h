// Known defects: ways in which the real Collector loses spans although a requirement is met. The model lacks them, or
// they need more faults than a trial has. docs/findings/defects.md has the evidence, under the same titles.
#pragma once

#include <string>
#include <vector>

#include "tools/sizing/trials.h"

namespace tools::sizing {

inline constexpr const char* kCollectorVersion = "0.156.0";  // in which they were seen

struct KnownDefect {
  std::string tier;
  const char* title;
  const char* effect;
};

std::vector<KnownDefect> DefectsAgainst(Question question, const Trials& trials);

}  // namespace tools::sizing
