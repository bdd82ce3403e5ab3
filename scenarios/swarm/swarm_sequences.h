// Short sequences of faults, such as a quick restart of one node while another is cut off.
//
// Recurring faults overlap only if they are frequent, and the cluster then makes little progress. A sequence overlaps
// its faults by design, and lets the cluster recover before the next one.
#pragma once

#include "protocols/core/chooser.h"
#include "scenarios/swarm/swarm_faults.h"

namespace scenarios {

// Appends to the scenario's faults. The rest of the scenario must have been drawn.
void DrawSequences(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario);

}  // namespace scenarios
