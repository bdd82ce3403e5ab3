// Targets: the nodes that each target resolves to, given the facts that the nodes have announced.
#include "sim/faults/targets.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/quorum.h"

namespace sim::targets_test {
namespace {

constexpr std::uint32_t kMembers = 5;
constexpr std::uint32_t kNodes = 8;  // n5 to n7 are applications

using NodeList = std::vector<std::uint32_t>;

// Five members in three regions. The test sets their roles.
struct Cluster {
  explicit Cluster(std::uint32_t members = kMembers, bool regions = true) {
    if (regions) plan.regions = {{"north", 2}, {"south", 2}, {"islands", 1}};
    physics = Physics(plan, members, members + kNodes - kMembers, 1);
  }

  // Each call is a window of its own.
  NodeList Resolve(std::string_view target) {
    ActiveFault active;
    active.window.ordinal = windows++;
    FaultScope scope(physics, active, FaultScope::Act::kVictims, chooser);
    AddVictims(target, scope);
    NodeList nodes;
    for (const core::NodeId victim : scope.victims()) nodes.push_back(core::Number(victim));
    EXPECT_EQ(std::set<std::uint32_t>(nodes.begin(), nodes.end()).size(), nodes.size()) << "no node appears twice";
    return nodes;
  }

  NodeList Choose(const std::vector<std::string>& targets) {
    ActiveFault active;
    active.window.ordinal = windows++;
    FaultScope scope(physics, active, FaultScope::Act::kVictims, chooser);
    ChooseVictims(targets, plan, scope);
    NodeList nodes;
    for (const core::NodeId victim : scope.victims()) nodes.push_back(core::Number(victim));
    return nodes;
  }

  // Every node that the target selects in `draws` windows, one node per window.
  std::set<std::uint32_t> Ever(std::string_view target, int draws = 200) {
    std::set<std::uint32_t> ever;
    for (int i = 0; i < draws; ++i) {
      const NodeList nodes = Resolve(target);
      EXPECT_EQ(nodes.size(), 1u) << target;
      ever.insert(nodes.begin(), nodes.end());
    }
    return ever;
  }

  template <class Fact>
  void Tell(std::uint32_t node, const Fact& fact) {
    physics.roles.Learn(node, fact);
  }
  // A log of this many entries.
  void TellLog(std::uint32_t node, std::uint64_t length) { Tell(node, facts::EntryAppended{{length}, {1}, {}}); }

