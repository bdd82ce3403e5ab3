// Span integrity: every stored span was emitted by an application, and is unchanged.
#include "invariants/invariant.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/text.h"

namespace invariants::span_integrity {
namespace {

struct SpanIntegrity {
  // Keyed by content, which covers every field. The ids are also stored separately, so that they can be compared
  // directly.
  core::FingerprintMap<facts::SpanEmitted> emitted;

  Ruling On(core::NodeId, const facts::SpanEmitted& f) {
    emitted.TryEmplace(f.content, f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanStored& f) {
    const facts::SpanEmitted* span = emitted.Find(f.content);
    if (span == nullptr) return Ruling::Broken(core::Text(node) + " stored a span that nobody emitted");
    if (span->trace == f.trace && span->span == f.span && span->parent == f.parent) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " stored a span whose ids differ from those it was emitted with");
  }
};

void Accepted(Story& story) {
  story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
}
void Rejected(Story& story) {
  story(6, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(0, facts::SpanStored{{1, 1}, {0, 1}, 1, 5});
}
REGISTER_INVARIANT("span-integrity", SpanIntegrity, "every stored span was emitted, and is unchanged",
                   "OTLP specification: receivers forward data unchanged", facts::SpanEmitted, facts::SpanStored);

}  // namespace
}  // namespace invariants::span_integrity
