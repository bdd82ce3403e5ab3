// The tally of ZAB's election: its running count agrees with a count of its votes.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <cstdint>

#include "protocols/consensus/zab/tally.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/text.h"

namespace zab::zab_tally_test {
namespace {

constexpr NodeId kN0{0}, kN1{1}, kN2{2};

Vote For(std::uint32_t leader) { return {NodeId{leader}, {}, {}}; }
std::uint32_t Below(std::uint32_t end) {
  return *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<std::uint32_t>(0, end));
}

TEST(ZabTally, BetterVoteLeavesTheOthersCounted) {
  const Tally tally{{kN0, For(1)}, {kN1, For(1)}, {kN2, For(2)}};
  EXPECT_EQ(tally.Count(For(1), 3), 2u);
  EXPECT_EQ(tally.Count(For(2), 3), 1u);
}

TEST(ZabTally, OvertakenVoteWithdrawsTheBestOne) {
  Tally tally{{kN0, For(2)}, {kN0, For(1)}};
  EXPECT_EQ(tally.Count(For(2), 3), 0u);
  tally.Put({kN0, For(2)});
  EXPECT_EQ(tally.Count(For(2), 3), 1u);
}

TEST(ZabTally, ClearedTallyTakesTheSameVoteAgain) {
  Tally tally{{kN1, For(2)}};
  tally.clear();
  EXPECT_TRUE(tally.empty());
  tally.Put({kN1, For(2)});
  EXPECT_EQ(tally.size(), 1u);
  EXPECT_EQ(tally.Count(For(2), 3), 1u);
}

// Seed files hold the text and the fingerprint of a node's fields.
RC_GTEST_PROP(ZabTally, CountsPrintsAndFingerprintsLikeAList, ()) {
  constexpr std::uint32_t kNodes = 5;
  Tally tally;
  core::List<ReceivedVote> reference;
  for (int step = 0; step < 60; ++step) {
    if (Below(15) == 0) {
      tally.clear();
      reference.clear();
    }
    const ReceivedVote received{NodeId{Below(kNodes)}, For(Below(3))};
    tally.Put(received);
    const auto at = std::find_if(reference.begin(), reference.end(),
                                 [&](const ReceivedVote& other) { return other.voter == received.voter; });
    (at == reference.end() ? reference.emplace_back() : *at) = received;

    const Vote vote = For(Below(3));
    const std::uint32_t voters = kNodes - Below(2);
    RC_ASSERT(tally.Count(vote, voters) == std::count_if(reference.begin(), reference.end(), [&](const auto& other) {
                return core::Number(other.voter) < voters && other.vote == vote;
              }));
  }
  RC_ASSERT(core::Text(tally) == core::Text(reference));
  RC_ASSERT(core::FingerprintOf(tally) == core::FingerprintOf(reference));
}

}  // namespace
}  // namespace zab::zab_tally_test
