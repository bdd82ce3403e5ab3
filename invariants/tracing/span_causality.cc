// Span causality: a span reaches a node only through a delivered message.
//
// A node stores a span only after receiving a message that carried it, and acknowledges the span only while storing it.
// An application considers a span safe only after a collector has acknowledged it.
//
// Deliveries are reported by the engine, not by the nodes. Clocks and arrival order are ignored, since children
// normally arrive before their parents.
#include "invariants/invariant.h"
#include "invariants/node_set.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/text.h"

namespace invariants::span_causality {
namespace {

struct History {
  NodeSet carried_to;
  NodeSet stored_at;
  bool acknowledged{};
};

struct SpanCausality {
  core::FingerprintMap<History> spans;
  bool behind_tiers{};  // if so, the first tier acknowledges, and hop-conservation checks that

  Ruling On(core::NodeId, const facts::BehindTiers&) {
    behind_tiers = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanCarried& f) {
    spans[f.content].carried_to.Insert(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanStored& f) {
    History& history = spans[f.content];
    if (!history.carried_to.Contains(node)) {
      return Ruling::Broken(core::Text(node) + " stored a span that no delivered message had brought it");
    }
    history.stored_at.Insert(node);
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::SpanAcknowledged& f) {
    History& history = spans[f.content];
    if (!history.stored_at.Contains(node)) {
      return Ruling::Broken(core::Text(node) + " acknowledged a span before it was committed and stored");
    }
    history.acknowledged = true;
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::SpanConfirmed& f) {
    if (behind_tiers) return Ruling::Noted();
    if (spans[f.content].acknowledged) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " considers a span confirmed that no collector acknowledged");
  }
  Ruling On(core::NodeId node, const facts::StoreEmptied&) { return Forget(node); }
  Ruling On(core::NodeId node, const facts::Crashed&) { return Forget(node); }

 private:
  Ruling Forget(core::NodeId node) {
    for (auto& [content, history] : spans) history.stored_at.Remove(node);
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
