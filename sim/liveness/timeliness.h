// Timeliness: whether the healed core is synchronous, so that none of a correct protocol's timeouts expires by chance.
//
// If it is, the end of the storm is the global stabilisation time of Dwork, Lynch and Stockmeyer ("Consensus in the
// Presence of Partial Synchrony", 1988).
#pragma once

#include "sim/plan.h"

namespace sim {

// Whether members without faults lose no packet, and answer one another within `plan.answer_within`.
bool IsTimely(const Plan& plan);

}  // namespace sim
