// One decider: a trace is finalised once. Every collector adopts that same decision, also after a restart.
//
// Two decisions are a violation even if they agree, since the decider's side effects would happen twice.
#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::one_decider {
namespace {

struct OneDecider {
  static constexpr Traits kTraits = kOfAgreedDecisions;
  core::FingerprintMap<facts::DecisionName> decisions;  // by trace

  Ruling On(core::NodeId, const facts::TraceFinalized& f) {
    const facts::DecisionName& first = *decisions.TryEmplace(core::FingerprintOf(f.trace), f.name).first;
    if (first == f.name) return Ruling::Fine();
    return Ruling::Broken(
        core::Texts(first.decider, " finalised ", TraceText(f.trace), ", and ", f.name.decider, " did so again"));
  }
};

void Tell(Story& story, std::uint32_t decider) {
  story(3, facts::TraceFinalized{{0, 1}, facts::TraceVerdict::kComplete, 1, {core::NodeId{3}, 1}});
  story(4, facts::TraceFinalized{{0, 1}, facts::TraceVerdict::kComplete, 1, {core::NodeId{decider}, 1}});
}
void Accepted(Story& story) { Tell(story, 3); }
void Rejected(Story& story) { Tell(story, 4); }
REGISTER_INVARIANT("one-decider", OneDecider, "a trace is finalised by one decision of one collector",
                   "Chandra & Toueg, Unreliable Failure Detectors, §5 (uniform agreement and integrity)",
                   facts::TraceFinalized);

}  // namespace
}  // namespace invariants::one_decider
