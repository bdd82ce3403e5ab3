// The tiers that a swarm draws. Every invariant must hold in them under any fault, so they have no known mistake and
// promise only what their queues can keep.
#pragma once

#include "scenarios/scenario.pb.h"
#include "scenarios/swarm_stream.h"

namespace scenarios {

// `timeout` is long enough for an export to the backend. `has_log`: assemblers can agree through the backend.
void DrawTiers(Stream draw, core::Duration timeout, bool has_log, faultline::scenarios::Scenario& scenario);

}  // namespace scenarios
