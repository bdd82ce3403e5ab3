// The shrinker for programs, whose trials take seconds. Shrink and Ablate (shrinker.h) call it.
//
// It can afford a few hundred trials at most. So it guesses first (script_guesses.h), and then removes parts from the
// end, which leaves the run before them unchanged. Each edit gets a few attempts (script_attempts.h), and more if the
// script stays large. The rest of the budget raises the share of failing seeds (likely_scripts.h). Only the result is
// confirmed by a second run.
#pragma once

#include <functional>
#include <string>

#include "tools/findings/shrinking/shrinker.h"

namespace tools {

absl::StatusOr<ShrinkOutcome> ShrinkPrograms(const scenarios::SeedFile& file, const ShrinkOptions& options,
                                             const std::function<void(const ShrinkOutcome&)>& progress);

// `file` must violate `monitor` under its own seed.
Counterfactuals AblatePrograms(const scenarios::SeedFile& file, const std::string& monitor,
                               const ShrinkOptions& options);

}  // namespace tools
