// TraceMap against std::map.
#include "protocols/collector/tiers/trace_map.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>

namespace trace_map_test {
namespace {

TEST(TraceMap, AgreesWithATreeThroughInsertionsAndErasures) {
  using Tree = std::map<tracing::TraceId, std::uint64_t>;
  collector::tiers::TraceMap<std::uint64_t> table;
  Tree tree;
  for (std::uint64_t step = 0; step < 20'000; ++step) {
    const tracing::TraceId key{0, core::FingerprintOf(step).high % (1 + step / 100)};
    ASSERT_EQ(table.contains(key), tree.contains(key));
    if (step % 2 == 0) {
      ASSERT_EQ(table.erase(key), tree.erase(key));
    } else {
      ASSERT_EQ(table[key] += step, tree[key] += step);
    }
  }
  EXPECT_TRUE(Tree(table.begin(), table.end()) == tree);
}

}  // namespace
}  // namespace trace_map_test
