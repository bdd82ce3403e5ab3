// Promises kept: an acceptor's promised ballot never decreases, even across restarts. It accepts values only in its
// last promised ballot. (Accepting in a higher ballot first promises that ballot.)
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/text.h"

namespace invariants::promises_kept {
namespace {

struct PromisesKept {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no ballot was held";

  ByNode<core::Epoch> promised;

  Ruling On(core::NodeId node, const facts::BallotPromised& f) {
    core::Epoch& highest = promised[node];
    if (f.ballot < highest) {
      return Ruling::Broken(node, " promised ", f.ballot, " after ", highest);
    }
    highest = f.ballot;
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::ValueAccepted& f) {
    const core::Epoch last = promised[node];
    if (f.ballot == last) return Ruling::Fine();
    return Ruling::Broken(node, " accepted in slot ", f.slot, " and ballot ", f.ballot, "; its last promise is ", last);
  }
};

void Accepted(Story& story) {
  story(1, facts::BallotPromised{{3}});
  story(1, facts::ValueAccepted{{3}, {1}, {7, 7}});
  story(1, facts::BallotPromised{{4}});
}
void Rejected(Story& story) {
  story(1, facts::BallotPromised{{4}});
  story(1, facts::Crashed{});
  story(1, facts::ValueAccepted{{3}, {1}, {7, 7}});
}
REGISTER_INVARIANT("promises-kept", PromisesKept,
                   "an acceptor's promise never decreases, even across restarts, and it accepts only in that ballot",
                   "Lamport, Paxos Made Simple, P1a; Voting.tla (maxBal)", facts::BallotPromised, facts::ValueAccepted);

}  // namespace
}  // namespace invariants::promises_kept
