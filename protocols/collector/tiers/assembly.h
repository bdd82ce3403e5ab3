// Assembly: one undecided trace at one collector.
//
//   active --quiet or overdue--> collecting --verdict--> proposed --the log--> decided, or timed out
//      ^------------no verdict yet-----'
//
// OTLP has no end marker (opentelemetry-specification #1720), and a tree without missing parents may still lack leaves.
// So "complete" also requires that the trace is quiet at every collector. That is correct only if no span arrives after
// the `quiet` period.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/collector/tiers/policies.h"
#include "protocols/core/pool.h"
#include "protocols/tracing/clock_adjuster.h"

namespace collector::inline shipped::tiers {

struct Assembly {
  enum class State : std::uint8_t { kActive, kCollecting, kProposed };

  State state{};
  Spans spans;
  core::Set<core::Fingerprint> contents;  // of `spans`
  core::LocalTime first_span{};
  core::LocalTime last_span{};
  core::List<Part> fetched;  // while collecting

  // Returns false for a duplicate. Exporters deliver at least once.
  bool Add(const tracing::SpanRef& span, core::LocalTime now) {
    if (!contents.insert(span.summary().content).second) return false;
    if (spans.empty()) first_span = now;
    last_span = now;
    spans.push_back(span);
    return true;
  }

  bool IsQuiet(core::LocalTime now, const AssembleConfig& config) const { return now - last_span >= config.quiet; }
  bool IsOverdue(core::LocalTime now, const AssembleConfig& config) const { return now - first_span >= config.timeout; }

  // Ends the collecting state. Returns the decision to propose, still without a name, or nothing if the trace becomes
  // active again.
  std::optional<tracing::Decision> Conclude(bool all_answered, const Context& context) {
    const AssembleConfig& config = *context.tier.assemble;
    const core::LocalTime now = context.now;
    core::List<tracing::SpanOutline> all = OutlinesOf(spans);
    bool quiet = IsQuiet(now, config);
    for (const Part& part : std::exchange(fetched, {})) {
      all.insert(all.end(), part.spans.begin(), part.spans.end());
      quiet = quiet && part.quiet;
    }
    const tracing::SpanGraph graph(std::move(all));
    const facts::TraceVerdict verdict = !all_answered ? facts::TraceVerdict::kUnknown
                                        : quiet       ? JudgeShape(graph, config)
                                                      : facts::TraceVerdict::kTimedOut;
    const bool settled = verdict == facts::TraceVerdict::kComplete || verdict == facts::TraceVerdict::kMalformed;
    state = settled || IsOverdue(now, config) ? State::kProposed : State::kActive;
    if (state == State::kActive) return std::nullopt;
    const bool adjusts = config.adjust_clocks && verdict == facts::TraceVerdict::kComplete;
    const bool wanted =
        adjusts ? Keeps(config.policies, Adjust(Ended(graph), context)) : Keeps(config.policies, graph.spans());
    // Keep the trace if a peer did not answer: its spans might match a policy.
    const bool keep = !all_answered || wanted;
    return tracing::Decision{spans.front().summary().trace, keep, verdict, graph.spans().size(), {}};
  }

 private:
  // Omits the early reports of spans, which have no end time. They must not count as additional spans.
  static tracing::SpanGraph Ended(const tracing::SpanGraph& graph) {
    core::List<tracing::SpanOutline> ended;
    for (const tracing::SpanOutline& span : graph.spans()) {
      if (span.summary.end_nanos != 0) ended.emplace_back(span);
    }
    return tracing::SpanGraph(std::move(ended));
  }

  static core::List<tracing::SpanOutline> Adjust(const tracing::SpanGraph& graph, const Context& context) {
    core::List<tracing::SpanOutline> adjusted = tracing::AdjustClocks(graph);
    for (std::size_t i = 0; i < adjusted.size(); ++i) {
      const tracing::SpanSummary &was = graph.spans()[i].summary, &is = adjusted[i].summary;
      context.env.Announce(facts::SpanAdjusted{was.id.value, was.parent.value, was.start_nanos, was.end_nanos,
                                               is.start_nanos, is.end_nanos});
    }
    context.env.Announce(facts::SpanAdjusted{});
    return adjusted;
  }

  static facts::TraceVerdict JudgeShape(const tracing::SpanGraph& graph, const AssembleConfig& config) {
    facts::TraceVerdict verdict = facts::TraceVerdict::kComplete;
    const tracing::SpanGraph ended = Ended(graph);
    for (const tracing::SpanOutline& span : graph.spans()) {
      if (ended.WithId(span.summary.id).empty()) verdict = facts::TraceVerdict::kTimedOut;
    }
    for (const tracing::SpanFinding& finding : ended.Findings(config.max_clock_skew)) {
      if (finding.defect != tracing::Defect::kOrphan) return facts::TraceVerdict::kMalformed;
      verdict = facts::TraceVerdict::kTimedOut;
    }
    return verdict;
  }
};

}  // namespace collector::inline shipped::tiers
