// Stored once: a tier's store keeps each span once, and treats a span as a duplicate only if it holds an equal one.
//
// trace-completeness and span-causality demand the same of the backend.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::stored_once {
namespace {

struct StoredOnce {
  ByNode<core::FingerprintMap<core::None>> stores;
  static constexpr std::string_view kNoOccasion = "no span reached the store of a tier";

  Ruling On(core::NodeId node, const facts::SpanFiled& f) {
    const bool fresh = stores[node].TryEmplace(f.content).second;
    if (fresh != f.repeat) return Ruling::Fine();
    if (!fresh)
      return Ruling::Broken(core::Texts(node, " stored the span ", f.content, " twice")).With({.span = f.content});
    return Ruling::Broken(core::Texts(node, " dropped the span ", f.content, " as a repeat, but stores no equal span"))
        .With({.span = f.content});
  }
  Ruling On(core::NodeId node, const facts::ReportMerged& f) {
    stores[node].TryEmplace(f.content);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    stores[node] = {};
    return Ruling::Noted();
  }
};

void Tell(Story& story, core::Fingerprint second) {
  story(3, facts::SpanFiled{{1, 1}, 2, false});
  story(3, facts::SpanFiled{second, 2, true});
}
void Accepted(Story& story) { Tell(story, {1, 1}); }
void Rejected(Story& story) { Tell(story, {2, 2}); }
REGISTER_INVARIANT("stored-once", StoredOnce,
                   "a tier's store holds each span once, and never treats a different span as a duplicate",
                   "OTLP specification, duplicate data", facts::SpanFiled, facts::ReportMerged, facts::Crashed);

}  // namespace
}  // namespace invariants::stored_once
