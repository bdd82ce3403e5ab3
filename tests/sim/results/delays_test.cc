// A distribution of delays gives percentiles to within a percent, and a wait that never ends cannot improve them.
#include "sim/results/delays.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <vector>

#include "gtest/gtest.h"
#include "rapidcheck.h"
#include "rapidcheck/gtest.h"

namespace sim::delays_test {
namespace {

using namespace std::chrono_literals;

TEST(Delays, AWaitThatNeverEndsRanksLast) {
  Delays delays;
  for (const core::Duration delay : {core::Duration{1s}, Delays::kNever, core::Duration{2s}}) delays.Add(delay);
  EXPECT_EQ(delays.Median(), 2s);
  EXPECT_EQ(delays.Percentile(99), Delays::kNever);
  EXPECT_EQ(delays.Longest(), Delays::kNever);
  EXPECT_EQ(delays.LongestEnded(), 2s);
  EXPECT_EQ(delays.count(), 3U);
}

TEST(Delays, WithoutAWaitEveryFigureIsZero) {
  EXPECT_EQ(Delays().Median(), 0s);
  EXPECT_EQ(Delays().Longest(), 0s);
}

RC_GTEST_PROP(Delays, TheSumOfTwoHasThePercentilesOfAllTheirWaits, (const std::vector<std::uint64_t>& numbers)) {
  RC_PRE(!numbers.empty());
  std::vector<core::Duration> all;
  Delays even, odd;
  for (const std::uint64_t number : numbers) {
    all.emplace_back(static_cast<std::int64_t>(number >> (2 + (number % 62))));
    (all.size() % 2 == 0 ? even : odd).Add(all.back());
  }
  even.Add(odd);
  std::ranges::sort(all);
  const auto percent = *rc::gen::inRange<std::uint32_t>(1, 101);
  const core::Duration exact = all[((all.size() * percent + 99) / 100) - 1];
  RC_ASSERT(std::chrono::abs(even.Percentile(percent) - exact).count() <= exact.count() / 125);
  RC_ASSERT(even.Longest().count() == all.back().count());
}

}  // namespace
}  // namespace sim::delays_test
