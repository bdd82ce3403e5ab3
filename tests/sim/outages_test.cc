// Which waits of callers prove that the cluster could not serve.
#include "sim/observers/outages.h"

#include <chrono>
#include <initializer_list>

#include "gtest/gtest.h"

namespace sim::outages_test {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using core::TrueTime;

constexpr std::uint32_t kMember = 0, kCaller = 1, kOther = 2;

class OutagesOfCallers : public testing::Test {
 protected:
  OutagesOfCallers() { outages.FaultBegan(TrueTime{}); }
  void Ask(std::initializer_list<Duration> times, std::uint32_t caller = kCaller) {
    for (const Duration time : times) outages.Asked(caller, TrueTime{time});
  }
  void Serve(Duration asked, Duration served, std::uint32_t caller = kCaller) {
    Ask({asked}, caller);
    outages.Served(caller, TrueTime{served});
  }
  [[nodiscard]] ServiceReport At(Duration now) const {
    Outages ended = outages;
    ended.End(TrueTime{now});
    const ServiceLevel& level = ended.level();
    return {.longest = level.Longest().length(),
            .longest_from = level.Longest().from,
            .unserved = level.unserved,
            .storm = level.storm,
            .excused_failures = level.excused,
            .slow_start = ended.slow_start(),
            .unknown = level.unknown};
  }

