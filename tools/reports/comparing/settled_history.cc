#include "tools/reports/comparing/settled_history.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/status/status.h"
#include "invariants/consistency/convergence.h"
#include "invariants/consistency/judgement.h"
#include "protocols/core/types.h"
#include "sim/liveness/time_bounds.h"
#include "sim/plan.h"

namespace tools {
namespace {

bool SeemsDiverged(const RecordedHistory& recorded) {
  return consistency::CheckConvergence(recorded.history, {}).verdict == consistency::Verdict::kViolated;
}

// 0: no invariant asks for more time.
core::Duration SettleAskedFor(const sim::Report& report) {
  core::Duration asked{};
  for (const sim::MonitorReport& monitor : report.monitors) asked = std::max(asked, monitor.settle_needed);
  return asked;
}

// The added time lets a replica time out and fetch its missing entries several times.
core::Duration NextSettle(const Experiment& experiment, const sim::Report& report) {
  constexpr int kRounds = 5;
  constexpr std::chrono::hours kLongest{24};
  const sim::Plan& plan = experiment.scenario.plan;
  const core::Duration had = std::max(plan.settle, report.simulated - plan.storm);
  const core::Duration round = experiment.protocol->patience(plan) + sim::AnswerOf(plan).longest;
  return std::min<core::Duration>(std::max(2 * had + kRounds * round, SettleAskedFor(report)), had + kLongest);
}

}  // namespace

absl::StatusOr<RecordedHistory> SettledHistory(const Experiment& experiment, const sim::Report& report,
                                               RecordedHistory recorded, std::atomic<bool>* stop) {
  constexpr int kMostRepeats = 4;
  if (!SeemsDiverged(recorded)) return recorded;
  Experiment longer = experiment;
  longer.scenario.plan.settle = NextSettle(experiment, report);
  for (int repeat = 0; repeat < kMostRepeats; ++repeat) {
    RecordedHistory later;
    const absl::StatusOr<sim::Report> again =
        Run(longer, {.seed = report.seed, .stop = stop, .keep_going = true, .seeks_causes = false, .history = &later});
    if (!again.ok()) return again.status();
    if (stop != nullptr && *stop) return absl::CancelledError();
    if (!again->cut_short.empty()) break;
    if (!SeemsDiverged(later)) return later;
    // Each value that a replica stores adds an audit.
    const bool is_at_rest = later.history.audits.size() == recorded.history.audits.size();
    if (is_at_rest && SettleAskedFor(*again) == core::Duration{}) return recorded;
    recorded = std::move(later);
    longer.scenario.plan.settle = NextSettle(longer, *again);
  }
  recorded.history.audits.clear();
  return recorded;
}

}  // namespace tools
