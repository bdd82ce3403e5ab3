#include "tools/binding/readers.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <vector>

#include "protocols/collector/requests.h"
#include "sim/liveness/time_bounds.h"
#include "sim/programs/plan.h"

namespace tools {
namespace readers {
namespace {

bool HasAudit(const sim::Plan& plan) { return plan.readers && !plan.quirks.lacks_audit; }

core::Duration RepairsWithin(const sim::Plan& plan) {
  return sim::IsLossy(plan.peer) ? sim::AttemptsUnderLoss(plan.peer) * plan.patience : core::Duration{};
}

// A query may go to every node. A queue may hold up a few queries in a row.
std::uint32_t FailuresOfProof(const sim::Plan& plan) {
  constexpr std::uint32_t kOnPerfectLinks = 2, kWithQueues = 8;
  const bool has_queues = plan.peer.bandwidth != 0 || plan.exporter.bandwidth != 0;
  std::uint32_t failures = has_queues ? kWithQueues : kOnPerfectLinks;
  for (const sim::LinkPlan* link : {&plan.peer, &plan.exporter}) {
    const std::uint32_t attempts = sim::AttemptsUnderLoss(*link, 2 + 2 * plan.nodes);
    failures = std::max(failures, attempts == 0 ? UINT32_MAX : attempts);
  }
  return failures;
}

std::vector<core::NodeId> ServersOf(const sim::Plan& plan) {
  std::vector<core::NodeId> servers;
  const auto add = [&servers](std::uint32_t first, std::uint32_t nodes) {
    for (std::uint32_t node = first; node < first + nodes; ++node) servers.push_back(core::NodeId{node});
  };
  if (!plan.programs) add(0, plan.nodes);
  for (std::size_t i = 0; plan.programs && i < plan.programs->groups.size(); ++i) {
    if (const sim::programs::GroupPlan& group = plan.programs->groups[i]; group.query) add(group.first, group.nodes);
  }
  return servers;
}

bool IsRoot(const tracing::SpanSummary& span) { return !IsValid(span.parent); }

std::uint32_t FollowedPerBillion(const sim::Plan& plan, const collector::Traffic& traffic) {
  std::uint64_t traces = collector::RequestsWithin(plan.storm, traffic.generated);
  for (const tracing::RecordedExport& recorded : traffic.recorded)
    traces += std::ranges::count_if(recorded.batch.spans(), IsRoot);
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>(sim::Ratio::kBillion - plan.readers->unread.parts_per_billion,
                              std::uint64_t{sim::Ratio::kBillion} * plan.readers->traces / (traces + 1)));
}

collector::Reading::Turns TurnsOf(const sim::Plan& plan, const collector::Traffic& traffic,
                                  const collector::Assignment& assignment) {
  // Only an application at which requests enter has root spans.
  const collector::GeneratedConfig& generated = traffic.generated;
  std::uint32_t count = generated.spans_per_second > 0 ? generated.services : std::min(generated.services, 1U);
  const auto has_root = [&](std::uint32_t place) {
    return std::ranges::any_of(traffic.recorded[place].batch.spans(), IsRoot);
  };
  for (const auto& share : assignment.recorded) count += std::ranges::any_of(share, has_root) ? 1 : 0;
  // A recording may end long before the faults do.
  const core::Duration load =
      generated.services > 0 ? plan.storm
                             : std::max<core::Duration>(collector::ReplayLength(traffic), std::chrono::milliseconds(1));
  return {std::max(count, 1U), load / plan.readers->traces + core::Duration{1}, load};
}

}  // namespace
}  // namespace readers

void CompleteReaders(sim::Plan& plan) {
  if (!plan.readers && !plan.needs.answers) return;
  sim::ReadersPlan& readers = plan.readers ? *plan.readers : plan.readers.emplace();
  // The backend's tolerances are those of its own promise, and not of a typed one.
  if (readers.whole_within && plan.needs.answers) {
    plan.needs.answers->crashes = core::AnswerPromise::kAny;
    plan.needs.answers->whole_during_stops = true;
  }
  const core::AnswerPromise own = plan.needs.answers.value_or(core::AnswerPromise{});
  readers.whole_within = readers.whole_within.value_or(own.whole_within);
  readers.most_crashes = readers.most_crashes.value_or(own.crashes);
  // While the promise lets an answer lack a span, its absence proves no loss.
  const core::Duration promised =
      readers.whole_within == core::AnswerPromise::kInTheEnd ? core::Duration{} : *readers.whole_within;
  const core::Duration horizon =
      std::min<core::Duration>(std::max(readers.horizon.value_or(own.horizon), promised), std::chrono::hours(24));
  readers.horizon = horizon;
  constexpr std::int64_t kParts = invariants::AnswerView::kPartsOfSettle;
  plan.settle = std::max(plan.settle, horizon * kParts / (kParts - 1));
  if (!readers.most_lost_nodes) return;
  plan.owes_service = [nodes = plan.nodes, lost = std::uint64_t{*readers.most_lost_nodes}](
                          const core::Healthy& healthy) { return healthy.size() + lost >= nodes; };
}

