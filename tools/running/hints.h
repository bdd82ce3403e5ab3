// Hints: names the settings that a failure depends on, after control runs have shown that it does.
//
// A setting is risky if it can keep a correct protocol from satisfying the failed invariant. It is named only if
// the invariant holds once the setting is harmless. Any change to a run can hide a failure by chance, so the same
// change must also cure other seeds, and break none.
#pragma once

#include "sim/report.h"
#include "tools/running/experiment.h"

namespace tools {

// Appends the hints to the explanations of the violated invariants, or else of the undecided ones. Runs of programs are
// too slow for control runs, and get none.
void AddHints(const Experiment& experiment, const sim::RunOptions& request, sim::Report& report);

}  // namespace tools
