// Phase 1 of Multi-Paxos: which promises count, in which slots they allow proposals, and which values they require.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>

#include "protocols/consensus/multi_paxos/phase_one.h"

namespace multi_paxos::phase_one_test {
namespace {

using Phase = PhaseOne<std::string>;  // the empty string is the no-op
using Memberships = core::List<Adopted>;

constexpr NodeId kN0{0}, kN1{1}, kN2{2}, kN3{3}, kN4{4}, kN5{5};

Phase::Votes VoteIn(Index slot, Ballot ballot, const std::string& value) { return {{slot, {ballot, value}}}; }

Phase PromisedBy(std::initializer_list<NodeId> acceptors) {
  Phase one;
  for (const NodeId acceptor : acceptors) one.AddPromise(acceptor, Index{}, {});
  return one;
}

Adopted VotersFrom(Index from, std::initializer_list<NodeId> voters) {
  std::uint64_t bits = 0;
  for (const NodeId voter : voters) bits |= std::uint64_t{1} << core::Number(voter);
  return {from, {.old_voters = bits, .new_voters = bits}};
}

Memberships ThreeVoters() { return {VotersFrom(Index{1}, {kN0, kN1, kN2})}; }
Memberships ReplacedAtSlotTen() {
  return {VotersFrom(Index{1}, {kN0, kN1, kN2}), VotersFrom(Index{10}, {kN3, kN4, kN5})};
}

TEST(MultiPaxosPhaseOne, RemembersWhichAcceptorsPromised) {
  Phase one;
  EXPECT_TRUE(one.AddPromise(kN1, Index{}, {}));
  EXPECT_TRUE(one.HasPromised(kN1));
  EXPECT_FALSE(one.HasPromised(kN0));
}

TEST(MultiPaxosPhaseOne, ARepeatedPromiseChangesNothing) {
  Phase one = PromisedBy({kN1});
  EXPECT_FALSE(one.AddPromise(kN1, Index{3}, VoteIn(Index{4}, {1, kN0}, "x")));
  EXPECT_EQ(one.promises.size(), 1u);
  EXPECT_EQ(one.target, Index{});
  EXPECT_TRUE(one.votes.empty());
}

TEST(MultiPaxosPhaseOne, TheHighestBallotWinsInEveryOrderOfArrival) {
  const std::array reports{VoteIn(Index{1}, {1, kN2}, "earlier round"), VoteIn(Index{1}, {2, kN0}, "lower node"),
                           VoteIn(Index{1}, {2, kN1}, "highest")};
  std::array order{kN0, kN1, kN2};
  do {
    Phase one;
    for (const NodeId acceptor : order) one.AddPromise(acceptor, Index{}, reports[core::Number(acceptor)]);
    EXPECT_EQ(one.ValueFor(Index{1}), "highest") << testing::PrintToString(order);
  } while (std::next_permutation(order.begin(), order.end()));
}

TEST(MultiPaxosPhaseOne, EachSlotHasItsOwnHighestBallot) {
  Phase one;
  one.AddPromise(kN0, Index{}, {{Index{1}, {{3, kN0}, "a"}}, {Index{2}, {{1, kN0}, "b"}}});
  one.AddPromise(kN1, Index{}, {{Index{1}, {{2, kN1}, "c"}}, {Index{2}, {{2, kN1}, "d"}}});
  EXPECT_EQ(one.ValueFor(Index{1}), "a");
  EXPECT_EQ(one.ValueFor(Index{2}), "d");
}

TEST(MultiPaxosPhaseOne, AHoleGetsANoOp) {
  Phase one;
  one.AddPromise(kN0, Index{}, VoteIn(Index{1}, {1, kN0}, "x"));
  one.AddPromise(kN1, Index{}, VoteIn(Index{3}, {1, kN0}, "y"));
  EXPECT_EQ(one.ValueFor(Index{1}), "x");
  EXPECT_EQ(one.ValueFor(Index{2}), "");
  EXPECT_EQ(one.ValueFor(Index{3}), "y");
}

TEST(MultiPaxosPhaseOne, TheLastVotedSlotIsTheHighestOfAnyPromise) {
  Phase one;
  EXPECT_EQ(one.LastVotedSlot(), Index{});
  one.AddPromise(kN0, Index{}, VoteIn(Index{7}, {1, kN0}, "x"));
  one.AddPromise(kN1, Index{}, VoteIn(Index{3}, {2, kN1}, "y"));
  EXPECT_EQ(one.LastVotedSlot(), Index{7});
}

TEST(MultiPaxosPhaseOne, DropsOnlyTheVotesOfAppliedSlots) {
  Phase one;
  one.AddPromise(kN0, Index{}, {{Index{1}, {{1, kN0}, "a"}}, {Index{2}, {{1, kN0}, "b"}}, {Index{3}, {{1, kN0}, "c"}}});
  one.DropVotesUpTo(Index{2});
  EXPECT_EQ(one.votes.size(), 1u);
  EXPECT_EQ(one.ValueFor(Index{3}), "c");
}

TEST(MultiPaxosPhaseOne, RemembersTheFirstAcceptorWithTheHighestChosenIndex) {
  Phase one;
  one.AddPromise(kN0, Index{3}, {});
  one.AddPromise(kN1, Index{5}, {});
  one.AddPromise(kN2, Index{5}, {});
  one.AddPromise(kN3, Index{4}, {});
  EXPECT_EQ(one.target, Index{5});
  EXPECT_EQ(one.ahead, kN1);
}

TEST(MultiPaxosPhaseOne, TheProposerMustFirstApplyEverySlotReportedAsChosen) {
  Phase one = PromisedBy({kN0});
  one.AddPromise(kN1, Index{5}, {});
  EXPECT_FALSE(one.IsCaughtUp(Index{4}));
  EXPECT_FALSE(one.IsComplete(ThreeVoters(), Index{4}));
  EXPECT_FALSE(one.CoversNextSlot(ThreeVoters(), Index{4}));

  EXPECT_TRUE(one.IsCaughtUp(Index{5}));
  EXPECT_TRUE(one.IsComplete(ThreeVoters(), Index{5}));
  EXPECT_TRUE(one.CoversNextSlot(ThreeVoters(), Index{5}));
  EXPECT_TRUE(one.IsCaughtUp(Index{6}));
}

TEST(MultiPaxosPhaseOne, OnlyVotersCountTowardsAMajority) {
  const Memberships with_learner{{Index{1}, core::Membership::Of(3, 4)}};  // n3 is a learner, and n4 is no member
  EXPECT_EQ(PromisedBy({kN0, kN3, kN4}).Limit(with_learner), Index{1});
  EXPECT_EQ(PromisedBy({kN0, kN2}).Limit(with_learner), std::nullopt);
}

TEST(MultiPaxosPhaseOne, TheLimitIsTheFirstSlotWithoutAMajority) {
  EXPECT_EQ(PromisedBy({kN0, kN3}).Limit(ReplacedAtSlotTen()), Index{1});
  EXPECT_EQ(PromisedBy({kN0, kN3, kN4}).Limit(ReplacedAtSlotTen()), Index{1});
  EXPECT_EQ(PromisedBy({kN0, kN1, kN3}).Limit(ReplacedAtSlotTen()), Index{10});
  EXPECT_EQ(PromisedBy({kN0, kN1, kN3, kN4}).Limit(ReplacedAtSlotTen()), std::nullopt);
}

TEST(MultiPaxosPhaseOne, ACandidateNeedsAMajorityOfEveryMembership) {
  Memberships three = ReplacedAtSlotTen();
  three.push_back(VotersFrom(Index{20}, {kN5}));
  EXPECT_FALSE(PromisedBy({kN3, kN5}).IsComplete(three, Index{})) << "lacks the oldest";
  EXPECT_FALSE(PromisedBy({kN0, kN1, kN5}).IsComplete(three, Index{})) << "lacks the middle one";
  EXPECT_FALSE(PromisedBy({kN0, kN1, kN3, kN4}).IsComplete(three, Index{})) << "lacks the newest";
  EXPECT_TRUE(PromisedBy({kN0, kN1, kN3, kN5}).IsComplete(three, Index{}));
}

TEST(MultiPaxosPhaseOne, OldMembersCoverOnlyTheSlotsBeforeAChange) {
  Phase one = PromisedBy({kN0, kN1});
  Memberships memberships = ReplacedAtSlotTen();
  EXPECT_TRUE(one.CoversNextSlot(memberships, Index{8}));

  memberships.erase(memberships.begin());  // slot 9 is applied
  EXPECT_FALSE(one.CoversNextSlot(memberships, Index{9}));

  one.AddPromise(kN3, Index{}, {});
  one.AddPromise(kN4, Index{}, {});
  EXPECT_TRUE(one.CoversNextSlot(memberships, Index{9}));
}

}  // namespace
}  // namespace multi_paxos::phase_one_test
