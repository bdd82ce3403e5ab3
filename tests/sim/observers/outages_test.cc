// Where an outage begins and ends, and how the reasons of the slowest waits are summed.
#include "sim/observers/outages.h"

#include <array>
#include <chrono>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/results/waits.h"

namespace sim::outages_test {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using core::TrueTime;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

class OutagesOfGroup : public testing::Test {
 protected:
  void Fail(Duration began, Duration ended) { outages_.Unserved(TrueTime{began}, TrueTime{ended}); }
  void Serve(Duration at) { outages_.Served(TrueTime{at}); }
  const ServiceLevel& After(Duration storm) {
    outages_.End(storm, TrueTime{storm});
    return outages_.level();
  }

 private:
  Outages outages_{{}, 500ms};
};

TEST_F(OutagesOfGroup, LastFromTheFirstFailedAttemptUntilTheNextAnswer) {
  Serve(5s);
  Fail(12s, 13s);
  Fail(10s, 40s);
  Serve(45s);
  const ServiceLevel& level = After(100s);
  EXPECT_THAT(level.outages, ElementsAre(Outage{10s, 45s}));
  EXPECT_EQ(level.available_per_billion(), 650'000'000U);
}

TEST_F(OutagesOfGroup, NeedMoreThanTheThreshold) {
  Fail(1s, 1100ms);
  Serve(1500ms);
  EXPECT_THAT(After(10s).outages, IsEmpty());
}

TEST_F(OutagesOfGroup, DoNotBeginWithAnAttemptThatALaterAnswerHasOvertaken) {
  Serve(11s);
  Fail(10s, 40s);
  Serve(45s);
  EXPECT_THAT(After(100s).outages, IsEmpty());
}

TEST_F(OutagesOfGroup, EndWithTheLastFailureIfNobodyAsksAgain) {
  Fail(10s, 12s);
  EXPECT_THAT(After(100s).outages, ElementsAre(Outage{10s, 12s}));
}

TEST_F(OutagesOfGroup, AreOpenIfTheRunEndsWhileTheGroupWaits) {
  Fail(10s, 100s);
  EXPECT_THAT(After(100s).outages, ElementsAre(Outage{10s, 100s, true}));
}

TEST_F(OutagesOfGroup, CountOnlyWithinTheFaultPhase) {
  Fail(8s, 9s);
  Serve(15s);
  const ServiceLevel& level = After(10s);
  EXPECT_EQ(level.Longest().length(), 7s);
  EXPECT_EQ(level.unserved, 2s);
}

constexpr WaitReason kBatch{WaitState::kBatch}, kTimeout{WaitState::kTimeout, Culprit::kChance};

WaitSums SumsOf(int waits, Duration in_batch, Duration until_timeout) {
  WaitSums sums;
  const std::array<WaitStep, 2> steps{{{kBatch, 0, in_batch}, {kTimeout, 0, until_timeout}}};
  for (int i = 0; i < waits; ++i) sums.Add(in_batch + until_timeout, steps);
  return sums;
}

TEST(WaitSums, GiveTheMeansOfTheSlowestHundredthOfAllRuns) {
  WaitSums sums = SumsOf(1, 2s, 30s);
  EXPECT_THAT(sums.OfSlowest(), ElementsAre(Pair(kTimeout, 30s), Pair(kBatch, 2s)));
  sums.Add(SumsOf(399, 6s, 0s));
  EXPECT_THAT(sums.OfSlowest(), ElementsAre(Pair(kTimeout, 7500ms), Pair(kBatch, 5s)));
  EXPECT_THAT(WaitSums().OfSlowest(), IsEmpty());
}

}  // namespace
}  // namespace sim::outages_test
