#include "invariants/by_index.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace invariants::by_index_test {
namespace {

using Values = ByIndex<std::uint64_t>;

TEST(ByIndex, ReachKeepsValuesAndFillsGapsWithDefaults) {
  Values values;
  values.push_back(7);
  const std::uint64_t* const first = &values[0];
  const std::uint64_t far = 3 * Values::kBlock;
  values.Reach(far) = 9;
  ASSERT_GT(values.size(), far);
  EXPECT_EQ(&values.Reach(0), first);
  EXPECT_EQ(values[0], 7U);
  for (std::uint64_t place = 1; place < values.size(); ++place) ASSERT_EQ(values[place], place == far ? 9U : 0U);
}

TEST(ByIndex, ReachDoesNotBringBackValuesThatWereCut) {
  Values values;
  values.Reach(5) = 9;
  values.CutTo(3);
  EXPECT_EQ(values.Reach(5), 0U);
}

}  // namespace
}  // namespace invariants::by_index_test
