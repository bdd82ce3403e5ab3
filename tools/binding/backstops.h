// The place of backstops in a report. invariants/traits.h has the idea.
#pragma once

#include "sim/plan.h"
#include "sim/report.h"

namespace tools {

// Removes each backstop that checked nothing, or whose violation another one replaced, unless the plan names it.
// Report::not_judged gets the former, and each invariant that a setting has left without its bound.
void DropIdleBackstops(const sim::Plan& plan, sim::Report& report);

}  // namespace tools
