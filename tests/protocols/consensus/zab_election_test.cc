// ZAB's fast leader election: the order of votes, when a quorum agrees, and when a node joins an established leader.
#include <gtest/gtest.h>

#include <cstdint>

#include "protocols/consensus/zab/election.h"

namespace zab::zab_election_test {
namespace {

constexpr NodeId kN0{0}, kN1{1}, kN2{2}, kN3{3}, kN4{4};

Vote For(NodeId leader) { return {leader, {Epoch{1}, 7}, Epoch{1}}; }
Outcome Leads(NodeId voter) { return {voter, State::kLeading, voter}; }
Outcome Follows(NodeId voter, NodeId leader) { return {voter, State::kFollowing, leader}; }

void ExpectOrdered(const Vote& worse, const Vote& better) {
  EXPECT_TRUE(worse < better);
  EXPECT_FALSE(better < worse);
}

TEST(ZabVote, HigherCurrentEpochBeatsHigherZxidAndId) {
  ExpectOrdered({kN4, {Epoch{2}, 9}, Epoch{2}}, {kN0, {Epoch{1}, 1}, Epoch{3}});
}

TEST(ZabVote, HigherZxidBeatsHigherId) {
  ExpectOrdered({kN4, {Epoch{2}, 1}, Epoch{2}}, {kN0, {Epoch{2}, 2}, Epoch{2}});
}

TEST(ZabVote, ZxidsCompareByEpochBeforeCounter) {
  ExpectOrdered({kN4, {Epoch{1}, 9}, Epoch{2}}, {kN0, {Epoch{2}, 1}, Epoch{2}});
}

TEST(ZabVote, HigherIdBreaksATie) { ExpectOrdered(For(kN0), For(kN1)); }

TEST(ZabVote, EqualVoteIsNotBetter) { EXPECT_FALSE(For(kN1) < For(kN1)); }

TEST(ZabElection, QuorumIsMoreThanHalfOfTheVoters) {
  const auto first = [](std::uint32_t count) { return [count](NodeId node) { return core::Number(node) < count; }; };
  EXPECT_FALSE(IsQuorum(1, first(0)));
  EXPECT_TRUE(IsQuorum(1, first(1)));
  EXPECT_FALSE(IsQuorum(4, first(2)));
  EXPECT_TRUE(IsQuorum(4, first(3)));
  EXPECT_FALSE(IsQuorum(5, first(2)));
  EXPECT_TRUE(IsQuorum(5, first(3)));
}

TEST(ZabElection, QuorumAgreesOnlyWithTheVoteThatItCast) {
  Looking looking;
  looking.Record(ReceivedVote{kN0, For(kN2)});
  looking.Record(ReceivedVote{kN1, For(kN1)});
  EXPECT_FALSE(looking.QuorumAgrees(For(kN2), 3));
  looking.Record(ReceivedVote{kN2, For(kN2)});
  EXPECT_TRUE(looking.QuorumAgrees(For(kN2), 3));
  EXPECT_FALSE(looking.QuorumAgrees(For(kN1), 3));
}

TEST(ZabElection, VotesForOneLeaderWithDifferentHistoriesDisagree) {
  Looking looking;
  looking.Record(ReceivedVote{kN0, For(kN2)});
  looking.Record(ReceivedVote{kN1, {kN2, {Epoch{1}, 8}, Epoch{1}}});
  EXPECT_FALSE(looking.QuorumAgrees(For(kN2), 3));
}

TEST(ZabElection, DuplicatedVoteCountsOnce) {
  Looking looking;
  looking.Record(ReceivedVote{kN0, For(kN2)});
  looking.Record(ReceivedVote{kN0, For(kN2)});
  EXPECT_EQ(looking.tally.size(), 1u);
  EXPECT_FALSE(looking.QuorumAgrees(For(kN2), 3));
}

TEST(ZabElection, ChangedVoteReplacesThePreviousOne) {
  Looking looking;
  looking.Record(ReceivedVote{kN0, For(kN1)});
  looking.Record(ReceivedVote{kN1, For(kN1)});
  looking.Record(ReceivedVote{kN2, For(kN2)});
  ASSERT_TRUE(looking.QuorumAgrees(For(kN1), 3));
  looking.Record(ReceivedVote{kN0, For(kN2)});
  EXPECT_FALSE(looking.QuorumAgrees(For(kN1), 3));
  EXPECT_TRUE(looking.QuorumAgrees(For(kN2), 3));
}

TEST(ZabElection, ObserversDoNotCount) {
  Looking looking;
  for (const NodeId node : {kN2, kN3, kN4}) looking.Record(ReceivedVote{node, For(kN2)});
  EXPECT_FALSE(looking.QuorumAgrees(For(kN2), 3));
}

TEST(ZabElection, NewRoundDropsVotesAndKeepsOutcomes) {
  Looking looking;
  looking.Record(ReceivedVote{kN0, For(kN1)});
  looking.Record(ReceivedVote{kN1, For(kN1)});
  looking.Record(Leads(kN2));
  looking.BeginRound();
  EXPECT_FALSE(looking.QuorumAgrees(For(kN1), 3));
  looking.Record(Follows(kN1, kN2));
  EXPECT_TRUE(looking.IsEstablished(kN2, kN0, 3));
}

TEST(ZabElection, EstablishedLeaderNeedsAQuorumThatFollowsIt) {
  Looking looking;
  looking.Record(Leads(kN4));
  looking.Record(Follows(kN3, kN4));
  looking.Record(Follows(kN2, kN1));
  EXPECT_FALSE(looking.IsEstablished(kN4, kN0, 5));
  looking.Record(Follows(kN1, kN4));
  EXPECT_TRUE(looking.IsEstablished(kN4, kN0, 5));
}

TEST(ZabElection, EstablishedLeaderMustSayThatItLeads) {
  Looking looking;
  for (const NodeId node : {kN1, kN2, kN3}) looking.Record(Follows(node, kN4));
  EXPECT_FALSE(looking.IsEstablished(kN4, kN0, 5)) << "the leader may have crashed";
  looking.Record(Leads(kN4));
  EXPECT_TRUE(looking.IsEstablished(kN4, kN0, 5));
  looking.Record(Follows(kN4, kN1));
  EXPECT_FALSE(looking.IsEstablished(kN4, kN0, 5)) << "the leader has resigned";
}

TEST(ZabElection, LookingNodeNeverJoinsItself) {
  Looking looking;
  looking.Record(Leads(kN0));
  looking.Record(Follows(kN1, kN0));
  EXPECT_TRUE(looking.IsEstablished(kN0, kN2, 3));
  EXPECT_FALSE(looking.IsEstablished(kN0, kN0, 3));
}

}  // namespace
}  // namespace zab::zab_election_test
