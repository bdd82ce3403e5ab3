// Random edits of a seed file's applications and collector tiers.
//
// Most events of a small run are idle timers, or spans that only fill a batch or a queue. So edits make periodic work
// rarer, waits shorter and capacities smaller. They must not break a tier's promises; see reduce_tiers.h.
#pragma once

#include "tools/findings/shrinking/dice.h"

namespace scenarios {

// Makes one edit, which may change nothing. The scenario must have traces.
void EditTraces(SeedFile& file, Dice& dice);

}  // namespace scenarios
