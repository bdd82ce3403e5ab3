// Mistake: the event that broke a rule, if its invariant reports that only later.
//
// Some invariants give the time and the node of the mistake. Others judge the state at the end of the run.
// Then the run is repeated, and a copy of the invariant makes its final check after earlier facts.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/report.h"
#include "tools/running/experiment.h"

namespace tools {

struct Mistake {
  core::NodeId node{};
  core::Duration time{};
  std::uint64_t first_event = 0, last_event = 0;  // of the node at that time
};

// Nothing if the violation's own event broke the rule, or if no event did, as when work is left undone.
std::optional<Mistake> FindMistake(const Experiment& experiment, std::uint64_t seed, const sim::Violation& violation);

}  // namespace tools
