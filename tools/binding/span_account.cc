#include "tools/binding/span_account.h"

#include <algorithm>
#include <utility>

#include "protocols/core/facts.h"
#include "protocols/core/facts/account_facts.h"
#include "tools/binding/after_run.h"
#include "tools/binding/availability.h"

namespace tools {
namespace {

bool HasRunToItsEnd(const sim::Plan& plan, const sim::Report& report) {
  return report.cut_short.empty() && report.simulated >= plan.storm + plan.settle;
}

}  // namespace

void CountLossesOfCluster(const sim::Plan& plan, std::optional<sim::SpanCounts> after_loss, sim::Report& report) {
  if (!after_loss) return;
  const bool is_incomplete = std::ranges::any_of(report.monitors, [](const sim::MonitorReport& monitor) {
    return monitor.name == "trace-completeness" && monitor.outcome == sim::Outcome::kViolated;
  });
  if (!HasRunToItsEnd(plan, report)) {
    report.spans->account->ended_at_first_loss = is_incomplete;
  } else if (is_incomplete || !report.excused.empty()) {
    after_loss->read = report.spans->read;
    report.spans = std::move(after_loss);
  }
}

void ReportTiers(const sim::TierCounts& counts, sim::Report& report) {
  sim::DestinationCounts& backend = report.tiers.emplace(counts).destinations.front();
  sim::SpanAccount& account = *report.spans->account;
  for (const auto& [cause, spans] : account.lost) {  // those of the cluster
    if (cause.first != "cluster") continue;
    backend.stored -= std::min(backend.stored, spans);
    backend.lost[cause] += spans;
  }
  account.stored = backend.stored;
  account.sampled_out = backend.sampled_out;
  account.lost = backend.lost;
  account.in_flight = report.spans->in_flight = backend.in_flight;
  report.spans->dropped.clear();
  for (const auto& [cause, spans] : backend.lost) report.spans->dropped[cause.second] += spans;
  if (backend.sampled_out > 0) report.spans->dropped["sampled_out"] = backend.sampled_out;
}

void JudgeLimitsOnSpans(const sim::Plan& plan, sim::Report& report) {
  const auto judge = [&](const char* invariant, const auto& fact, std::optional<core::Fingerprint> subject) {
    const auto tell = [&](invariants::Story& story) {
      if (HasRunToItsEnd(plan, report)) story(core::Number(facts::kNobody), fact);
    };
    JudgeAfterRun(invariant, plan, tell, report);
    if (report.violation && report.violation->monitor == invariant) report.violation->details.span = subject;
  };
  const sim::SpanCounts& spans = *report.spans;
  // An exporter retries, so a failed attempt is no failed operation. Only the time counts.
  if (plan.availability && report.service) {
    facts::SuccessesCounted counted = TimesOfService(plan, *report.service);
    counted.succeeded = counted.ended = spans.acknowledged;
    judge("availability", counted, std::nullopt);
  }
  // Lost disks may excuse the protocol, but they do not lift the scenario's own limit.
  const auto is_of_cluster = [](const auto& loss) { return loss.first.first == "cluster"; };
  if (plan.max_dropped && plan.awaits_late_spans && !report.violation &&
      std::ranges::any_of(spans.account->lost, is_of_cluster)) {
    judge("span-delivery", facts::LossesCounted{spans.emitted, spans.lost, plan.max_dropped->parts_per_billion},
          std::nullopt);
  }
  if (const std::optional<sim::Ratio> limit = plan.max_partial_traces) {
    const sim::TraceCounts& traces = report.tiers ? report.tiers->traces : spans.fates;
    judge("partial-traces",
          facts::PartialTracesCounted{spans.traces, traces.whole, traces.partial, traces.in_flight,
                                      limit->parts_per_billion},
          spans.account->a_missing_part);
  }
  if (const std::optional<sim::Ratio> limit = plan.max_duplicated)
    judge("duplicate-spans",
          facts::DuplicatesCounted{spans.acknowledged, spans.account->duplicated, limit->parts_per_billion},
          spans.account->a_duplicate);
}

}  // namespace tools
