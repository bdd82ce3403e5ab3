#include "tools/binding/readers.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "sim/liveness/time_bounds.h"

namespace tools {

void CompleteReaders(sim::Plan& plan) {
  if (!plan.readers && !plan.needs.answers) return;
  sim::ReadersPlan& readers = plan.readers ? *plan.readers : plan.readers.emplace();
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

std::shared_ptr<collector::Reading> ReadingOf(const sim::Plan& plan, const collector::Traffic& traffic,
                                              const collector::Assignment& assignment) {
  if (!plan.readers) return nullptr;
  const sim::ReadersPlan& readers = *plan.readers;
  const auto is_reliable = [](const sim::LinkPlan& link) { return !sim::IsLossy(link) && link.bandwidth == 0; };
  const bool has_reliable_links =
      is_reliable(plan.peer) && is_reliable(plan.exporter) && readers.timeout >= 2 * sim::QueuedRequestOf(plan);
  // Only an application at which requests enter has root spans.
  const collector::GeneratedConfig& generated = traffic.generated;
  const std::uint32_t entries = generated.spans_per_second > 0 ? generated.services : std::min(generated.services, 1U);
  const auto has_root = [&](std::uint32_t place) {
    const auto spans = traffic.recorded[place].batch.spans();
    return std::ranges::any_of(spans, [](const tracing::SpanSummary& span) { return !IsValid(span.parent); });
  };
  std::uint32_t count = entries;
  for (const auto& share : assignment.recorded) count += std::ranges::any_of(share, has_root) ? 1 : 0;
  count = std::max(count, 1U);
  // A recording may end long before the faults do.
  const core::Duration load =
      generated.services > 0 ? plan.storm
                             : std::max<core::Duration>(collector::ReplayLength(traffic), std::chrono::milliseconds(1));
  return std::make_shared<collector::Reading>(collector::Reading{
      .rules = {readers.timeout, readers.horizon.value(), readers.most_crashes.value(), plan.nodes, has_reliable_links},
      .whole_within = readers.whole_within.value(),
      .readers = count,
      .between_traces = load / readers.traces + core::Duration{1},
      .turns_end = load,
      .first_pause = readers.first_pause,
      .settle = plan.settle});
}

sim::QueryCounts QueryCountsOf(const invariants::AnswerView& answers, const invariants::SpanIndex& index,
                               core::TrueTime now) {
  sim::QueryCounts counts{.traces = answers.traces().size(),
                          .answered = answers.answered(),
                          .failed = answers.FailedBy(now),
                          .short_answers = answers.short_answers()};
  for (const invariants::AnswerView::Trace& trace : answers.traces()) {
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
  if (const std::optional<core::TrueTime> lapsed = answers.lapsed()) {
    counts.lapses = 1;
    counts.lapsed_at = lapsed->time_since_epoch();
  }
  return counts;
}

}  // namespace tools