  Outages outages{{500ms}, 3};
};

TEST_F(OutagesOfCallers, FailuresInARowLastUntilTheLastAttempt) {
  Ask({1s, 3s, 5s});
  Serve(30s, 30s + 10ms);
  EXPECT_EQ(At(40s).longest, 4s);
  EXPECT_EQ(At(40s).longest_from, 1s);
  EXPECT_EQ(At(40s).available_per_billion(), 900'000'000U);
}

TEST_F(OutagesOfCallers, AnElectionAfterTheFailuresExtendsTheOutage) {
  Ask({1s, 3s, 5s});
  outages.Failed(kCaller, TrueTime{5100ms});
  outages.Elected(TrueTime{9s});
  Serve(30s, 30s + 10ms);
  EXPECT_EQ(At(40s).longest, 8s);
}

TEST_F(OutagesOfCallers, AnElectionAfterAnotherFaultExtendsNothing) {
  Ask({1s, 3s, 5s});
  outages.Failed(kCaller, TrueTime{5100ms});
  outages.Disabled(false, TrueTime{8s});
  outages.Elected(TrueTime{9s});
  Serve(30s, 30s + 10ms);
  EXPECT_EQ(At(40s).longest, 4s);
}

TEST_F(OutagesOfCallers, AnAttemptThatFollowsCloselyExtendsTheOutageToItsAnswer) {
  Ask({1s, 3s, 5s});
  Serve(5100ms, 5300ms);
  EXPECT_EQ(At(40s).unserved, 4300ms);
}

TEST_F(OutagesOfCallers, TwoFailuresProveNothing) {
  Ask({1s, 11s});
  Serve(21s, 21s + 10ms);
  EXPECT_EQ(At(40s).longest, 0s);
}

TEST_F(OutagesOfCallers, LossBetweenMembersNeedsMoreFailures) {
  outages = {{500ms, true}, 3};
  outages.FaultBegan(TrueTime{});
  Ask({1s, 2s, 3s, 4s});
  EXPECT_EQ(At(5s).longest, 0s);
  Ask({5s});
  EXPECT_EQ(At(6s).longest, 4s);
}

TEST_F(OutagesOfCallers, ALateAnswerIsAnOutageUnlessItsPacketWasLost) {
  Serve(2s, 4s);
  Serve(5s, 5500ms);
  Ask({10s});
  outages.LostPacket(kCaller, kMember, TrueTime{10s});
  outages.Served(kCaller, TrueTime{20s});
  EXPECT_EQ(At(40s).unserved, 2s);
}

TEST_F(OutagesOfCallers, ALongWaitForALostPacketMayHideAnOutage) {
  Ask({0s});
  outages.LostPacket(kCaller, kMember, TrueTime{0s});
  EXPECT_EQ(At(20s).unserved, 0s);
  EXPECT_EQ(At(20s).unknown, 20s);
}

TEST_F(OutagesOfCallers, AnAnswerToAnotherCallerEndsIt) {
  Ask({1s, 2s});
  Serve(2500ms, 2510ms, kOther);
  Ask({3s, 4s});
  EXPECT_EQ(At(40s).longest, 0s);
}

TEST_F(OutagesOfCallers, TheShareCoversOnlyTheStorm) {
  Ask({4s});
  outages.EndStorm(TrueTime{5s});
  outages.Served(kCaller, TrueTime{50s});
  EXPECT_EQ(At(60s).unserved, 1s);
  EXPECT_EQ(At(60s).storm, 5s);
  EXPECT_EQ(At(60s).longest, 46s);
}

TEST_F(OutagesOfCallers, ASlowStartIsNoOutageUntilAFaultBegins) {
  outages = {{500ms}, 3};
  Serve(0s, 3s);
  EXPECT_EQ(At(40s).longest, 0s);
  EXPECT_EQ(At(40s).slow_start, 3s);
  outages = {{500ms}, 3};
  Ask({0s});
  outages.FaultBegan(TrueTime{1s});
  outages.Served(kCaller, TrueTime{3s});
  EXPECT_EQ(At(40s).longest, 2s);
}

TEST_F(OutagesOfCallers, EachRefusedConnectionOfAnExporterIsAnAttempt) {
  const auto level = [this](Duration now, bool retried) {
    outages.Update(kCaller, CallerUpdateOf(facts::ExporterLevel{10, true, true, retried}), TrueTime{now});
  };
  level(2s, false);
  level(3s, false);  // a further span, while it backs off
  level(7s, true);
  EXPECT_EQ(At(8s).longest, 0s);
  level(14s, true);
  EXPECT_EQ(At(30s).longest, 12s);
}

TEST_F(OutagesOfCallers, ADisabledClusterHasAnOutageWhetherOrNotACallerNoticesIt) {
  outages.Disabled(true, TrueTime{2s});
  outages.Disabled(false, TrueTime{4s});  // nobody has noticed it
  outages.Disabled(true, TrueTime{5s});
  Ask({6s});
  outages.Disabled(false, TrueTime{13s});
  Serve(36s, 36s + 10ms);
  EXPECT_EQ(At(40s).unserved, 10s);
  EXPECT_EQ(At(40s).longest_from, 5s);
}

TEST_F(OutagesOfCallers, AWaitAtAPausedNodeProvesNothingOfTheOthers) {
  Ask({2s});
  outages.MetStoppedNode(kCaller);
  outages.Served(kCaller, TrueTime{4s});
  Serve(5s, 6s);
  EXPECT_EQ(At(40s).unserved, 1s);
}

TEST_F(OutagesOfCallers, AttemptsAtStoppedNodesProveNothingIfTheCallerMovesOn) {
  outages.LetCallersMoveOn();
  for (const Duration time : {1s, 2s, 3s}) {
    Ask({time});
    outages.MetStoppedNode(kCaller);
    outages.Update(kOther, CallerUpdateOf(facts::ExporterLevel{10, true, true, true}), TrueTime{time});
  }
  EXPECT_EQ(At(4s).longest, 0s);
}

TEST_F(OutagesOfCallers, OverlappingProofsCountOnce) {
  Ask({1s, 2s});
  outages.Disabled(true, TrueTime{2500ms});
  Ask({3s});
  outages.Disabled(false, TrueTime{6s});
  Serve(20s, 20s + 10ms);
  EXPECT_EQ(At(40s).unserved, 5s);
}

TEST_F(OutagesOfCallers, OnlyALostPacketExcusesATimeout) {
  Ask({1s});
  outages.TimedOut(kCaller, TrueTime{2s});
  EXPECT_EQ(At(2s).excused_failures, 0U);
  Ask({2s});
  outages.LostPacket(kMember, kCaller, TrueTime{2010ms});
  outages.TimedOut(kCaller, TrueTime{3s});
  EXPECT_EQ(At(3s).excused_failures, 1U);
}

TEST_F(OutagesOfCallers, AStartExcusesRefusalsUntilItsLimitOrTheFirstAnswer) {
  const auto refuse = [this](Duration time) {
    Ask({time});
    outages.Refused(kCaller, TrueTime{time});
    return At(time).excused_failures;
  };
  outages = {{.threshold = 500ms, .start = 1s}, 3};
  EXPECT_EQ(refuse(100ms), 1U);
  EXPECT_EQ(refuse(1100ms), 1U);
  outages = {{.threshold = 500ms, .start = 1s}, 3};
  Serve(100ms, 110ms);
  EXPECT_EQ(refuse(200ms), 0U);
}

TEST_F(OutagesOfCallers, RareFailuresUnderSeparateFaultsAreNoSeriesIfTheOtherKindIsServedBetween) {
  for (const Duration time : {5s, 15s, 25s}) {
    outages.Disabled(false, TrueTime{time});
    Ask({time});
    outages.Refused(kCaller, TrueTime{time + 10ms});
    outages.OtherKindServed(TrueTime{time + 1s});
  }
  EXPECT_EQ(At(30s).longest, 0s);
}

TEST_F(OutagesOfCallers, FailuresUnderOneFaultAreASeriesAlthoughTheOtherKindIsServed) {
  for (const Duration time : {5s, 15s, 25s}) {
    Ask({time});
    outages.Refused(kCaller, TrueTime{time + 10ms});
    outages.OtherKindServed(TrueTime{time + 1s});
  }
  EXPECT_EQ(At(30s).longest, 20s);
}

TEST_F(OutagesOfCallers, AnOutageOfAllRequestsCountsOnlyForAKindThatSuffered) {
  outages.ShareOutage({2s, 4s});
  EXPECT_EQ(At(5s).longest, 0s);
  Ask({6s});
  outages.TimedOut(kCaller, TrueTime{7s});
  outages.ShareOutage({5s, 9s});
  EXPECT_EQ(At(10s).unserved, 3s);
}

TEST_F(OutagesOfCallers, AttemptsThatNeverLeftACollectorProveNothing) {
  const std::uint32_t connection = outages.AddCaller(kCaller);
  for (const Duration time : {1s, 2s, 3s}) {
    Ask({time}, connection);
    outages.FailedAtHome(connection, TrueTime{time});
  }
  EXPECT_EQ(At(4s).longest, 0s);
  Ask({5s, 6s, 7s}, connection);
  EXPECT_EQ(At(8s).longest, 2s);
}

}  // namespace
}  // namespace sim::outages_test
