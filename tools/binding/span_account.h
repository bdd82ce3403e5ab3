// Completes the account of spans once a run has ended, and judges the scenario's limits on it.
#pragma once

#include <optional>

#include "absl/status/status.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace tools {

// A node that has just restarted holds none of the spans on its disk. So `after_loss`
// (SpanTally::CountsIfUnheldAreLost) replaces the report's counts only if the run has healed, and a loss is
// established.
void CountLossesOfCluster(const sim::Plan& plan, std::optional<sim::SpanCounts> after_loss, sim::Report& report);
void ReportTiers(const sim::TierCounts& counts, sim::Report& report);
// expect.max_partial_traces, expect.max_duplicated, expect.max_delay and expect.downstream_availability.
void JudgeLimitsOnSpans(const sim::Plan& plan, sim::Report& report);

// A hidden store does not show when a span is everywhere.
absl::Status CheckLimitOnDelays(const sim::Plan& plan);

}  // namespace tools
