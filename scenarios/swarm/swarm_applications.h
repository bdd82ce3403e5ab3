// The applications of a swarm: the form of their spans, the limits of their exporters, and their faults.
#pragma once

#include "protocols/core/chooser.h"
#include "scenarios/swarm/swarm_faults.h"

namespace scenarios {

// These keep the fields that `given` sets. Call this one before the tiers are drawn, whose sizes depend on the spans.
void DrawSpanForms(core::Chooser& chooser, const Scenario& given, Scenario& scenario);

// Also calls DrawFaults. The rest of the scenario must have been drawn.
void DrawStormWithApplications(core::Chooser& chooser, const StormConditions& conditions, const Scenario& given,
                               Scenario& scenario);

}  // namespace scenarios
