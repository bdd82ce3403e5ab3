// The guarantees of each partition shape, over 100000 draws and clusters of 2 to 9 nodes.
#include "sim/model/partition_shape.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "gtest/gtest.h"
#include "protocols/core/chooser.h"
#include "protocols/core/pool.h"
#include "protocols/core/quorum.h"

namespace sim::partition_shape_test {
namespace {

constexpr std::uint32_t kSmallest = 2, kLargest = 9;
constexpr int kDraws = 100'000;  // over all sizes

using NodeGroup = core::List<std::uint32_t>;

struct Source {
  core::Seeded chooser{1};
  std::uint64_t asked = 0;
  std::uint64_t operator()(std::uint64_t bound) {
    return chooser.Choose({core::Purpose::kFault, 0, 0, asked++}, bound);
  }
};

// All nodes, with a random one first.
NodeGroup Cluster(std::uint32_t size, Source& source) {
  NodeGroup nodes(size);
  for (std::uint32_t node = 0; node < size; ++node) nodes[node] = node;
  std::swap(nodes[0], nodes[source(size)]);
  return nodes;
}

// Calls `check(nodes, division)` for each cluster size, kDraws times in total.
template <class Check>
void ForDivisions(PartitionShape shape, Check&& check) {
  Source source;
  const Draws draw = std::ref(source);
  for (int i = 0; i < kDraws; ++i) {
    const NodeGroup nodes = Cluster(kSmallest + static_cast<std::uint32_t>(i) % (kLargest - kSmallest + 1), source);
    const Division division = Divide(shape, nodes, draw);
    const std::set<std::uint32_t> side(division.side.begin(), division.side.end());
    ASSERT_EQ(side.size(), division.side.size()) << "no node appears twice";
    ASSERT_TRUE(std::all_of(side.begin(), side.end(), [&](std::uint32_t node) { return node < nodes.size(); }));
    ASSERT_NO_FATAL_FAILURE(check(nodes, division));
  }
}

void ExpectBothSides(const NodeGroup& nodes, const Division& division) {
  ASSERT_GE(division.side.size(), 1u);
  ASSERT_LT(division.side.size(), nodes.size()) << "the other side is not empty";
  ASSERT_TRUE(division.bridge.empty());
  ASSERT_EQ(division.side.front(), nodes.front()) << "the first node is cut off";
}

TEST(PartitionShape, HalvesDifferByOneAtMost) {
  ForDivisions(PartitionShape::kHalves, [](const NodeGroup& nodes, const Division& division) {
    ExpectBothSides(nodes, division);
    const std::size_t others = nodes.size() - division.side.size();
    ASSERT_TRUE(others == division.side.size() || others == division.side.size() + 1);
  });
}

TEST(PartitionShape, AMinorityThirdHasAtMostAThirdAndAtLeastOneNode) {
  ForDivisions(PartitionShape::kMinorityThird, [](const NodeGroup& nodes, const Division& division) {
    ExpectBothSides(nodes, division);
    ASSERT_LE(division.side.size(), std::max<std::size_t>(1, nodes.size() / 3));
  });
}

TEST(PartitionShape, IsolateOneIsolatesTheFirstNode) {
  ForDivisions(PartitionShape::kIsolateOne, [](const NodeGroup& nodes, const Division& division) {
    ExpectBothSides(nodes, division);
    ASSERT_EQ(division.side.size(), 1u);
  });
}

// Of nine nodes, each of the sizes 1 to 8 in an eighth of 12500 draws: 1562, five standard deviations are 185.
TEST(PartitionShape, UniformSizeMakesEachNonEmptySizeEquallyLikely) {
  std::map<std::size_t, int> sizes;
  ForDivisions(PartitionShape::kUniformSize, [&](const NodeGroup& nodes, const Division& division) {
    ExpectBothSides(nodes, division);
    if (nodes.size() == kLargest) ++sizes[division.side.size()];
  });
  ASSERT_EQ(sizes.size(), 8u);
  for (const auto& [size, count] : sizes) EXPECT_NEAR(count, 1562, 185) << size;
}

// Four nodes can be divided in 7 ways, identified by the side of node 0. Each is expected in 1786 of 12500 draws; five
// standard deviations are 196.
TEST(PartitionShape, UniformPartitionMakesEachDivisionEquallyLikely) {
  std::map<NodeGroup, int> ways;
  ForDivisions(PartitionShape::kUniformPartition, [&](const NodeGroup& nodes, const Division& division) {
    ExpectBothSides(nodes, division);
    if (nodes.size() != 4) return;
    NodeGroup with_zero;
    const bool zero_inside = std::count(division.side.begin(), division.side.end(), 0u) > 0;
    for (std::uint32_t node = 0; node < 4; ++node) {
      const bool inside = std::count(division.side.begin(), division.side.end(), node) > 0;
      if (inside == zero_inside) with_zero.push_back(node);
    }
    ++ways[with_zero];
  });
  ASSERT_EQ(ways.size(), 7u);
  for (const auto& [way, count] : ways) EXPECT_NEAR(count, 1786, 196) << way.size();
}

// Two nodes have no third to be the bridge, and stay together.
TEST(PartitionShape, EveryPathBetweenTheSidesGoesOverTheBridge) {
  ForDivisions(PartitionShape::kBridge, [](const NodeGroup& nodes, const Division& division) {
    ASSERT_EQ(division.bridge, NodeGroup{nodes.front()});
    std::set<std::uint32_t> reached(division.side.begin(), division.side.end());
    ASSERT_FALSE(reached.contains(nodes.front()));
    const std::size_t others = nodes.size() - 1 - reached.size();
    ASSERT_TRUE(others == reached.size() || others == reached.size() + 1 || nodes.size() == 2);
    // All links from the side to nodes other than the bridge are cut, so some such node must exist.
    ASSERT_TRUE(nodes.size() == 2 || others > 0);
  });
}

// For each node, the nodes that it receives from, including itself.
std::map<std::uint32_t, std::set<std::uint32_t>> Heard(const NodeGroup& nodes, const core::List<Edge>& cut) {
  std::map<std::uint32_t, std::set<std::uint32_t>> heard;
  for (const std::uint32_t to : nodes) {
    for (const std::uint32_t from : nodes) {
      if (std::find(cut.begin(), cut.end(), Edge{from, to}) == cut.end()) heard[to].insert(from);
    }
  }
  return heard;
}

TEST(PartitionShape, InTheRingEveryNodeReceivesFromADifferentMajority) {
  Source source;
  for (int i = 0; i < kDraws; ++i) {
    NodeGroup nodes = Cluster(kSmallest + static_cast<std::uint32_t>(i) % (kLargest - kSmallest + 1), source);
    ShuffleRest(nodes, std::ref(source));
    const auto size = static_cast<std::uint32_t>(nodes.size());
    const core::List<Edge> cut = CutRing(nodes);
    if (size < 3) {
      ASSERT_TRUE(cut.empty()) << "two nodes have only one majority";
      continue;
    }
    std::set<std::set<std::uint32_t>> majorities;
    for (const auto& [node, heard] : Heard(nodes, cut)) {
      ASSERT_EQ(heard.size(), core::Majority(size));
      ASSERT_TRUE(heard.contains(node));
      majorities.insert(heard);
    }
    ASSERT_EQ(majorities.size(), size);
  }
}

// Each of E edges is cut with probability 1/2, and one is drawn if none was cut: 1/2 + 2^-E / E in total. There are
// 12500 draws for each size. Two nodes have 2 edges, which gives 5/8, or 7812. Three or more nodes have at least 6
// edges, which gives 6250 and at most 33 more. Five standard deviations are at most 280.
TEST(PartitionShape, RandomEdgesAreCutHalfTheTimeAndAtLeastOne) {
  Source source;
  std::map<std::uint32_t, std::map<Edge, int>> counts;
  for (int i = 0; i < kDraws; ++i) {
    const std::uint32_t size = kSmallest + static_cast<std::uint32_t>(i) % (kLargest - kSmallest + 1);
    core::List<Edge> edges;
    for (std::uint32_t from = 0; from < size; ++from) {
      for (std::uint32_t to = 0; to < size; ++to) {
        if (from != to) edges.push_back({from, to});
      }
    }
    const core::List<Edge> cut = CutSome(edges, std::ref(source));
    ASSERT_GE(cut.size(), 1u);
    for (const Edge& edge : cut) ++counts[size][edge];
  }
  for (const auto& [size, edges] : counts) {
    ASSERT_EQ(edges.size(), size * (size - 1));
    for (const auto& [edge, count] : edges) EXPECT_NEAR(count, size == 2 ? 7812 : size == 3 ? 6283 : 6250, 280);
  }
}

TEST(PartitionShape, ASingleNodeFormsOneSide) {
  Source source;
  for (const PartitionShape shape :
       {PartitionShape::kHalves, PartitionShape::kMinorityThird, PartitionShape::kIsolateOne,
        PartitionShape::kUniformSize, PartitionShape::kUniformPartition, PartitionShape::kBridge}) {
    const Division division = Divide(shape, {4}, std::ref(source));
    EXPECT_EQ(division.side, NodeGroup{4});
    EXPECT_TRUE(division.bridge.empty());
  }
  EXPECT_TRUE(CutRing({4}).empty());
}

}  // namespace
}  // namespace sim::partition_shape_test
