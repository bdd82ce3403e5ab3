// Match soundness: a follower's durable log agrees with its leader's up to the leader's match index for that follower.
//
// No node could check this, but the simulator sees both disks. It catches wrong acknowledgements long before they
// affect a client. A follower that has entered a later epoch is exempt.
//
// A leader may send its new entries while it still saves them (Ongaro's thesis, §10.2.1). So a follower may be ahead of
// the leader's disk, but only by entries of the leader's epoch.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/text.h"

namespace invariants::match_soundness {
namespace {

struct MatchSoundness {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasionAlone = "there is one node only";

  ByNode<core::Epoch> epochs;

  Ruling On(core::NodeId node, const facts::EpochEntered& f) {
    epochs[node] = f.epoch;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId leader, const facts::MatchAdvanced& f, const LogViews& logs) {
    if (epochs[f.follower] > f.epoch) return Ruling::Noted();
    const LogView& ours = logs[leader];
    const LogView& theirs = logs[f.follower];
    if (f.match.value <= ours.size() && theirs.Holds(f.match, ours.ChainAt(f.match))) return Ruling::Fine();
    if (theirs.size() < f.match.value) {
      return Ruling::Broken(leader, ", leader of ", f.epoch, ", counts on ", f.follower, " up to ", f.match,
                            "; the follower's durable log ends at ", core::Index{theirs.size()});
    }
    if (const core::Index saved{ours.size()}; saved < f.match) {
      if (theirs.Holds(saved, ours.ChainAt(saved)) && theirs.links[saved.value].epoch == f.epoch) return Ruling::Fine();
      return Ruling::Broken(leader, ", leader of ", f.epoch, ", counts on ", f.follower, " up to ", f.match,
                            "; its own durable log ends at ", core::Index{ours.size()});
    }
    return Ruling::Broken(leader, ", leader of ", f.epoch, ", counts on ", f.follower, " up to ", f.match,
                          "; their durable logs differ");
  }
};

void Accepted(Story& story) {
  for (std::uint32_t node : {1u, 2u}) story(node, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(1, facts::MatchAdvanced{core::NodeId{2}, {1}, {1}, {2}});
}
void Rejected(Story& story) {
  story(1, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(1, facts::MatchAdvanced{core::NodeId{2}, {1}, {1}, {2}});
}
REGISTER_INVARIANT("match-soundness", MatchSoundness,
                   "a follower's durable log agrees with its leader's up to the match index",
                   "Raft, Figure 2, matchIndex", facts::EpochEntered, facts::MatchAdvanced);

}  // namespace
}  // namespace invariants::match_soundness
