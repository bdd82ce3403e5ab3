// Skew tolerance: an assembler does not declare a trace malformed if its spans are causally ordered in true time.
//
// Generated services produce such traces, as context-causality checks. Their timestamps come from skewed clocks, so an
// assembler must allow for the skew. Recorded traces are not checked.
#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::skew_tolerance {
namespace {

struct SkewTolerance {
  core::FingerprintMap<core::None> generated;  // traces

  Ruling On(core::NodeId, const facts::ChildStarted& f) {
    if (f.parent == 0) generated.TryEmplace(core::FingerprintOf(f.trace));
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::TraceFinalized& f) const {
    if (generated.Find(core::FingerprintOf(f.trace)) == nullptr) return Ruling::Noted();
    if (f.verdict != facts::TraceVerdict::kMalformed) return Ruling::Fine();
    return Ruling::Broken(core::Texts(f.name.decider, " called ", TraceText(f.trace),
                                      " malformed, but in true time each span started after its parent"));
  }
};

void Tell(Story& story, facts::TraceVerdict verdict) {
  story(4, facts::ChildStarted{{0, 1}, 1, 0});
  story(3, facts::TraceFinalized{{0, 1}, verdict, 1, {core::NodeId{3}, 1}});
}
void Accepted(Story& story) { Tell(story, facts::TraceVerdict::kComplete); }
void Rejected(Story& story) { Tell(story, facts::TraceVerdict::kMalformed); }
REGISTER_INVARIANT("skew-tolerance", SkewTolerance,
                   "a trace that is causally ordered in true time is not declared malformed",
                   "Lamport, Time, Clocks, and the Ordering of Events (physical clocks)", facts::TraceFinalized,
                   facts::ChildStarted);

}  // namespace
}  // namespace invariants::skew_tolerance
