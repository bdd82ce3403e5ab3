// Quorums: the two laws that consensus relies on.
#include "protocols/core/quorum.h"

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <vector>

#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"

namespace core::quorum_test {
namespace {

TEST(Quorum, IsMoreThanHalf) {
  const std::vector<std::uint32_t> expected = {1, 2, 2, 3, 3, 4, 4, 5, 5};
  for (std::uint32_t n = 1; n <= 9; ++n) EXPECT_EQ(Majority(n), expected[n - 1]) << n;
}

// All pairs of sets, as bits.
TEST(Quorum, AnyTwoMajoritiesIntersect) {
  for (std::uint32_t n = 1; n <= 9; ++n) {
    for (std::uint32_t a = 0; a < (1u << n); ++a) {
      if (static_cast<std::uint32_t>(std::popcount(a)) < Majority(n)) continue;
      for (std::uint32_t b = 0; b < (1u << n); ++b) {
        if (static_cast<std::uint32_t>(std::popcount(b)) < Majority(n)) continue;
        ASSERT_NE(a & b, 0u) << n << " voters, sets " << a << " and " << b;
      }
    }
  }
}

// The greatest value that a majority has reached, found by trying every value.
std::uint32_t BruteForce(const std::vector<std::uint32_t>& reached) {
  std::uint32_t best = 0;
  for (const std::uint32_t value : reached) {
    const auto holders = std::count_if(reached.begin(), reached.end(), [&](auto other) { return other >= value; });
    if (static_cast<std::uint32_t>(holders) >= Majority(static_cast<std::uint32_t>(reached.size()))) {
      best = std::max(best, value);
    }
  }
  return best;
}

TEST(Quorum, HalfIsNotAMajority) {
  std::vector<std::uint32_t> two = {5, 0};
  EXPECT_EQ(ReachedByMajority(std::span(two)), 0u);
  std::vector<std::uint32_t> four = {7, 0, 7, 0};
  EXPECT_EQ(ReachedByMajority(std::span(four)), 0u);
}

TEST(Quorum, FiveVotersReachTheirMedianInAnyOrder) {
  std::array<int, 5> values{1, 2, 3, 4, 5};
  for (bool more = true; more; more = std::next_permutation(values.begin(), values.end())) {
    std::array<int, 5> reached = values;
    EXPECT_EQ(ReachedByMajority(std::span<int>(reached)), 3);
  }
}

RC_GTEST_PROP(Quorum, ReachedByMajorityMatchesBruteForce, ()) {
  const auto reached =
      *rc::gen::nonEmpty(rc::gen::container<std::vector<std::uint32_t>>(rc::gen::inRange<std::uint32_t>(0, 10)));
  std::vector<std::uint32_t> scratch = reached;
  RC_ASSERT(ReachedByMajority(std::span(scratch)) == BruteForce(reached));
}

}  // namespace
}  // namespace core::quorum_test
