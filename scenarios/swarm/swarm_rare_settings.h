// Settings that a swarm draws in a few seeds each, so that a campaign reaches their code.
//
// Many such settings turn some invariants off: with a little loss, for example, a leader may rightly be deposed. So
// they are rare. Each has a stream of its own, and a seed that draws none of them runs as it would without them.
#pragma once

#include "protocols/core/chooser.h"
#include "protocols/core/types.h"
#include "scenarios/scenario.pb.h"
#include "scenarios/swarm/swarm_tier_faults.h"

namespace scenarios {

// Links that are imperfect for the whole run, and callers with links of their own. `delay` is that of a typical packet.
// The kind of load must have been chosen.
void DrawRareLinks(core::Chooser& chooser, core::Duration delay, faultline::scenarios::Scenario& scenario);

// Settings of disks, clocks and callers. The load must have been drawn.
void DrawRareSettings(core::Chooser& chooser, const faultline::scenarios::Scenario& given,
                      faultline::scenarios::Scenario& scenario);

// Adds to tiers that were drawn under these conditions, and keeps their promises.
void DrawRareTierSettings(core::Chooser& chooser, const TierConditions& conditions,
                          faultline::scenarios::Scenario& scenario);

// For a scenario with traces, after its tiers: TCP, or messages that stay lost.
void DrawTransport(core::Chooser& chooser, const faultline::scenarios::Scenario& given,
                   faultline::scenarios::Scenario& scenario);

}  // namespace scenarios
