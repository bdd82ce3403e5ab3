// No early release: a barrier opens only when enough distinct nodes wait in one generation, each with a live session. A
// party passes only the generation that released it.
#include "invariants/coordination/barrier_view.h"
#include "invariants/coordination/coordination_view.h"
#include "invariants/node_set.h"

namespace invariants::no_early_release {
namespace {

struct NoEarlyRelease {
  BarrierView view;
  core::FingerprintMap<std::uint32_t> wanted;  // the number of parties that each arrived session expects

  Ruling On(core::NodeId, const facts::PartyArrived& f) {
    wanted[core::FingerprintOf(f.session)] = f.parties;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::PartyCounted& f) {
    view.Count(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::SessionEnded& f) {
    view.End(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::BarrierReleased& f) {
    if (!view.revisions.IsNew(f.revision)) return Ruling::Noted();
    const core::List<facts::SessionId> parties = view.Release(f);
    NodeSet nodes;
    std::uint32_t arrived = 0, needed = 1;
    for (const facts::SessionId& party : parties) {
      const std::uint32_t* wants = wanted.Find(core::FingerprintOf(party));
      if (wants == nullptr) continue;
      arrived += nodes.Insert(party.node);
      needed = std::max(needed, *wants);
    }
    if (arrived >= needed) return Ruling::Fine();
    return Ruling::Broken(
        core::Texts("generation ", f.generation, " is released with ", arrived, " of ", needed, " parties: ", parties));
  }
  Ruling On(core::NodeId node, const facts::PartyPassed& f) {
    const std::uint64_t* generation = view.GenerationOf(f.session);
    if (generation != nullptr && *generation == f.generation) return Ruling::Fine();
    return Ruling::Broken(
        core::Texts(node, " passes generation ", f.generation, ", which has not released ", f.session));
  }
};

void Tell(Story& story, std::uint32_t parties) {
  for (const std::uint32_t node : {3, 4}) {
    story(node, facts::PartyArrived{StoryId(node), parties});
    story(0, facts::PartyCounted{node, 1, StoryId(node)});
  }
  story(0, facts::BarrierReleased{5, 1});
  story(3, facts::PartyPassed{StoryId(3), 1});
}
void Accepted(Story& story) { Tell(story, 2); }
void Rejected(Story& story) { Tell(story, 3); }
REGISTER_INVARIANT(
    "no-early-release", NoEarlyRelease,
    "a party passes a barrier only after its generation has counted all parties, each with a live session",
    "Hunt et al., ZooKeeper, §2.4 (double barrier); CURATOR-318", facts::PartyArrived, facts::PartyCounted,
    facts::SessionEnded, facts::BarrierReleased, facts::PartyPassed);

}  // namespace
}  // namespace invariants::no_early_release
