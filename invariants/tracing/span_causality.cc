// Span causality: a span reaches a node only through a delivered message.
//
// A node stores a span only after receiving a message that carried it, and acknowledges the span only while storing it.
// An application considers a span safe only after a collector has acknowledged it.
// An answer to a query has only spans that a message has brought to some node of the backend.
//
// Deliveries are reported by the engine, not by the nodes. Clocks and arrival order are ignored, since children
// normally arrive before their parents.
#include <algorithm>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/text.h"

namespace invariants::span_causality {
namespace {

struct SpanCausality {
  using OptionalFacts = std::variant<facts::ReaderStarted, facts::SpanReturned>;

  ByNode<SpanSet> stored;
  SpanSet acknowledged;
  bool behind_tiers{};      // if so, the first tier acknowledges, and hop-conservation checks that
  std::uint32_t members{};  // of the backend, if it is queried
  SpanSet arrived;          // at the backend, as far as answers have raised the question

  Ruling On(core::NodeId, const facts::BehindTiers&) {
    behind_tiers = true;
    return Ruling::Noted();
  }
  static Ruling On(core::NodeId, const facts::SpanCarried&) { return Ruling::Noted(); }  // the index records it
  Ruling On(core::NodeId node, const facts::SpanStored&, const LogViews& logs) {
    if (!logs.ledger().index().WasCarriedTo(node)) {
      return Ruling::Broken(node, " stored a span that no delivered message had brought it");
    }
    stored[node].Mark(logs.ledger().span());
    return Ruling::Fine();
  }
  std::optional<std::uint32_t> TakeWhole(core::NodeId node, const StoredRun& run, const LogViews& logs) {
    const core::List<SpanSet>& carried = logs.ledger().index().carried();
    if (core::Number(node) >= carried.size() || !carried[core::Number(node)].HasAll(run.words)) return std::nullopt;
    stored[node].MarkAll(run.words);
    return run.size();
  }
  Ruling On(core::NodeId node, const facts::SpanAcknowledged&, const LogViews& logs) {
    if (!stored[node].Has(logs.ledger().span())) {
      return Ruling::Broken(core::Text(node) + " acknowledged a span that is not in its store");
    }
    acknowledged.Mark(logs.ledger().span());
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::SpanConfirmed&, const LogViews& logs) {
    if (behind_tiers) return Ruling::Noted();
    if (acknowledged.Has(logs.ledger().span())) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " considers a span confirmed that no collector acknowledged");
  }
  Ruling On(core::NodeId /*reader*/, const facts::ReaderStarted& f) {
    members = f.members;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId reader, const facts::SpanReturned& f, const LogViews& logs) {
    const SpanIndex& index = logs.ledger().index();
    const std::uint32_t span = index.Find(f.content);
    // span-integrity judges an invented span.
    if (span == Numbering::kNone || index.TraceOf(span) == Numbering::kNone) return Ruling::Noted();
    const std::size_t receivers = std::min<std::size_t>(members, index.carried().size());
    for (std::size_t node = 0; node < receivers && !arrived.Has(span); ++node) {
      if (index.carried()[node].Has(span)) arrived.Mark(span);
    }
    if (arrived.Has(span)) return Ruling::Fine();
    return Ruling::Broken(reader, " got an answer with a span that no delivered message had brought to the backend")
        .With({.span = f.content});
  }
  Ruling On(core::NodeId node, const facts::StoreEmptied&) { return Forget(node); }
  Ruling On(core::NodeId node, const facts::Crashed&) { return Forget(node); }

 private:
  Ruling Forget(core::NodeId node) {
    stored[node] = {};
    return Ruling::Noted();
  }
};

void Accepted(Story& story) {
  story(0, facts::SpanCarried{{1, 1}});
  story(0, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanAcknowledged{{1, 1}});
  story(6, facts::SpanConfirmed{{1, 1}});
}
void Rejected(Story& story) {
  story(0, facts::SpanCarried{{1, 1}});
  story(0, facts::SpanAcknowledged{{1, 1}});
}
REGISTER_INVARIANT(
    "span-causality", SpanCausality,
    "a span is stored only after a delivered message brought it, and acknowledged only after it is stored",
    "Lamport, Time, Clocks, and the Ordering of Events (happened-before)", facts::SpanCarried, facts::SpanStored,
    facts::StoreEmptied, facts::SpanAcknowledged, facts::SpanConfirmed, facts::Crashed, facts::BehindTiers);

}  // namespace
}  // namespace invariants::span_causality
