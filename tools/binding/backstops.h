// The runs that backstops check, and their place in a report. invariants/traits.h has the idea.
#pragma once

#include <vector>

#include "invariants/invariant.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace tools {

// Adds the facts of the promises whose assumptions this plan breaks.
void SilenceUnpromised(const sim::Plan& plan, std::vector<invariants::FactTag>& silent);

// Removes each backstop that checked nothing, or whose violation another one replaced, unless the plan names it.
void DropIdleBackstops(const sim::Plan& plan, sim::Report& report);

}  // namespace tools
