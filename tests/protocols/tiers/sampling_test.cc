// Grouping by trace, tail sampling, and the hand-over between samplers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocols/collector/tiers/routing.h"
#include "tests/protocols/tiers/bench.h"

namespace collector::tiers::sampling_test {
namespace {

using namespace std::chrono_literals;
using facts::DiscardReason;
using testing::ElementsAre;
using testing::IsEmpty;

// The policy keeps traces that last at least a second.
Tier Sampling(TailSamplingConfig config, std::uint32_t nodes = 1) {
  Tier tier = PlainTier(nodes);
  config.policies.latency = 1s;
  tier.tail_sampling = config;
  return tier;
}

TEST(GroupByTrace, ReleasesASecondAfterTheFirstSpanAndForgets) {
  Tier tier = PlainTier();
  tier.groupbytrace = {.num_traces = 1};
  Bench collector(tier);
  collector.Receive({SpanOf(7), SpanOf(1, 1)});
  EXPECT_EQ(collector.Discarded(DiscardReason::kEvicted), 1);
  collector.Wait(999ms);
  collector.Receive({SpanOf(1, 2)});
  collector.Wait(1ms);
  collector.Receive({SpanOf(1, 3)});
  EXPECT_THAT(collector.Delivered(), ElementsAre(2));
  collector.Drain();
  EXPECT_EQ(collector.Discarded(DiscardReason::kShutdown), 1);
}

TEST(TailSampler, DecidesAtTheTickAfterThirtySecondsAndLateSpansFollow) {
  Bench collector(Sampling({}));
  collector.Receive({SpanOf(1), SpanOf(2)});
  collector.Wait(30s);
  collector.Receive({SpanOf(1, 2, 1, 1s)});
  EXPECT_THAT(collector.Delivered(), IsEmpty());
  collector.Wait(1s);
  collector.Receive({SpanOf(1, 3), SpanOf(2, 2, 1, 1s)});
  EXPECT_THAT(collector.Delivered(), ElementsAre(2, 1));
  EXPECT_EQ(collector.Discarded(DiscardReason::kSampledOut), 2);
}

TEST(TailSampler, OnlyALargeEnoughCacheRemembersAnEvictedDecision) {
  for (const std::uint32_t cache : {0, 1, 2}) {
    Bench collector(Sampling({.num_traces = 1, .non_sampled_cache_size = cache}));
    for (const auto& span : {SpanOf(1), SpanOf(2), SpanOf(1, 2, 1, 1s)}) {
      collector.Receive({span});
      collector.Wait(31s);
    }
    EXPECT_EQ(collector.Delivered().size(), cache == 2 ? 0U : 1U) << cache;
  }
}

TEST(TailSampler, EvictsTheOldestAndDecidesOrDropsTheRestAtAShutdown) {
  for (const bool drop : {false, true}) {
    Bench collector(Sampling({.num_traces = 1, .drop_pending_traces_on_shutdown = drop}));
    collector.Receive({SpanOf(1), SpanOf(1, 2), SpanOf(2, 1, 0, 1s)});
    EXPECT_EQ(collector.Discarded(DiscardReason::kEvicted), 2);
    collector.Drain();
    EXPECT_EQ(collector.Delivered().size(), drop ? 0U : 1U);
    EXPECT_EQ(collector.Discarded(DiscardReason::kShutdown), drop ? 1 : 0);
  }
}

TEST(TailSampler, ACachedDecisionMakesRoomEvenBehindAnUncachedOne) {
  Bench collector(Sampling({.num_traces = 2, .non_sampled_cache_size = 1}));
  collector.Receive({SpanOf(1, 1, 0, 1s)});
  for (const std::uint64_t trace : {2, 3, 2, 3, 2}) {
    collector.Receive({SpanOf(trace)});
    collector.Wait(31s);
  }
  collector.Receive({SpanOf(1, 2), SpanOf(3), SpanOf(4)});
  EXPECT_EQ(collector.Announced<facts::CollectorLevel>().back().undecided, 2U);
  EXPECT_EQ(collector.Discarded(DiscardReason::kSampledOut), 5);
  EXPECT_EQ(collector.Discarded(DiscardReason::kEvicted), 0);
}

TEST(TailSampler, DropsATraceAboveTheMaximumSize) {
  Bench collector(Sampling({.maximum_trace_bytes = 150}));
  collector.Receive({SpanOf(1, 1, 0, 1s), SpanOf(2, 1, 0, 1s), SpanOf(2, 2), SpanOf(2, 3)});
  collector.Wait(31s);
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
  EXPECT_GT(collector.Discarded(DiscardReason::kTooLarge), 0);
}

std::uint64_t TraceOfShard(std::uint32_t shard, std::uint64_t after = 0) {
  while (RouteTrace({0, ++after}, 0b11) != shard) continue;
  return after;
}

TEST(HandOver, LeavingMemberHandsOverDecisionsAndSpansAndOwnsNoShardAfterRestart) {
  const std::uint64_t decided = TraceOfShard(0), pending = TraceOfShard(0, decided);
  Bench collector(Sampling({.hand_over = true}, 2));
  collector.Receive({SpanOf(decided)});
  collector.Wait(31s);
  collector.Receive({SpanOf(pending)});
  collector.HearPeer({Heartbeat{true, {{0, 0}, {0, 1}}}});
  collector.Drain();
  collector.Wait(0s);
  EXPECT_EQ(collector.Take<TakeShard>().at(0).message.decisions.at(0).trace.low, decided);
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
  EXPECT_FALSE(collector.node().Drained());
  collector.HearPeer({Heartbeat{true, {{1, 1}, {0, 1}}}});
  EXPECT_TRUE(collector.node().Drained());
  collector.Restart();
  collector.Receive({SpanOf(pending, 2)});
  EXPECT_EQ(collector.Take<Export>().at(0).to, kPeer);
}

TEST(HandOver, ShardBringsItsDecisionsReturnsToItsOwnerAndIsNotTakenTwice) {
  const std::uint64_t trace = TraceOfShard(1);
  const TakeShard take{1, 1, {{{0, trace}, false}}};
  Bench collector(Sampling({.hand_over = true}, 2));
  collector.HearPeer({take});
  collector.Receive({SpanOf(trace)});
  EXPECT_EQ(collector.Discarded(DiscardReason::kSampledOut), 1);
  collector.HearPeer({Heartbeat{true, {{0, 0}, {1, 0}}}});
  collector.Wait(0s);
  EXPECT_EQ(collector.Take<TakeShard>().at(0).message.epoch, 2U);
  collector.HearPeer({take});
  collector.Receive({SpanOf(trace, 2)});
  EXPECT_EQ(collector.Take<Export>().at(0).to, kPeer);
}

}  // namespace
}  // namespace collector::tiers::sampling_test
