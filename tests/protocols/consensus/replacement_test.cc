// A node with a new disk must not support a candidate that its old disk would have refused.
#include <cstdint>
#include <variant>

#include "gtest/gtest.h"
#include "protocols/consensus/multi_paxos.h"
#include "protocols/consensus/raft.h"

namespace replacement_test {
namespace {

// n0 of five nodes. Its lost log ended no later than entry 7, of epoch 2.
template <class N>
struct Replaced final : core::Clocks {
  N node;
  typename N::Config config;
  core::Effects effects;
  core::NodeContext context{{}, this};
  core::Env<N> env{context, config, effects};
  core::LocalTime now{};

  Replaced() {
    node.OnReplaced({.fence = {20}, .index = {7}, .epoch = {2}});
    node.Start(env);
    now += config.election_timeout.max;
  }
  [[nodiscard]] core::LocalTime Local() const override { return now; }
  [[nodiscard]] core::WallTime Wall() const override { return {}; }
  [[nodiscard]] core::WallInterval WallBounds() const override { return {}; }
};

bool Grants(std::uint64_t term, std::uint64_t last_index, std::uint64_t last_term) {
  Replaced<raft::Node> n0;
  n0.node.On(core::NodeId{1}, raft::RequestVote{{term}, {last_index}, {last_term}}, n0.env);
  return n0.effects.sent.back().message.As<raft::Vote>().granted;
}

TEST(Replacement, RaftVotesOnlyBeyondTheFenceAndForTheLostEntries) {
  EXPECT_TRUE(Grants(20, 7, 2));
  EXPECT_FALSE(Grants(19, 7, 2));
  EXPECT_FALSE(Grants(20, 6, 2));
  EXPECT_FALSE(Grants(20, 9, 1));
}

TEST(Replacement, RaftDoesNotCampaignWithoutTheLostEntries) {
  Replaced<raft::Node> n0;
  n0.node.On(raft::Node::Timer::kElection, n0.env);
  EXPECT_TRUE(n0.effects.sent.empty());
}

bool Promises(std::uint64_t round, std::uint64_t first) {
  Replaced<multi_paxos::Node> n0;
  n0.node.On(core::NodeId{1}, multi_paxos::Prepare{{round, core::NodeId{1}}, {first}, {}}, n0.env);
  return !n0.effects.sent.empty() && n0.effects.sent.back().message.If<multi_paxos::Node::Promise>() != nullptr;
}

TEST(Replacement, PaxosPromisesOnlyBeyondTheFenceAndTheLostSlots) {
  EXPECT_TRUE(Promises(6, 8));
  EXPECT_FALSE(Promises(3, 8));
  EXPECT_FALSE(Promises(6, 7));
}

}  // namespace
}  // namespace replacement_test
