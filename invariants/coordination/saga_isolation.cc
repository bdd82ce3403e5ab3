// Saga isolation: no saga takes a step at a service between another saga's step there and its compensation.
//
// Sagas do not promise isolation, so correct implementations violate this invariant. It applies only to scenarios that
// request it, to demonstrate the anomaly.
#include "invariants/by_node.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::saga_isolation {
namespace {

struct SagaIsolation {
  ByNode<facts::SagaId> last;  // the saga whose step last took effect at each service

  Ruling On(core::NodeId, const facts::IsolationExpected&) { return Ruling::Noted(); }
  Ruling On(core::NodeId node, const facts::StepApplied& f) {
    if (!f.recovered) last[node] = f.saga;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::StepCompensated& f) {
    if (!f.undone || f.recovered) return Ruling::Noted();
    if (last[node] == f.saga) return Ruling::Fine();
    return Ruling::Broken(core::Texts("the saga ", last[node], " has booked at ", node, " on top of step ", f.step,
                                      " of ", f.saga, ", which is undone now"));
  }
};

void Tell(Story& story, std::uint32_t other_service) {
  story(1, facts::StepApplied{StoryId(0, 1), 0});
  story(other_service, facts::StepApplied{StoryId(0, 2), 0});
  story(1, facts::StepCompensated{StoryId(0, 1), 0, true});
}
void Accepted(Story& story) { Tell(story, 2); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("saga-isolation", SagaIsolation,
                   "no saga builds on a step that is compensated later (sagas do not promise this)",
                   "Garcia-Molina & Salem, Sagas, §1 (partial results are visible)", facts::IsolationExpected,
                   facts::StepApplied, facts::StepCompensated);

}  // namespace
}  // namespace invariants::saga_isolation
