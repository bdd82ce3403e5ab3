// Completion soundness: a trace is declared complete only if its decider knew every span that ever reaches the tier.
//
// A violation means that a span arrived after the assembler stopped waiting, or that part of the trace was overlooked.
// No wait is long enough for every fault, so a scenario may expect late spans. The decider must then still know every
// span that had reached the tier when the trace was first fetched.
#include <optional>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/node_set.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::completion_soundness {
namespace {

struct CompletionSoundness {
  struct Trace {
    std::uint64_t arrived{};
    std::uint64_t complete_with{};  // 0: not declared complete
    std::optional<std::uint64_t> fetched_with;
  };
  Column arrived;  // spans
  core::FingerprintMap<Trace> traces;
  NodeSet assemblers;
  ByNode<core::List<std::uint32_t>> accepted;  // in the current step, which may still reject them
  bool expects_late_spans{};
  static constexpr std::string_view kNoOccasion = "no trace was called complete";

  Ruling On(core::NodeId node, const facts::CollectorStarted& f) {
    if (f.decides) assemblers.Insert(node);
    if (f.expects_late_spans) expects_late_spans = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanAccepted&, const LogViews& logs) {
    if (assemblers.Contains(node)) accepted[node].push_back(logs.ledger().span());
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanDiscarded& f, const LogViews& logs) {
    if (f.reason != facts::DiscardReason::kRejected) return Ruling::Noted();
    core::EraseIf(accepted[node], [&](std::uint32_t span) { return span == logs.ledger().span(); });
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CollectorLevel&, const LogViews& logs) {
    const SpanIndex& index = logs.ledger().index();
    for (const std::uint32_t span : std::exchange(accepted[node], {})) {
      if (!arrived.Mark(span)) continue;
      const facts::TraceId id = index.IdOf(index.TraceOf(span));
      Trace& trace = traces[core::FingerprintOf(id)];
      if (++trace.arrived > trace.complete_with && trace.complete_with > 0) {
        return Ruling::Broken(
            core::Texts("a new span of ", TraceText(id), " reached ", node, " after the trace was called complete"));
      }
    }
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TraceFetched& f) {
    Trace& trace = traces[core::FingerprintOf(f.trace)];
    if (!trace.fetched_with) trace.fetched_with = trace.arrived;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TraceFinalized& f) {
    if (f.verdict != facts::TraceVerdict::kComplete) return Ruling::Noted();
    Trace& trace = traces[core::FingerprintOf(f.trace)];
    if (f.spans < trace.fetched_with.value_or(0)) {
      return Ruling::Broken(core::Texts(f.name.decider, " called ", TraceText(f.trace), " complete with ", f.spans,
                                        " spans, but its tier held ", *trace.fetched_with, " before the first fetch"));
    }
    if (expects_late_spans) return Ruling::Fine();
    trace.complete_with = f.spans;
    if (trace.arrived == f.spans) return Ruling::Fine();
    return Ruling::Broken(core::Texts(f.name.decider, " called ", TraceText(f.trace), " complete with ", f.spans,
                                      " spans, but ", trace.arrived, " have reached its tier"));
  }
};

void Tell(Story& story, core::Fingerprint afterwards) {
  story(3, facts::CollectorStarted{0, facts::kBackend, true});
  story(4, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(3, facts::SpanAccepted{{1, 1}, facts::kBackend, true});
  story(3, facts::CollectorLevel{});
  story(3, facts::TraceFinalized{{0, 1}, facts::TraceVerdict::kComplete, 1, {core::NodeId{3}, 1}});
  story(4, facts::SpanEmitted{afterwards, {0, 1}, 2, 1});
  story(3, facts::SpanAccepted{afterwards, facts::kBackend, true});
  story(3, facts::CollectorLevel{});
}
void Accepted(Story& story) { Tell(story, {1, 1}); }
void Rejected(Story& story) { Tell(story, {2, 2}); }
REGISTER_INVARIANT("completion-soundness", CompletionSoundness,
                   "a trace is declared complete only if its decider knew all of its spans",
                   "OpenTelemetry specification, issue 1720 (a trace has no end marker)", facts::TraceFinalized,
                   facts::TraceFetched, facts::CollectorStarted, facts::SpanAccepted, facts::SpanDiscarded,
                   facts::CollectorLevel);

}  // namespace
}  // namespace invariants::completion_soundness
