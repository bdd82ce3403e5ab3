// The assembler: when and how it decides about a trace, and that the decision is final.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/protocols/tiers/bench.h"

namespace collector::tiers::assembling_test {
namespace {

using namespace std::chrono_literals;
using facts::DiscardReason;
using testing::ElementsAre;
using testing::IsEmpty;

using facts::TraceVerdict;

// A trace is quiet after 10 s and overdue after 60 s. The policy keeps traces that last at least a second.
Tier Assembling(std::uint32_t nodes = 1) {
  Tier tier = PlainTier(nodes);
  tier.assemble = {.policies = {.latency = 1s}};
  tier.exporters[0].queue.timeout = 1h;
  return tier;
}

std::vector<TraceVerdict> Verdicts(const Bench& collector) {
  std::vector<TraceVerdict> verdicts;
  for (const auto& fact : collector.Announced<facts::TraceFinalized>()) verdicts.push_back(fact.verdict);
  return verdicts;
}
tracing::Decision Proposed(Bench& collector) {
  return tracing::DecodeDecisions(collector.Take<Export>().at(0).message.batch).at(0);
}

TEST(Assembler, ClockSkewMakesAFastTraceLookSlowUnlessAdjusted) {
  const auto at = [](std::uint64_t id, std::uint64_t parent, std::uint64_t second) {
    return tracing::GeneratedSpan{{0, 1}, {id}, {parent}, second * 1'000'000'000, second * 1'000'000'000 + 5};
  };
  for (const bool adjusts : {false, true}) {
    Tier tier = Assembling();
    tier.assemble->adjust_clocks = adjusts;
    Bench collector(tier);
    collector.Receive({at(3, 0, 9), at(2, 3, 8), at(1, 2, 8)});
    collector.Wait(15s);
    EXPECT_EQ(collector.Discarded(DiscardReason::kSampledOut), adjusts ? 3 : 0);
  }
}

TEST(Assembler, ARootIsNotCompleteUntilItsTraceIsQuiet) {
  Bench collector(Assembling());
  collector.Receive({SpanOf(1)});
  collector.Wait(9s);
  collector.Receive({SpanOf(1), SpanOf(1, 2, 1, 1s)});
  collector.Wait(9s);
  EXPECT_THAT(Verdicts(collector), IsEmpty());
  collector.Wait(4s);
  EXPECT_THAT(Verdicts(collector), ElementsAre(TraceVerdict::kComplete));
  EXPECT_THAT(collector.Delivered(), ElementsAre(2));
  EXPECT_EQ(collector.Discarded(DiscardReason::kDuplicate), 1);
}

TEST(Assembler, ATraceIsNotCompleteWhileASpanHasOnlyStarted) {
  Bench collector(Assembling());
  tracing::GeneratedSpan started = SpanOf(1);
  started.end_nanos = 0;
  collector.Receive({started});
  collector.Wait(20s);
  EXPECT_THAT(Verdicts(collector), IsEmpty());
  collector.Receive({SpanOf(1)});
  collector.Wait(13s);
  EXPECT_THAT(Verdicts(collector), ElementsAre(TraceVerdict::kComplete));
}

TEST(Assembler, OrphanTimesOutAndItsLateParentFollowsTheDecisionAfterARestart) {
  Bench collector(Assembling());
  collector.Receive({SpanOf(1, 2, 1, 1s)});
  collector.Wait(59s);
  EXPECT_THAT(Verdicts(collector), IsEmpty());
  collector.Wait(4s);
  EXPECT_THAT(Verdicts(collector), ElementsAre(TraceVerdict::kTimedOut));
  collector.Restart();
  collector.Receive({SpanOf(1)});
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
}

TEST(Assembler, SpansSurviveARestartAndACycleIsMalformed) {
  Bench collector(Assembling());
  collector.Receive({SpanOf(1, 1, 2), SpanOf(1, 2, 1)});
  collector.Restart();
  collector.Wait(13s);
  EXPECT_THAT(Verdicts(collector), ElementsAre(TraceVerdict::kMalformed));
}

TEST(Assembler, NoCrashLosesATraceOnItsWayToAStandby) {
  Tier tier = Assembling();
  tier.exporters[0].queue.persistent = true;
  tier.exporters.push_back(tier.exporters[0]);
  tier.exporters[0].queue.queue_size = 1;
  tier.exporters[1].standby = true;
  // The first trace fills the first queue. The second has two spans.
  const auto release_both = [](Bench& collector) {
    collector.Receive({SpanOf(1, 1, 0, 1s)});
    collector.Wait(15s);
    collector.Receive({SpanOf(2, 1, 0, 1s), SpanOf(2, 2, 1)});
    const std::size_t acknowledged = collector.records();
    collector.Wait(15s);
    return acknowledged;
  };
  Bench unharmed(tier);
  const std::size_t acknowledged = release_both(unharmed);
  ASSERT_EQ(unharmed.Discarded(DiscardReason::kQueueFull), 2);
  for (std::size_t records = acknowledged; records <= unharmed.records(); ++records) {
    Bench collector(tier);
    release_both(collector);
    collector.Crash(records);
    collector.Wait(15s);
    EXPECT_THAT(collector.Delivered(), testing::Contains(2)) << records << " records survived";
  }
}

TEST(Assembler, SilentPeerMakesTheVerdictUnknownAndTheTraceIsKept) {
  Bench collector(Assembling(2));
  collector.Receive({SpanOf(1)});
  collector.Wait(65s);
  const tracing::Decision proposed = Proposed(collector);
  EXPECT_EQ(proposed.verdict, TraceVerdict::kUnknown);
  EXPECT_TRUE(proposed.keep);
}

TEST(Assembler, ProposesFromAllPartsAndFollowsTheFirstLoggedDecision) {
  Bench collector(Assembling(2));
  collector.Receive({SpanOf(1)});
  collector.Wait(10s);
  const Part part{{0, 1}, true, {{BatchOf({SpanOf(1, 2, 1, 1s)}).spans()[0]}}};
  collector.HearPeer({Fetched{collector.Take<Fetch>().at(0).message.round, {part}, {}}});
  collector.Wait(0s);
  const tracing::Decision own = Proposed(collector);
  EXPECT_TRUE(own.keep && own.spans == 2 && own.verdict == TraceVerdict::kComplete);
  EXPECT_THAT(Verdicts(collector), IsEmpty());

  core::FingerprintMap<tracing::Decision> log;
  KeepFirstDecisions(tracing::EncodeDecisions({{{0, 1}, false, TraceVerdict::kTimedOut, 1, {kPeer, 1}}}), log);
  collector.Hear(kBackendNodes[0], DecisionsLogged{KeepFirstDecisions(tracing::EncodeDecisions({own}), log)});
  EXPECT_THAT(Verdicts(collector), ElementsAre(TraceVerdict::kTimedOut));
  EXPECT_EQ(collector.Discarded(DiscardReason::kSampledOut), 1);
}

}  // namespace
}  // namespace collector::tiers::assembling_test
