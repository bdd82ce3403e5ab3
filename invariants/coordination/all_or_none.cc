// All or none: no party abandons a barrier whose generation has released it. A crash does not count as abandoning.
#include "invariants/coordination/barrier_view.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::all_or_none {
namespace {

struct AllOrNone {
  BarrierView view;

  Ruling On(core::NodeId, const facts::PartyCounted& f) {
    view.Count(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::SessionEnded& f) {
    view.End(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::BarrierReleased& f) {
    if (view.revisions.IsNew(f.revision)) view.Release(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::PartyPassed&) { return Ruling::Fine(); }
  Ruling On(core::NodeId node, const facts::PartyGaveUp& f) {
    const std::uint64_t* generation = view.GenerationOf(f.session);
    if (generation == nullptr) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " gives up, though generation ", *generation, " has released ", f.session));
  }
};

void Accepted(Story& story) {
  story(0, facts::PartyCounted{1, 1, StoryId(3)});
  story(0, facts::SessionEnded{2, StoryId(3), {}});
  story(3, facts::PartyGaveUp{StoryId(3)});
}
void Rejected(Story& story) {
  story(0, facts::PartyCounted{1, 1, StoryId(3)});
  story(0, facts::BarrierReleased{2, 1});
  story(3, facts::PartyGaveUp{StoryId(3)});
}
REGISTER_INVARIANT("all-or-none", AllOrNone, "no party abandons a barrier after its generation has released it",
                   "Java, CyclicBarrier (all-or-none breakage)", facts::PartyCounted, facts::SessionEnded,
                   facts::BarrierReleased, facts::PartyPassed, facts::PartyGaveUp);

}  // namespace
}  // namespace invariants::all_or_none