void MakeTimeForAudit(sim::Plan& plan) {
  if (!readers::HasAudit(plan) || !plan.needs.answers || !plan.settles_until_done) return;
  const core::Duration horizon =
      std::max({*plan.readers->horizon, sim::SettleAfter(plan, {}, {}).to_converge, readers::RepairsWithin(plan)});
  constexpr std::int64_t kParts = invariants::AnswerView::kPartsOfSettle;
  const core::Duration needed = (horizon + plan.exports.batching + plan.exports.pipeline) * kParts / (kParts - 1);
  plan.settle = std::max(
      plan.settle, std::min<core::Duration>(std::chrono::ceil<std::chrono::seconds>(needed), std::chrono::hours(24)));
}

std::shared_ptr<collector::Reading> ReadingOf(const sim::Plan& plan, const collector::Traffic& traffic,
                                              const collector::Assignment& assignment) {
  if (!plan.readers) return nullptr;
  const sim::ReadersPlan& readers = *plan.readers;
  const bool has_audit = readers::HasAudit(plan);
  return std::make_shared<collector::Reading>(
      collector::Reading{.rules = {.timeout = readers.timeout,
                                   .horizon = readers.horizon.value(),
                                   .members = plan.nodes,
                                   .failures_of_proof = readers::FailuresOfProof(plan),
                                   .has_patience = readers.timeout >= 2 * sim::QueuedRequestOf(plan),
                                   .needs_audit = has_audit && plan.needs.answers && readers.audited_traces == 0,
                                   .repairs_within = readers::RepairsWithin(plan)},
                         .whole_within = readers.whole_within.value(),
                         .followed_per_billion = readers::FollowedPerBillion(plan, traffic),
                         .turns = has_audit ? std::nullopt : std::optional(readers::TurnsOf(plan, traffic, assignment)),
                         .first_pause = readers.first_pause,
                         .settle = plan.settle});
}

// The audit must not overload the backend: a program may accept only a few connections, and a link may be thin.
std::unique_ptr<TraceAudit> AuditOf(const sim::Plan& plan, std::uint64_t seed, collector::Reading* reading) {
  constexpr std::uint64_t kOfPrograms = 4, kOfSimulatedNodes = 256, kBandwidthOfRound = 400'000;
  if (!readers::HasAudit(plan)) return nullptr;
  std::uint64_t window = plan.programs ? kOfPrograms : kOfSimulatedNodes;
  for (const sim::LinkPlan* link : {&plan.peer, &plan.exporter}) {
    if (link->bandwidth != 0) window = std::min(window, link->bandwidth / kBandwidthOfRound + 1);
    if (link->queue != 0) window = std::min<std::uint64_t>(window, link->queue / (2 * plan.nodes) + 1);
  }
  auto audit = std::make_unique<TraceAudit>(plan, seed, readers::ServersOf(plan), window);
  reading->auditor = audit.get();
  return audit;
}

sim::QueryCounts QueryCountsOf(const invariants::AnswerView& answers, const invariants::SpanIndex& index,
                               core::TrueTime now) {
  sim::QueryCounts counts{.answered = answers.of_sample().answered,
                          .failed = answers.FailedBy(now, false),
                          .short_answers = answers.of_sample().short_answers,
                          .audit = {.answered = answers.of_audit().answered,
                                    .failed = answers.FailedBy(now, true),
                                    .short_answers = answers.of_audit().short_answers}};
  for (const invariants::AnswerView::Trace& trace : answers.traces()) {
    counts.traces += trace.is_followed ? 1 : 0;
    counts.audit.acknowledged += trace.acknowledged ? 1 : 0;
    counts.audit.traces += trace.audited ? 1 : 0;
    counts.audit.unread += trace.audited && !trace.is_followed ? 1 : 0;
    if (trace.first_read && !counts.a_missing_span) counts.a_missing_span = index.ContentOf(trace.first_read->span);
    if (!trace.last_short) {
      if (trace.has_owed_answer) counts.until_whole.Add(core::Duration{});
      continue;
    }
    counts.until_whole.Add(trace.whole_again ? *trace.whole_again - trace.last_short->acknowledged
                                             : sim::Delays::kNever);
    if (counts.last_short >= trace.last_short->answered.time_since_epoch()) continue;
    counts.last_short = trace.last_short->answered.time_since_epoch();
    counts.a_missing_span = index.ContentOf(trace.last_short->span);
  }
  answers.NeverReturned().ForEach([&](std::uint32_t span) { counts.a_missing_span = index.ContentOf(span); });
  return counts;
}

}  // namespace tools
