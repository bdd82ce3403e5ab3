// Elected by majority: a leader has the durable votes of a majority of its voters.
//
// Two leaders in one epoch need a miscounted vote and a rival at the same time. This check needs only the first. It
// reports at the end of the run, so that a run with two leaders is reported as `election-safety`.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::elected_by_majority {
namespace {

struct ElectedByMajority {
  static constexpr Traits kTraits = kInCausalOrder | kReportsAtEnd;
  struct Vote {
    core::NodeId voter{};
    // Empty: the voter restarted in this epoch. Its disk may have kept a vote that it had not announced yet.
    std::optional<core::NodeId> candidate;
  };
  struct Node {
    std::optional<core::Membership> membership;
    std::optional<core::Epoch> elected;  // last
    bool restarting{};
  };
  struct Unelected {
    core::NodeId node{};
    core::Epoch epoch;
    core::List<core::NodeId> voters;
    core::Membership membership;
    core::Duration at{};
  };

  core::Map<core::Epoch, core::List<Vote>> votes;
  ByNode<Node> nodes;
  std::optional<Unelected> unelected;  // the first

  Ruling On(core::NodeId node, const facts::MembershipAdopted& f) {
    nodes[node].membership = f.membership;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::VoteCast& f) {
    votes[f.epoch].push_back({node, f.candidate});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed& /*f*/) {
    nodes[node].restarting = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EpochEntered& f) {
    if (nodes[node].restarting) votes[f.epoch].push_back({node, std::nullopt});
    nodes[node].restarting = false;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderElected& f, core::TrueTime now) {
    const std::optional<core::Membership>& membership = nodes[node].membership;
    // A leader may announce its election again, after it has changed the membership.
    if (!membership || nodes[node].elected == f.epoch) return Ruling::Noted();
    nodes[node].elected = f.epoch;
    core::List<core::NodeId> voters{node};  // a sole voter may lead without a vote for itself
    for (const Vote& vote : votes[f.epoch]) {
      if (vote.candidate.value_or(node) == node && std::ranges::count(voters, vote.voter) == 0)
        voters.push_back(vote.voter);
    }
    const bool won = membership->HasMajority([&](core::NodeId voter) { return std::ranges::count(voters, voter) > 0; });
    if (!won && !unelected) unelected = Unelected{node, f.epoch, voters, *membership, now.time_since_epoch()};
    return Ruling::Fine();
  }

  [[nodiscard]] std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (!unelected) return rulings;
    rulings.push_back(Ruling::Broken(core::Texts(unelected->node, " was elected in ", unelected->epoch,
                                                 " with durable votes from at most ", unelected->voters,
                                                 ", which is no majority of ", unelected->membership))
                          .With({.nodes = {unelected->node}, .cause_at = unelected->at}));
    return rulings;
  }
};

void TellElection(Story& story, std::uint64_t epoch_of_second_vote) {
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
  story(0, facts::VoteCast{{2}, core::NodeId{0}});
  story(1, facts::VoteCast{{epoch_of_second_vote}, core::NodeId{0}});
  story(0, facts::LeaderElected{{2}});
  story.AtEnd();
}
void Accepted(Story& story) {
  TellElection(story, 2);
  // n2 lost power before it announced its vote, and n0 repeats its announcement under a larger membership.
  story(2, facts::Crashed{});
  story(2, facts::EpochEntered{{3}});
  story(0, facts::LeaderElected{{3}});
  story(0, facts::MembershipAdopted{{5}, core::Membership::Of(4, 4)});
  story(0, facts::LeaderElected{{3}});
  story.AtEnd();
}
void Rejected(Story& story) { TellElection(story, 1); }
REGISTER_INVARIANT("elected-by-majority", ElectedByMajority,
                   "a leader has durable votes from a majority of its voters, cast in its epoch",
                   "Raft, §5.2, §6 and Figure 2 (votedFor is persistent)", facts::MembershipAdopted, facts::VoteCast,
                   facts::Crashed, facts::EpochEntered, facts::LeaderElected);

}  // namespace
}  // namespace invariants::elected_by_majority
