// Atomic decision: a trace is kept or dropped as a whole.
//
// All decisions about it agree. A span is sampled out only if its trace is dropped, and leaves the deciding tier only
// if its trace is kept. A probabilistic sampler needs no decision; sampling-policy checks its drops.
#include <utility>
#include <variant>

#include "invariants/invariant.h"
#include "invariants/node_set.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::atomic_decision {
namespace {

struct AtomicDecision {
  static constexpr Traits kTraits = kOfAgreedDecisions | kOfLastingDecisions;
  Column decided, kept, decided_by;  // the first decision about each trace
  NodeSet deciders;
  bool is_head_sampled{};  // the next span that is sampled out
  using OptionalFacts = std::variant<facts::ProcessorChanged>;

  Ruling On(core::NodeId /*node*/, const facts::ProcessorChanged& f) {
    is_head_sampled = f.change == facts::ProcessorChanged::Change::kHeadSampled;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CollectorStarted& f) {
    if (f.decides) deciders.Insert(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TraceDecided& f, const LogViews& logs) {
    const std::uint32_t trace = logs.ledger().index().trace();
    if (decided.Mark(trace)) {
      if (f.keep) kept.Mark(trace);
      decided_by.Set(trace, core::Number(f.name.decider));
    }
    if (kept.Has(trace) == f.keep) return Ruling::Fine();
    const core::NodeId first{static_cast<std::uint32_t>(decided_by[trace])};
    return Ruling::Broken(core::Texts(first, " decided to ", Verb(!f.keep), " ", TraceText(f.trace), ", and then ",
                                      f.name.decider, " to ", Verb(f.keep), " it"));
  }
  Ruling On(core::NodeId node, const facts::SpanDiscarded& f, const LogViews& logs) {
    if (f.reason != facts::DiscardReason::kSampledOut || std::exchange(is_head_sampled, false)) return Ruling::Noted();
    return Follows(node, logs.ledger().index(), false);
  }
  Ruling On(core::NodeId node, const facts::SpanForwarded& f, const LogViews& logs) {
    if (!deciders.Contains(node) || deciders.Contains(f.to)) return Ruling::Noted();
    return Follows(node, logs.ledger().index(), true);
  }

 private:
  static std::string_view Verb(bool keep) { return keep ? "keep" : "drop"; }

  Ruling Follows(core::NodeId node, const SpanIndex& index, bool keep) const {
    const std::uint32_t trace = index.TraceOf(index.span());
    // A crash may leave a span in a persistent queue and lose the announcement of its decision.
    if (!decided.Has(trace) && keep) return Ruling::Noted();
    if (decided.Has(trace) && kept.Has(trace) == keep) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " ", Verb(keep), "s a span of ", TraceText(index.IdOf(trace)),
                                      " without a decision to do so"));
  }
};

void Tell(Story& story, bool second) {
  story(3, facts::TraceDecided{{0, 1}, true, {core::NodeId{3}, 1}});
  story(4, facts::TraceDecided{{0, 1}, second, {core::NodeId{4}, 1}});
}
void Accepted(Story& story) { Tell(story, true); }
void Rejected(Story& story) { Tell(story, false); }
REGISTER_INVARIANT("atomic-decision", AtomicDecision, "a trace is kept or dropped as a whole, including its late spans",
                   "OpenTelemetry Collector contrib, tail sampling (late-arriving spans), issue 14760",
                   facts::TraceDecided, facts::CollectorStarted, facts::SpanDiscarded, facts::SpanForwarded);

}  // namespace
}  // namespace invariants::atomic_decision
