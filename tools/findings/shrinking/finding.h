// Finding: the seed file that a person commits as a regression test. It has its rate, and is short enough to review.
#pragma once

#include <string_view>

#include "tools/findings/shrinking/shrinker.h"

namespace tools {

// Measures the rate of a recorded violation, with at most a quarter of the budget's events. A budget that allows only
// a few runs measures none.
void AddRate(scenarios::SeedFile& recorded, const ShrinkOptions& options);

// The smallest version, with its rate and a short trail.
absl::StatusOr<scenarios::SeedFile> FindingOf(const ShrinkOutcome& outcome, const ShrinkOptions& options,
                                              std::string_view version);

}  // namespace tools
