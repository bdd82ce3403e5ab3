#include "invariants/by_epoch.h"

#include <cstdint>
#include <vector>

#include "gtest/gtest.h"

namespace invariants::by_epoch_test {
namespace {

std::vector<int> ValuesAfter(const ByEpoch<int>& values, std::uint64_t epoch) {
  std::vector<int> later;
  for (const auto& entry : values.After({epoch})) later.push_back(entry.value);
  return later;
}

TEST(ByEpoch, KeepsOneValueForEachEpochInAscendingOrder) {
  ByEpoch<int> values;
  for (const std::uint64_t epoch : {5, 9, 2, 7, 5, 2, 9, 5}) values[{epoch}] += static_cast<int>(epoch);
  EXPECT_EQ(ValuesAfter(values, 0), (std::vector{2 + 2, 5 + 5 + 5, 7, 9 + 9}));
}

TEST(ByEpoch, AfterExcludesTheGivenEpoch) {
  ByEpoch<int> values;
  EXPECT_TRUE(ValuesAfter(values, 0).empty());
  values[{2}] = 20;
  values[{4}] = 40;
  EXPECT_EQ(ValuesAfter(values, 2), std::vector{40});
  EXPECT_EQ(ValuesAfter(values, 3), std::vector{40});
  EXPECT_TRUE(ValuesAfter(values, 4).empty());
}

}  // namespace
}  // namespace invariants::by_epoch_test
