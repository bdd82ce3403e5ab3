// Each clause of stable-leader. Every test varies a story of three elections in a row, which the invariant rejects.
#include <cstdint>
#include <memory>

#include "gtest/gtest.h"
#include "invariants/invariant.h"

namespace invariants::stable_leader_test {
namespace {

// n0, n1 and n2 are the core.
struct Cluster {
  std::unique_ptr<Monitor> monitor = Find("stable-leader")->make();
  Story story{*monitor};

  void Heal() {
    for (const std::uint32_t node : {0U, 1U, 2U}) story(node, facts::InCore{});
  }
  void HealTimely() {
    Heal();
    story(0, facts::Timely{});
  }
  // One election in each of these epochs. The first `followers` nodes follow the winner.
  void Elect(std::uint64_t first, std::uint64_t last, std::uint32_t leader = 0, std::uint32_t followers = 3) {
    for (std::uint64_t epoch = first; epoch <= last; ++epoch) {
      story(leader, facts::EpochEntered{{epoch}});
      story(leader, facts::LeaderElected{{epoch}});
      for (std::uint32_t node = 0; node < followers; ++node)
        story(node, facts::LeaderFollowed{{epoch}, core::NodeId{leader}});
    }
  }
};

TEST(StableLeader, NamesBothLeadersAtTheSecondReplacement) {
  Cluster cluster;
  cluster.HealTimely();
  cluster.Elect(1, 2);
  EXPECT_EQ(cluster.monitor->violation, "");
  cluster.Elect(3, 3, 1);
  EXPECT_EQ(
      cluster.monitor->violation,
      "n1 was elected in t3 although all healed nodes followed n0 in t2; n0 has lost its leadership twice without a "
      "fault or a request");
}

TEST(StableLeader, AllowsEachNodeToStepDownOnce) {
  Cluster cluster;
  cluster.HealTimely();
  for (std::uint32_t epoch = 1; epoch <= 4; ++epoch) cluster.Elect(epoch, epoch, epoch % 3);
  EXPECT_EQ(cluster.monitor->violation, "");
  cluster.Elect(5, 5);
  EXPECT_NE(cluster.monitor->violation, "");
}

TEST(StableLeader, ChecksNothingUnlessTheNetworkIsTimely) {
  Cluster cluster;
  cluster.Heal();
  cluster.Elect(1, 3);
  cluster.story.AtEnd();
  EXPECT_EQ(cluster.monitor->judged, 0U);
}

template <class Fact>
void ExpectCountRestartsAt(const Fact& fact) {
  Cluster cluster;
  cluster.HealTimely();
  cluster.Elect(1, 2);
  cluster.story(1, fact);
  cluster.Elect(3, 4);
  EXPECT_EQ(cluster.monitor->violation, "");
  cluster.Elect(5, 5);
  EXPECT_NE(cluster.monitor->violation, "");
}
TEST(StableLeader, CountsFromTheLastRequest) { ExpectCountRestartsAt(facts::LateRequest{}); }
TEST(StableLeader, CountsFromTheLastSpan) { ExpectCountRestartsAt(facts::SpanCarried{}); }
TEST(StableLeader, CountsFromTheLastCrash) { ExpectCountRestartsAt(facts::Crashed{}); }

TEST(StableLeader, AllowsReplacingALeaderThatOneNodeNeverFollowed) {
  Cluster cluster;
  cluster.HealTimely();
  cluster.Elect(1, 3, 0, 2);
  EXPECT_EQ(cluster.monitor->violation, "");
}

TEST(StableLeader, AllowsCatchingUpWithTheEpochsOfTheStorm) {
  Cluster cluster;
  cluster.story(4, facts::EpochEntered{{5}});
  cluster.HealTimely();
  cluster.Elect(1, 6);
  EXPECT_EQ(cluster.monitor->violation, "");
  cluster.Elect(7, 7);
  EXPECT_NE(cluster.monitor->violation, "");
}

TEST(StableLeader, IgnoresElectionsOutsideTheCoreAndOfEarlierEpochs) {
  Cluster cluster;
  cluster.HealTimely();
  cluster.Elect(2, 3);
  cluster.Elect(4, 4, 4, 0);
  cluster.Elect(1, 1, 1, 0);
  EXPECT_EQ(cluster.monitor->violation, "");
}

}  // namespace
}  // namespace invariants::stable_leader_test
