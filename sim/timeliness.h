// Timeliness: whether the healed core is synchronous, so that none of a correct protocol's timeouts expires by chance.
//
// If it is, the end of the storm is the global stabilisation time of Dwork, Lynch and Stockmeyer ("Consensus in the
// Presence of Partial Synchrony", 1988).
#pragma once

#include "protocols/core/types.h"
#include "sim/plan.h"

namespace sim {

// Whether members without faults lose no packet, and answer one another within `plan.answer_within`. `answer` is the
// part of that time which the latencies of links and syncs take.
bool IsTimely(const Plan& plan, core::Duration answer);

}  // namespace sim
