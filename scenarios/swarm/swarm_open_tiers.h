// `swarm.explore`: draws the sizes and times that a scenario's own tiers leave open. With the Collector's defaults, no
// queue fills and no retry ends within a short run.
#pragma once

#include "scenarios/scenario.pb.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {

// Also adds faults for the tiers. It draws no setting that loses spans if the scenario promises to deliver them.
void DrawOpenTierSettings(Stream draw, faultline::scenarios::Scenario& scenario);

// Whether the tier has a tail sampler with a policy that reads more than the trace's id.
bool SamplesByContent(const faultline::scenarios::Tier& tier);

}  // namespace scenarios
