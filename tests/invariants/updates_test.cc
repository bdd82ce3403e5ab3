// A set of update names compresses most of them into one number. Here it is compared with a set that stores every name.
#include "invariants/dissemination/updates.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <set>
#include <vector>

#include "gtest/gtest.h"
#include "tests/harness/trial.h"

namespace invariants::updates_test {
namespace {

using Names = std::set<facts::UpdateName>;

constexpr std::uint32_t kWriters = 3;
constexpr std::uint64_t kNumbers = 12;  // from 0, which a protocol may use too

facts::UpdateName Draw(harness::Dice& dice) {
  return {core::NodeId{static_cast<std::uint32_t>(dice(kWriters))}, dice(kNumbers)};
}

struct Pair {
  NameSet set;
  Names names;

  void Grow(harness::Dice& dice) {
    for (std::uint64_t times = dice(30); times > 0; --times) {
      const facts::UpdateName name = Draw(dice);
      EXPECT_EQ(set.Add(name), names.insert(name).second);
    }
  }
};

TEST(NameSet, MatchesAnUncompressedSet) {
  harness::Dice dice{1};
  std::size_t covered = 0;
  for (int trial = 0; trial < 2000; ++trial) {
    Pair one, other;
    one.Grow(dice);
    other.Grow(dice);
    if (dice.OneIn(2)) {
      one.set.Join(other.set);
      one.names.insert(other.names.begin(), other.names.end());
    }
    for (std::uint32_t node = 0; node < kWriters; ++node) {
      for (std::uint64_t number = 0; number < kNumbers; ++number) {
        const facts::UpdateName name{core::NodeId{node}, number};
        ASSERT_EQ(one.set.Contains(name), one.names.count(name) > 0) << Name(name);
      }
    }
    Names lacking;
    std::set_difference(one.names.begin(), one.names.end(), other.names.begin(), other.names.end(),
                        std::inserter(lacking, lacking.end()));
    std::vector<facts::UpdateName> told;
    one.set.ForEachNotIn(other.set, [&](const facts::UpdateName& name) {
      told.push_back(name);
      return true;
    });
    ASSERT_EQ(told.size(), lacking.size()) << "each name is visited once";
    ASSERT_EQ(Names(told.begin(), told.end()), lacking);
    ASSERT_EQ(other.set.Covers(one.set), lacking.empty());
    covered += lacking.empty();
  }
  EXPECT_GT(covered, 10u);
}

TEST(NameSet, IterationStopsWhenTheCallbackReturnsFalse) {
  NameSet set;
  for (std::uint64_t number = 1; number <= 5; ++number) set.Add({core::NodeId{0}, number});
  int told = 0;
  set.ForEachNotIn({}, [&](const facts::UpdateName&) { return ++told < 2; });
  EXPECT_EQ(told, 2);
}

}  // namespace
}  // namespace invariants::updates_test