  Plan plan;
  Physics physics;
  core::Tape chooser{7};
  std::uint32_t windows = 0;
};

const std::set<std::uint32_t> kAnybody{0, 1, 2, 3, 4};
using Set = std::set<std::uint32_t>;

TEST(Targets, EachRepetitionAddsAVictimWhileOneIsLeft) {
  Cluster cluster;
  cluster.physics.roles.leader = 1;
  cluster.physics.tiers = {{"gateway", 5, 2}};
  const auto victims = [&](const std::vector<std::string>& targets) {
    const NodeList nodes = cluster.Choose(targets);
    return Set(nodes.begin(), nodes.end());
  };
  for (int window = 0; window < 100; ++window) {
    EXPECT_EQ(victims({"any", "any", "any"}).size(), 3U);
    EXPECT_EQ(victims({"any", "leader"}).size(), 2U);
    EXPECT_EQ(victims({"shortest_log", "shortest_log"}).size(), 2U);
    EXPECT_EQ(victims({"state:tail", "state:tail"}).size(), 2U);
    EXPECT_EQ(victims(std::vector<std::string>(5, "follower")), (Set{0, 2, 3, 4}));
    EXPECT_EQ(victims({"zone", "zone", "zone"}), kAnybody);
    EXPECT_EQ(victims({"tier:gateway/any", "tier:gateway/any"}), (Set{5, 6}));
    EXPECT_EQ(victims({"application", "application"}), Set{7});
    EXPECT_EQ(victims({"leader", "leader"}), Set{1});
  }
}

TEST(Targets, OnlyACollisionChangesTheVictimsOfTheFirstEdition) {
  Cluster now, before;
  before.plan.quirks.repeats_victims = true;
  int collisions = 0;
  for (int window = 0; window < 100; ++window) {
    const NodeList old = before.Choose({"any", "any"}), victims = now.Choose({"any", "any"});
    collisions += old.size() == 1 ? 1 : 0;
    ASSERT_EQ(victims.size(), 2U);
    EXPECT_TRUE(std::equal(old.begin(), old.end(), victims.begin()));
  }
  EXPECT_GT(collisions, 0);
}

// 10000 draws of one in five: 2000 each, five standard deviations are 200.
void ExpectUniform(Cluster& cluster, std::string_view target, const NodeList& among) {
  constexpr int kDraws = 10'000;
  std::array<int, kNodes> hits{};
  for (int i = 0; i < kDraws; ++i) ++hits[cluster.Resolve(target).front()];
  const double share = 1.0 / static_cast<double>(among.size());
  const double tolerance = 5 * std::sqrt(kDraws * share * (1 - share));
  for (std::uint32_t node = 0; node < kNodes; ++node) {
    const bool is_in = std::count(among.begin(), among.end(), node) > 0;
    EXPECT_NEAR(hits[node], is_in ? kDraws * share : 0, is_in ? tolerance : 0) << target << ", n" << node;
  }
}

TEST(Targets, AnyChoosesAMemberUniformly) {
  Cluster cluster;
  ExpectUniform(cluster, "any", {0, 1, 2, 3, 4});
}

TEST(Targets, ApplicationChoosesAnApplicationUniformly) {
  Cluster cluster;
  ExpectUniform(cluster, "application", {5, 6, 7});
}

TEST(Targets, AllIsEveryMemberAndNoApplication) {
  Cluster cluster;
  const NodeList all = cluster.Resolve("all");
  EXPECT_EQ(Set(all.begin(), all.end()), kAnybody);
}

TEST(Targets, ANodeNameResolvesToThatNode) {
  Cluster cluster;
  EXPECT_EQ(cluster.Resolve("n3"), NodeList{3});
}

TEST(Targets, AnUnfilledRoleFallsBackToAnyMember) {
  for (const char* role : {"leader", "follower", "candidate", "voter", "in_doubt", "shortest_log"}) {
    Cluster cluster;
    EXPECT_EQ(cluster.Ever(role), kAnybody) << role;
  }
}

TEST(Targets, LeaderIsTheLastElectedNodeUntilItStepsDownOrCrashes) {
  Cluster cluster;
  cluster.Tell(2, facts::LeaderElected{{3}});
  EXPECT_EQ(cluster.Ever("leader"), Set{2});
  cluster.Tell(4, facts::LeaderElected{{4}});
  EXPECT_EQ(cluster.Ever("leader"), Set{4});
  cluster.Tell(4, facts::EpochEntered{{5}});
  EXPECT_EQ(cluster.Ever("leader"), kAnybody) << "the leader has entered a later epoch";
  cluster.Tell(1, facts::LeaderElected{{6}});
  cluster.physics.roles.Crashed(1);
  EXPECT_EQ(cluster.Ever("leader"), kAnybody);
}

TEST(Targets, FollowerChoosesALiveNonLeaderUniformly) {
  Cluster cluster;
  cluster.Tell(2, facts::LeaderElected{{1}});
  cluster.physics.processes[3].crashes = 1;
  ExpectUniform(cluster, "follower", {0, 1, 4});
}

TEST(Targets, VoterIsTheLastNodeThatVotedForAnother) {
  Cluster cluster;
  cluster.Tell(1, facts::VoteCast{{1}, core::NodeId{1}});
  EXPECT_EQ(cluster.Ever("voter"), kAnybody) << "a node that votes for itself is a candidate";
  cluster.Tell(3, facts::VoteCast{{1}, core::NodeId{1}});
  EXPECT_EQ(cluster.Ever("voter"), Set{3});
  cluster.physics.roles.Crashed(3);
  EXPECT_EQ(cluster.Ever("voter"), kAnybody);
}

TEST(Targets, ANodeIsACandidateUntilTheNextEpochOrItsElection) {
  Cluster cluster;
  for (const std::uint32_t node : {1u, 4u}) cluster.Tell(node, facts::VoteCast{{1}, core::NodeId{node}});
  EXPECT_EQ(cluster.Ever("candidate"), (Set{1, 4}));
  cluster.Tell(1, facts::EpochEntered{{2}});
  EXPECT_EQ(cluster.Ever("candidate"), Set{4});
  cluster.Tell(4, facts::LeaderElected{{1}});
  EXPECT_EQ(cluster.Ever("candidate"), kAnybody);
}

TEST(Targets, InDoubtChoosesANodeThatAwaitsADecision) {
  Cluster cluster;
  for (const std::uint32_t node : {0u, 2u}) cluster.Tell(node, facts::InDoubt{true});
  EXPECT_EQ(cluster.Ever("in_doubt"), (Set{0, 2}));
  cluster.Tell(0, facts::InDoubt{false});
  EXPECT_EQ(cluster.Ever("in_doubt"), Set{2});
}

TEST(Targets, ShortestLogChoosesAmongLiveFollowers) {
  Cluster cluster;
  cluster.Tell(0, facts::LeaderElected{{1}});
  const std::array<std::uint64_t, kMembers> lengths{1, 2, 4, 3, 3};
  for (std::uint32_t node = 0; node < kMembers; ++node) cluster.TellLog(node, lengths[node]);
  EXPECT_EQ(cluster.Ever("shortest_log"), Set{1}) << "not the leader";
  cluster.physics.processes[1].crashes = 1;
  EXPECT_EQ(cluster.Ever("shortest_log"), (Set{3, 4})) << "not a crashed node; either node of a tie";
  cluster.Tell(2, facts::LogTruncated{{2}});
  EXPECT_EQ(cluster.Ever("shortest_log"), Set{2});
}

// 10000 draws for clusters of every size up to seven.
TEST(Targets, AMinorityNeverReachesAMajorityAndAMajorityAlwaysDoes) {
  for (std::uint32_t members = 2; members <= 7; ++members) {
    Cluster cluster(members, false);
    std::set<std::size_t> small, large;
    for (int i = 0; i < 10'000; ++i) {
      small.insert(cluster.Resolve("minority").size());
      large.insert(cluster.Resolve("majority").size());
    }
    const std::size_t majority = core::Majority(members);
    EXPECT_EQ(*small.begin(), 1u);
    // With two members, the smallest possible set is one node, which is not a majority either.
    EXPECT_EQ(*small.rbegin(), std::max<std::size_t>(1, members - majority));
    EXPECT_LT(*small.rbegin(), majority);
    EXPECT_EQ(*large.begin(), majority);
    EXPECT_EQ(*large.rbegin(), members);
  }
}

// Of five nodes, a minority has 1 or 2 and a majority 3 to 5, on average 1.5 and 4. Each size and each node is equally
// likely. Over 9000 draws, five standard deviations are at most 237 for each count.
TEST(Targets, MinoritiesAndMajoritiesHaveUniformSizesAndMembers) {
  Cluster cluster;
  std::map<std::size_t, int> small, large;
  std::array<int, kMembers> in_small{}, in_large{};
  for (int i = 0; i < 9'000; ++i) {
    const NodeList minority = cluster.Resolve("minority"), majority = cluster.Resolve("majority");
    ++small[minority.size()];
    ++large[majority.size()];
    for (const std::uint32_t node : minority) ++in_small[node];
    for (const std::uint32_t node : majority) ++in_large[node];
  }
  for (const auto& [size, count] : small) EXPECT_NEAR(count, 4'500, 237) << size;
  for (const auto& [size, count] : large) EXPECT_NEAR(count, 3'000, 224) << size;
  for (const int count : in_small) EXPECT_NEAR(count, 2'700, 217);
  for (const int count : in_large) EXPECT_NEAR(count, 7'200, 190);
}

// 9000 draws of one zone in three: 3000 each, five standard deviations are 224.
TEST(Targets, AZoneIsAllMembersOfOneRegion) {
  Cluster cluster;
  std::map<NodeList, int> zones;
  for (int i = 0; i < 9000; ++i) ++zones[cluster.Resolve("zone")];
  ASSERT_EQ(zones.size(), 3u);
  for (const NodeList& zone : {NodeList{0, 1}, NodeList{2, 3}, NodeList{4}}) EXPECT_NEAR(zones[zone], 3000, 224);
  EXPECT_EQ(cluster.Resolve("zone:south"), (NodeList{2, 3}));
}

// 7000 draws of one pair in seven: 1000 each, five standard deviations are 146.
TEST(Targets, WithoutRegionsAZoneIsAConsecutiveThirdOfTheMembers) {
  Cluster cluster(7, false);
  std::map<NodeList, int> zones;
  for (int i = 0; i < 7'000; ++i) ++zones[cluster.Resolve("zone")];
  ASSERT_EQ(zones.size(), 7u);
  for (std::uint32_t first = 0; first < 7; ++first) EXPECT_NEAR((zones[{first, (first + 1) % 7}]), 1'000, 146);
}

TEST(Targets, AnUnknownTargetGivesAHelpfulError) {
  const std::vector<RegionPlan> regions{{"north", 5}};
  EXPECT_TRUE(CheckTarget("zone:north", 5, regions).ok());
  EXPECT_TRUE(CheckTarget("zone", 5, {}).ok());
  const auto message = [&](std::string_view target) { return std::string(CheckTarget(target, 5, regions).message()); };
  EXPECT_EQ(message("zone:south"), "no region \"south\" in this cluster, for the target zone:south");
  EXPECT_EQ(message("n5"), "no node n5 in this cluster: it has n0 to n4");
  EXPECT_NE(message("nobody").find("shortest_log, trigger, voter, zone, "), std::string::npos) << message("nobody");
}

// A scenario may use every target that `faultline list targets` shows.
TEST(Targets, EveryListedTargetIsValid) {
  std::vector<std::string> roles;
  for (const Target& target : Targets()) {
    EXPECT_FALSE(target.summary.empty()) << target.name;
    if (target.name.ends_with(":NAME") || target.name == "nN") continue;
    roles.emplace_back(target.name);
    EXPECT_TRUE(CheckTarget(target.name, 3, {}).ok()) << target.name;
  }
  EXPECT_EQ(roles.size(), 15u);
  EXPECT_TRUE(std::is_sorted(roles.begin(), roles.end()));
}

}  // namespace
}  // namespace sim::targets_test
