// NodeMap behaves like a core::Map with nodes as keys.
#include "protocols/convergence/node_map.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cstdint>
#include <iterator>

#include "protocols/core/fingerprint.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace convergence::node_map_test {
namespace {

using core::NodeId;

TEST(NodeMap, EmptyMapHasNoNode) {
  const NodeMap<int> map;
  EXPECT_TRUE(map.empty());
  EXPECT_TRUE(map.begin() == map.end());
  EXPECT_TRUE(map.find(NodeId{0}) == map.end());
}

TEST(NodeMap, IteratesInOrderAcrossEmptyPages) {
  const NodeMap<int> map{{NodeId{1000}, 4}, {NodeId{128}, 3}, {NodeId{64}, 1}, {NodeId{127}, 2}};
  int expected = 0;
  for (const auto& [node, value] : map) EXPECT_EQ(value, ++expected) << core::Text(node);
  EXPECT_EQ(expected, 4);
  EXPECT_EQ(std::next(map.find(NodeId{128}))->first, NodeId{1000});
  EXPECT_FALSE(map.contains(NodeId{0}));
  EXPECT_FALSE(map.contains(NodeId{1001}));
  EXPECT_FALSE(map.contains(NodeId{5000}));
}

TEST(NodeMap, EmplacesAndErasesLikeAMap) {
  NodeMap<int> map{{core::NodeId{1}, 10}, {core::NodeId{2}, 20}};
  EXPECT_FALSE(map.emplace(core::NodeId{2}, 21).second);
  EXPECT_TRUE(map.emplace(core::NodeId{70}, 700).second);
  EXPECT_EQ(map.erase(core::NodeId{1}), 1U);
  EXPECT_EQ(map.erase(core::NodeId{1}), 0U);
  EXPECT_EQ(core::Text(map), core::Text(core::Map<core::NodeId, int>{{core::NodeId{2}, 20}, {core::NodeId{70}, 700}}));
}

TEST(NodeMap, CopyIsIndependent) {
  NodeMap<int> map{{NodeId{3}, 1}};
  const NodeMap<int> copy = map;
  map.find(NodeId{3})->second = 2;
  EXPECT_EQ(map.at(NodeId{3}), 2);
  map.clear();
  EXPECT_EQ(map.count(NodeId{3}), 0u);
  EXPECT_EQ(copy.at(NodeId{3}), 1);
}

// Seed files hold the text and the fingerprint of a node's fields.
RC_GTEST_PROP(NodeMap, HoldsPrintsAndFingerprintsLikeAMap, ()) {
  NodeMap<std::uint32_t> map;
  core::Map<NodeId, std::uint32_t> reference;
  for (std::uint32_t step = 0; step < 100; ++step) {
    const NodeId node{*rc::gen::resize(rc::kNominalSize, rc::gen::inRange<std::uint32_t>(0, 200))};
    RC_ASSERT(map.count(node) == reference.count(node));
    map[node] += step;
    reference[node] += step;
    RC_ASSERT(map.size() == reference.size());
  }
  RC_ASSERT(core::Text(map) == core::Text(reference));
  RC_ASSERT(core::FingerprintOf(map) == core::FingerprintOf(reference));
}

}  // namespace
}  // namespace convergence::node_map_test
