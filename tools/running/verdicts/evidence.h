// Evidence: how often a run has met each of its plan's demands (demands.h). This file reads counts, and decides
// nothing.
#pragma once

#include <string>
#include <vector>

#include "sim/plan.h"
#include "sim/report.h"
#include "sim/results/demand.h"

namespace tools::verdicts {

// The demands with their counts, and with an obstacle for each unmet one. A demand of `kEach` becomes one for each
// subject. A demand is left out if the run has nothing of its kind, such as spans in a run of clients.
std::vector<sim::Demand> CountEvidence(const sim::Plan& plan, const sim::Report& report);

// Faults have destroyed more disks than the protocol tolerates, and this invariant needs a healed core.
bool LostItsCore(const sim::Report& report, const std::string& monitor);

// For a run with Report::beyond_promise.
std::string WhyBeyondPromise(const sim::Report& report);

}  // namespace tools::verdicts
