// Names the write that a stale read has missed.
//
// The invariant `linearizability` forgets old values, so that its memory does not grow with the run. It cannot say
// whether a value that it does not know was never written or has been overwritten. A second run can.
#pragma once

#include "sim/report.h"
#include "tools/running/experiment.h"

namespace tools {

// Rewrites the sentence of such a violation by a protocol. Leaves any other report as it is.
void NameOverwrite(const Experiment& experiment, const sim::RunOptions& request, sim::Report& report);

}  // namespace tools
