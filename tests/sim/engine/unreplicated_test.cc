// Unreplicated nodes: every quorum and every healed core must include them, and the disk budget must spare them.
#include <algorithm>
#include <cstdint>
#include <set>
#include <vector>

#include "gtest/gtest.h"
#include "sim/liveness/settle.h"
#include "sim/model/physics.h"

namespace sim::unreplicated_test {
namespace {

// n0 to n2 replicate one another; n3 and n4 have no copy.
Physics Cluster() {
  Plan plan;
  plan.electorate = 3;
  plan.unreplicated = 2;
  plan.keep_quorum = true;
  return Physics(plan, 5, 5, 0);
}

TEST(Unreplicated, OnlyAReplicaIsEverLeftOutOfTheCoreOrLosesItsDisk) {
  std::set<std::uint32_t> left_out, damaged;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    core::Tape chooser(seed);
    Physics physics = Cluster();
    DrawDiskBudget(DiskBudget::kQuorum, physics, chooser);
    const std::vector<std::uint32_t> core = ChooseCore(Core::kQuorum, physics, chooser);
    EXPECT_GE(core.size(), 4u);
    for (std::uint32_t node = 0; node < 5; ++node) {
      if (std::ranges::count(core, node) == 0) left_out.insert(node);
      if (physics.MayDamage(node)) damaged.insert(node);
    }
  }
  EXPECT_EQ(left_out, (std::set<std::uint32_t>{0, 1, 2}));
  EXPECT_EQ(damaged, left_out);
}

TEST(Unreplicated, EveryQuorumNeedsEachUnreplicatedNode) {
  for (const std::uint32_t node : {2, 3}) {
    Physics physics = Cluster();
    EXPECT_EQ(physics.MayFall(node), node == 2);
    physics.processes[node].halted = true;
    EXPECT_EQ(physics.HasSoundQuorum(), node == 2);
  }
}

}  // namespace
}  // namespace sim::unreplicated_test
