// Next above match: a leader's next index for a follower is above its match index.
//
// A leader that breaks this only sends an entry twice, and mature libraries do so after a late rejection. But one that
// does it again and again sends nothing new. So this invariant applies only if a program's scenario asks for it.
#include "invariants/invariant.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/text.h"

namespace invariants::next_above_match {
namespace {

struct NextAboveMatch {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasionAlone = "there is one node only";

  static Ruling On(core::NodeId /*nobody*/, const facts::NoResendsPromised& /*f*/) { return Ruling::Noted(); }
  static Ruling On(core::NodeId leader, const facts::MatchAdvanced& f) {
    if (f.next > f.match) return Ruling::Fine();
    return Ruling::Broken(leader, " sends ", f.follower, " ", f.next, " next, though the match index is ", f.match);
  }
};

void Accepted(Story& story) { story(1, facts::MatchAdvanced{core::NodeId{2}, {2}, {1}, {3}}); }
void Rejected(Story& story) { story(1, facts::MatchAdvanced{core::NodeId{2}, {2}, {1}, {2}}); }
REGISTER_INVARIANT("next-above-match", NextAboveMatch,
                   "a program's leader sends no entry again that the follower has acknowledged",
                   "Raft, Figure 2, nextIndex and matchIndex", facts::MatchAdvanced, facts::NoResendsPromised);

}  // namespace
}  // namespace invariants::next_above_match
