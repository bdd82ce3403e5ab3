// Requirements: whether a stress loses no span, decided by the trials of that stress alone.
//
// A part that is not modelled decides nothing. If it could lose spans, no requirement is met. If it could have saved
// those that were lost, none is missed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/sizing/known_defects.h"
#include "tools/sizing/margins.h"

namespace tools::sizing {

enum class Fulfilment : std::uint8_t { kMet, kUndecided, kMissed };
Fulfilment FulfilmentOf(const Sample& sample);

struct Requirement {
  Stress stress;
  std::vector<Stress> cases{};  // one for each tier that it concerns, and last the case without a fault
  Fulfilment fulfilment = Fulfilment::kMet;
  std::vector<std::string> gaps{};  // the parts that are not modelled, and leave it inconclusive
  std::string doubt{};              // another reason why it is inconclusive
  // Only if it is met.
  std::optional<Growth> growth{};  // during a peak
  std::vector<KnownDefect> defects{};
  std::vector<Margin> margins{};
  sim::Delays delays{};  // of its cases with a fault, or else of the one without
};

// Fills in everything but the margins. `faults` are the cases with a fault.
Requirement Decide(Trials& trials, const Stress& required, const std::vector<Stress>& faults);

}  // namespace tools::sizing
