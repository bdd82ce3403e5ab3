// UpdatesKnown means the same as the UpdateKnown facts that it stands for.
#include "invariants/ranges.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/dissemination/updates.h"
#include "tests/harness/trial.h"

namespace invariants::ranges_test {
namespace {

using testing::HasSubstr;

constexpr core::NodeId kWriter{0};

// One monitor gets the ranges, and the other each name.
struct Twins {
  explicit Twins(std::string_view name) : whole(Find(name)->make()), each(Find(name)->make()) {}

  template <class F>
  void operator()(std::uint32_t node, const F& fact) const {
    Story{*whole}(node, fact);
    Story{*each}(node, fact);
  }
  void operator()(std::uint32_t node, const facts::UpdatesKnown& range) const {
    HandlerOfAnnounced(*whole, TagOf<facts::UpdatesKnown>())(*whole, core::NodeId{node}, &range, {}, {});
    for (std::uint32_t place = 0; place < range.count; ++place) Story{*each}(node, facts::UpdateKnown{range[place]});
  }

  std::unique_ptr<Monitor> whole, each;
};

facts::UpdateStands Stands(std::uint64_t number, std::uint64_t key) {
  return {{kWriter, number}, {key, key}, {}, static_cast<std::uint32_t>(number)};
}

// Update n writes to keys[n - 1]. The node restarts with the first `count` of them, but `lacks` is not in its store.
void Restart(const Twins& twins, std::uint32_t node, const std::vector<std::uint64_t>& keys, std::uint64_t count,
             std::uint64_t lacks = 0) {
  twins(node, facts::UpdatesRecovered{});
  std::vector<bool> is_live(count + 2, true);
  for (std::uint64_t number = 1; number <= count; ++number) {
    for (std::uint64_t later = number + 1; later <= count; ++later)
      is_live[number] = is_live[number] && keys[later - 1] != keys[number - 1];
    if (!is_live[number] || number == lacks) continue;
    twins(node, Stands(number, keys[number - 1]));
    twins(node, facts::UpdateKnown{{kWriter, number}});
  }
  for (std::uint64_t first = 1, end = 1; end <= count + 1; ++end) {
    if (!is_live[end]) continue;
    twins(node, facts::UpdatesKnown{{kWriter, first}, static_cast<std::uint16_t>(end - first)});
    first = end + 1;
  }
}

TEST(Ranges, KnownIsHeldJudgesThemLikeSingleNames) {
  int violated = 0;
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    harness::Dice dice{seed};
    const Twins twins("known-is-held");
    std::vector<std::uint64_t> keys;
    while (keys.size() < 60 && twins.each->violation.empty()) {
      keys.push_back(dice(3));
      twins(0, facts::UpdateIssued{{kWriter, keys.size()}, {keys.back(), keys.back()}});
      if (dice(10) > 0) twins(0, Stands(keys.size(), keys.back()));   // otherwise a power loss hides its place
      if (dice(30) == 0) twins(0, Stands(1 + dice(keys.size()), 3));  // a name is used again
      const std::uint64_t count = dice(4) == 0 ? dice(keys.size()) : keys.size();
      if (dice(3) == 0) Restart(twins, 1, keys, count, dice(20) == 0 ? count : 0);
      ASSERT_EQ(twins.whole->violation, twins.each->violation) << "seed " << seed;
      ASSERT_TRUE(twins.whole->judged == twins.each->judged || !twins.each->violation.empty()) << "seed " << seed;
    }
    violated += twins.each->violation.empty() ? 0 : 1;
  }
  EXPECT_GT(violated, 10);
  EXPECT_LT(violated, 190);
}

TEST(Ranges, StrongConvergenceComparesARestartedNodeWithOneThatLearntEachUpdate) {
  for (const std::uint64_t winner : {100U, 99U}) {
    const Twins twins("strong-convergence");
    for (std::uint64_t number = 1; number <= 100; ++number) {
      twins(0, Stands(number, 7));
      twins(0, facts::UpdateKnown{{kWriter, number}});
    }
    twins(1, Stands(winner, 7));
    twins(1, facts::UpdatesKnown{{kWriter, 1}, 100});
    EXPECT_EQ(twins.whole->violation.empty(), winner == 100) << twins.whole->violation;
    EXPECT_EQ(twins.whole->judged, 1U);
  }
}

TEST(Ranges, AnInvariantThatDoesNotHandleThemGetsEachName) {
  const Twins twins("siblings-kept");
  ASSERT_EQ(twins.whole->HandlerOf(TagOf<facts::UpdatesKnown>()), nullptr);
  twins(0, facts::UpdateIssued{{kWriter, 1}, {7, 7}});
  twins(1, facts::UpdatesRecovered{});
  twins(1, facts::UpdatesKnown{{kWriter, 1}, 2});
  EXPECT_THAT(twins.whole->violation, HasSubstr("n1 knows n0:2, which nobody issued"));
  EXPECT_EQ(HandlerOfAnnounced(*Find("election-safety")->make(), TagOf<facts::UpdatesKnown>()), nullptr);
}

TEST(Ranges, ASetOfNamesTakesThemInAnyOrder) {
  harness::Dice dice{1};
  for (int trial = 0; trial < 500; ++trial) {
    NameSet whole, each;
    for (int step = 0; step < 4; ++step) {
      const facts::UpdatesKnown range{{kWriter, dice(12)}, static_cast<std::uint16_t>(dice(8))};
      whole.AddAll(range);
      for (std::uint32_t place = 0; place < range.count; ++place) each.Add(range[place]);
      ASSERT_EQ(core::Text(whole), core::Text(each));
    }
  }
}

}  // namespace
}  // namespace invariants::ranges_test
