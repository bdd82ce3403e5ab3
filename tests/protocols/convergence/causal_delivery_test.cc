// The bookkeeping of causal delivery: when an update is stable, and when a peer may be asked again.
#include "protocols/convergence/causal_delivery.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "protocols/convergence/stability.h"

namespace convergence::causal_delivery_test {
namespace {

constexpr core::NodeId kN0{0}, kN1{1}, kN2{2};
using Kept = core::Map<Dot, bool>;

VectorClock Clock(std::uint64_t of_n0, std::uint64_t of_n1) {
  VectorClock clock;
  clock.Raise(kN0, of_n0);
  clock.Raise(kN1, of_n1);
  return clock;
}

TEST(Stability, WaitsForEachLaggardInTurn) {
  const Kept kept{{{kN0, 1}, true}};
  Stability stability;
  EXPECT_FALSE(stability.Advance(kept, Clock(1, 0), {{kN1, Clock(0, 0)}, {kN2, Clock(0, 0)}}));
  EXPECT_EQ(stability.laggard, kN1);
  EXPECT_FALSE(stability.Advance(kept, Clock(1, 0), {{kN1, Clock(1, 0)}, {kN2, Clock(0, 0)}}));
  EXPECT_EQ(stability.laggard, kN2);
  EXPECT_TRUE(stability.Advance(kept, Clock(1, 0), {{kN1, Clock(1, 0)}, {kN2, Clock(1, 0)}}));
  EXPECT_EQ(stability.everywhere, Clock(1, 0));
}

TEST(Stability, LaggardOfOneWriterDoesNotHoldUpAnother) {
  const Kept kept{{{kN0, 1}, true}, {{kN1, 1}, true}};
  Stability stability;
  EXPECT_FALSE(stability.Advance(kept, Clock(1, 1), {{kN1, Clock(0, 1)}, {kN2, Clock(1, 0)}}));
  EXPECT_TRUE(stability.Advance(kept, Clock(1, 1), {{kN1, Clock(0, 2)}, {kN2, Clock(1, 2)}}));
  EXPECT_EQ(stability.everywhere, Clock(0, 1));
}

TEST(Stability, OvertakenReportTakesNothingBack) {
  const Stability stability;
  Stability::Reports reached;
  stability.Note(kN1, Clock(1, 0), reached);
  stability.Note(kN1, Clock(2, 1), reached);
  stability.Note(kN1, Clock(1, 1), reached);
  EXPECT_EQ(reached.at(kN1), Clock(2, 1));
  stability.Note(kN1, Clock(0, 3), reached);
  EXPECT_EQ(reached.at(kN1), Clock(2, 3));
}

TEST(Stability, EmptyReportCountsAsAReport) {
  Stability::Reports reached;
  Stability{}.Note(kN1, Clock(0, 0), reached);
  EXPECT_TRUE(reached.contains(kN1));
}

TEST(Stability, ReportBeyondTheStableUpdatesIsNoted) {
  Stability stability;
  Stability::Reports reached{{kN1, Clock(1, 0)}, {kN2, Clock(2, 0)}};
  ASSERT_TRUE(stability.Advance(Kept{{{kN0, 1}, true}}, Clock(2, 0), reached));
  stability.Note(kN2, Clock(1, 0), reached);
  EXPECT_EQ(reached.at(kN2), Clock(2, 0));
  stability.Note(kN1, Clock(2, 0), reached);
  EXPECT_TRUE(stability.Advance(Kept{{{kN0, 2}, true}}, Clock(2, 0), reached));
}

TEST(OpenFetches, AsksAgainAfterProgressAndAnAnswerOrATimer) {
  OpenFetches fetches;
  fetches.Ask(kN1, Clock(1, 0));
  EXPECT_FALSE(fetches.MayAsk(kN1, Clock(2, 0)));
  fetches.OnTimer();
  EXPECT_FALSE(fetches.MayAsk(kN1, Clock(1, 0)));
  EXPECT_TRUE(fetches.MayAsk(kN1, Clock(2, 0)));
  fetches.Ask(kN1, Clock(2, 0));
  EXPECT_FALSE(fetches.MayAsk(kN1, Clock(3, 0)));
  fetches.Answered(kN1);
  EXPECT_TRUE(fetches.MayAsk(kN1, Clock(3, 0)));
}

}  // namespace
}  // namespace convergence::causal_delivery_test
