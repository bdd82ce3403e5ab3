// Shrinks a run that missed a limit on a share of its requests, by removing faults and nothing else.
//
// The limit is meant for the scenario's cluster, load and duration. The usual search would end with one request before
// the first election. That run explains nothing, and still fails after every fix.
#pragma once

#include <functional>

#include "tools/findings/shrinking/shrinker.h"

namespace tools::trials {

// Removes windows from `outcome.last`: all, then halves, and so on, until each remaining one is needed. This is the
// reduction to complements in Zeller & Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002).
void SearchForFewerFaults(const ShrinkOptions& options, ShrinkOutcome& outcome,
                          const std::function<void(const ShrinkOutcome&)>& progress);

}  // namespace tools::trials
