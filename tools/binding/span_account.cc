#include "tools/binding/span_account.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/facts.h"
#include "protocols/core/facts/account_facts.h"
#include "protocols/core/text.h"
#include "tools/binding/after_run.h"
#include "tools/binding/availability.h"

namespace tools {
namespace {

constexpr std::string_view kSpanDelivery = "span-delivery";

bool HasRunToItsEnd(const sim::Plan& plan, const sim::Report& report) {
  return report.cut_short.empty() && report.simulated >= plan.storm + plan.settle;
}

facts::DelaysCounted DelaysOf(const sim::Plan& plan, const sim::ServiceLevels& levels) {
  CHECK(plan.max_delay && levels.late_spans && levels.delays);
  const sim::LateSpans& late = *levels.late_spans;
  const sim::SpanDelays::Region* const region = late.region ? &levels.delays->regions[*late.region] : nullptr;
  const sim::Delays& delays =
      (region != nullptr ? region->stages : levels.delays->stages)[static_cast<std::size_t>(late.stage)];
  return {.spans = late.spans,
          .late = late.late,
          .pending = late.pending,
          .required_per_billion = plan.delay_share.parts_per_billion,
          .limit = *plan.max_delay,
          .stage = late.stage == sim::SpanStage::kEverywhere ? "stored everywhere" : std::string_view(plan.delay_until),
          .never = delays.never() - std::min(late.pending, delays.never()) + late.vanished,
          .longest = delays.LongestEnded(),
          .region = region != nullptr ? std::string_view(region->name) : ""};
}

// Lost disks may excuse the protocol, but they do not lift the scenario's own limit. Nor does a short answer.
bool HasLossesToJudge(const sim::Plan& plan, const sim::Report& report) {
  const sim::SpanAccount& account = *report.spans->account;
  const auto is_of_cluster = [](const auto& loss) { return loss.first.first == "cluster"; };
  if (!plan.max_dropped || plan.quirks.loses_given_up_spans) return false;
  if (account.unknown == 0 && std::ranges::none_of(account.lost, is_of_cluster)) return false;
  const auto own = std::ranges::find(report.monitors, kSpanDelivery, &sim::MonitorReport::name);
  return !report.violation ||
         (plan.needs.answers && own != report.monitors.end() && own->outcome != sim::Outcome::kViolated);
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
  backend.unknown = account.unknown;
  backend.stored -= std::min(backend.stored, account.unknown);
  if (backend.name != "backend")  // a tier's store takes its place
    report.spans->stored = report.spans->acknowledged = backend.stored;
  account.stored = backend.stored;
  account.sampled_out = backend.sampled_out;
  account.lost = backend.lost;
  account.in_flight = report.spans->in_flight = backend.in_flight;
  report.spans->dropped.clear();
  for (const auto& [cause, spans] : backend.lost) report.spans->dropped[cause.second] += spans;
  if (backend.sampled_out > 0) report.spans->dropped["sampled_out"] = backend.sampled_out;
}

absl::Status CheckLimitOnDelays(const sim::Plan& plan) {
  const bool needs_copies = plan.max_delay && plan.delay_until == sim::kSpanStageNames.back();
  if (!needs_copies || !plan.needs.answers || plan.quirks.accepts_any_delay_until) return absl::OkStatus();
  return absl::InvalidArgumentError("expect.delay_until: only answers show which nodes of " + plan.protocol +
                                    " have a span. Use \"stored\", and limit the time until answers are whole with "
                                    "traces.readers.promise");
}

void JudgeLimitsOnSpans(const sim::Plan& plan, sim::Report& report) {
  const auto judge = [&](std::string_view invariant, const auto& fact, std::optional<core::Fingerprint> subject) {
    const auto tell = [&](invariants::Story& story) {
      if (HasRunToItsEnd(plan, report)) story(core::Number(facts::kNobody), fact);
    };
    JudgeAfterRun(invariant, plan, tell, report);
    if (report.violation && report.violation->monitor == invariant) report.violation->details.span = subject;
  };
  const sim::SpanCounts& spans = *report.spans;
  const auto judge_hops = [&](std::string_view invariant, auto tell_hops) {
    const auto tell = [&](invariants::Story& story) {
      if (HasRunToItsEnd(plan, report)) tell_hops(plan, *report.levels, story);
    };
    JudgeAfterRun(invariant, plan, tell, report);
  };
  if (plan.availability && report.service) judge_hops(kAvailability, TellFirstHop);
  if (plan.downstream_availability) judge_hops(kDownstreamAvailability, TellLaterHops);
  if (const std::optional<sim::LateSpans>& late = report.levels->late_spans)
    judge(kSpanDelay, DelaysOf(plan, *report.levels), late->latest);
  if (HasLossesToJudge(plan, report)) {
    judge(kSpanDelivery,
          facts::LossesCounted{spans.emitted, spans.lost, plan.max_dropped->parts_per_billion, spans.account->unknown,
                               spans.account->in_flight},
          report.levels->queries ? report.levels->queries->a_missing_span : std::nullopt);
  }
  if (const std::optional<sim::Ratio> limit = plan.max_partial_traces) {
    const sim::TraceCounts& traces = report.tiers ? report.tiers->traces : spans.fates;
    judge("partial-traces",
          facts::PartialTracesCounted{spans.traces, traces.whole, traces.partial, traces.in_flight,
                                      limit->parts_per_billion, traces.unknown},
          spans.account->a_missing_part);
  }
  if (const std::optional<sim::Ratio> limit = plan.max_duplicated)
    judge("duplicate-spans",
          facts::DuplicatesCounted{spans.acknowledged, spans.account->duplicated, limit->parts_per_billion},
          spans.account->a_duplicate);
}

}  // namespace tools
