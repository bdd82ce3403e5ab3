// Draws the collector tiers of a swarm. Every invariant must hold for them under the drawn faults. They therefore
// contain no known misconfiguration, and promise only as much durability as their queues provide.
#pragma once

#include "scenarios/scenario.pb.h"
#include "scenarios/swarm/swarm_stream.h"
#include "scenarios/swarm/swarm_tier_faults.h"

namespace scenarios {

// `timeout` is long enough for an export to the backend. `has_log`: assemblers can agree through the backend.
// May add faults of its own, and may exclude all others through `swarm.without`.
// Returns the limit on faults and the promises that were drawn with them.
TierConditions DrawTiers(Stream draw, core::Duration timeout, bool has_log, faultline::scenarios::Scenario& scenario);

}  // namespace scenarios
