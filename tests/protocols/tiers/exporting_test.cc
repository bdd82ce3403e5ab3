// Queues, retries, batches, the memory limit and load balancing, each with the real component's defaults.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocols/collector/tiers/routing.h"
#include "protocols/core/wire.h"
#include "tests/protocols/tiers/bench.h"

namespace collector::tiers::exporting_test {
namespace {

using namespace std::chrono_literals;
using facts::DiscardReason;
using testing::ElementsAre;
using testing::IsEmpty;

TEST(SendingQueue, HoldsAThousandRequestsWithTenInFlight) {
  Bench collector(PlainTier());
  for (std::uint64_t trace = 1; trace <= 1000; ++trace) ASSERT_TRUE(collector.Receive({SpanOf(trace)}));
  EXPECT_FALSE(collector.Receive({SpanOf(1001)}));
  EXPECT_EQ(collector.Delivered().size(), 10U);
  EXPECT_TRUE(collector.Receive({SpanOf(1001)}));
}

TEST(SendingQueue, BacksOffExponentiallyAndGivesUpAfterFiveMinutes) {
  Bench collector(PlainTier());
  collector.Receive({SpanOf(1)});
  collector.Wait(250s);
  EXPECT_EQ(collector.Discarded(DiscardReason::kGaveUp), 0);
  collector.Wait(55s);
  EXPECT_EQ(collector.Discarded(DiscardReason::kGaveUp), 1);
  const auto attempts = collector.Announced<facts::ExportAttempted>();
  const std::vector<core::Duration> intervals{5s, 7500ms, 11250ms, 16875ms, 25312ms, 30s, 30s};
  for (std::size_t i = 0; i < intervals.size(); ++i) {
    const core::Duration wait = attempts.at(i + 1).at - attempts[i].at - 5s;
    EXPECT_TRUE(wait >= intervals[i] / 2 && wait <= intervals[i] * 3 / 2) << i;
  }
}

TEST(SendingQueue, HonoursRetryAfterThenTriesTheNextReceiver) {
  Bench collector(PlainTier());
  collector.Receive({SpanOf(1)});
  const auto first = collector.Take<Export>().at(0);
  collector.Hear(first.to, ExportRefused{first.message.sequence, false, 60s});
  collector.Wait(59s);
  EXPECT_TRUE(collector.Take<Export>().empty());
  collector.Wait(1s);
  const auto second = collector.Take<Export>().at(0);
  EXPECT_NE(second.to, first.to);
  collector.Hear(second.to, ExportRefused{second.message.sequence, true});
  EXPECT_EQ(collector.Discarded(DiscardReason::kRefused), 1);
}

TEST(SendingQueue, ARepeatedAnswerDoesNotAcknowledgeTheNextRequest) {
  Bench collector(PlainTier());
  collector.Receive({SpanOf(1)});
  const auto first = collector.Take<Export>().at(0);
  collector.Acknowledge(first);
  collector.Receive({SpanOf(2)});
  collector.Acknowledge(first);
  EXPECT_EQ(collector.Announced<facts::SpanForwarded>().size(), 1U);
}

TEST(SendingQueue, RestartRequeuesInFlightRequestsLast) {
  Tier tier = PlainTier();
  tier.exporters[0].queue = {.num_consumers = 1, .persistent = true};
  Bench collector(tier);
  collector.Receive({SpanOf(1)});
  collector.Receive({SpanOf(2), SpanOf(3)});
  collector.Restart();
  EXPECT_THAT(collector.Delivered(), ElementsAre(2));
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
  collector.Restart();
  EXPECT_THAT(collector.Delivered(), IsEmpty());
}

TEST(SendingQueue, ShutdownEndsRetriesAndOnlyAPersistentQueueKeepsSpans) {
  for (const bool persistent : {false, true}) {
    Tier tier = PlainTier();
    tier.exporters[0].queue.persistent = persistent;
    Bench collector(tier);
    collector.Receive({SpanOf(1)});
    collector.Drain();
    EXPECT_FALSE(collector.Receive({SpanOf(2)}));
    EXPECT_FALSE(collector.node().Drained());
    collector.Wait(5s);
    EXPECT_TRUE(collector.node().Drained());
    collector.Stop();
    collector.Restart();
    EXPECT_EQ(collector.Discarded(DiscardReason::kShutdown), persistent ? 0 : 1);
    EXPECT_EQ(collector.Delivered().size(), persistent ? 1U : 0U);
  }
}

TEST(TierReceiver, RejectsSpansWithoutIdsAndTakesTheRest) {
  Bench collector(PlainTier());
  collector.Hear(kApplication, Export{1, BatchOf({SpanOf(1), SpanOf(0), SpanOf(1, 0)})});
  EXPECT_EQ(collector.Take<ExportAnswer>().at(0).message.rejected, 2U);
  EXPECT_EQ(collector.Discarded(DiscardReason::kRejected), 2);
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
}

TEST(Batcher, SendsBySizeOrByTimeAndDropsSpansIfTheQueueIsFull) {
  Tier tier = PlainTier();
  tier.batch = {.send_batch_size = 2, .send_batch_max_size = 3};
  tier.exporters[0].queue.queue_size = 1;
  Bench collector(tier);
  collector.Receive({SpanOf(1), SpanOf(2), SpanOf(3), SpanOf(4)});
  EXPECT_THAT(collector.Delivered(), ElementsAre(3));
  collector.Wait(199ms);
  EXPECT_THAT(collector.Delivered(), IsEmpty());
  collector.Wait(1ms);
  EXPECT_TRUE(collector.Receive({SpanOf(5), SpanOf(6)}));
  EXPECT_EQ(collector.Discarded(DiscardReason::kQueueFull), 2);
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
}

TEST(MemoryLimiter, StartsAndStopsRefusingOnlyAtAPeriodicCheck) {
  Tier tier = PlainTier();
  tier.memory_limiter = {.soft_limit = 1, .check_interval = 1s};
  Bench collector(tier);
  EXPECT_TRUE(collector.Receive({SpanOf(1)}));
  EXPECT_TRUE(collector.Receive({SpanOf(2)}));
  collector.Wait(1s);
  EXPECT_FALSE(collector.Receive({SpanOf(3)}));
  EXPECT_THAT(collector.Delivered(), ElementsAre(1, 1));
  collector.Wait(1s);
  EXPECT_TRUE(collector.Receive({SpanOf(3)}));
}

TEST(LoadBalancing, RemovingAMemberMovesOnlyItsOwnTraces) {
  int moved = 0;
  for (std::uint64_t trace = 1; trace <= 4000; ++trace) {
    const std::uint32_t before = RouteTrace({0, trace}, 0b1111), after = RouteTrace({0, trace}, 0b1011);
    ASSERT_EQ(before != after, before == 2);
    moved += before != after;
  }
  EXPECT_NEAR(moved, 1000, 100);
}

TEST(LoadBalancing, TheQueueOfARemovedMemberIsDroppedOrRerouted) {
  const std::uint32_t silent = RouteTrace({0, 1}, 0b111);
  const core::NodeId ready{(silent + 1) % 3};
  for (const bool reroute : {false, true}) {
    Tier tier = PlainTier();
    tier.exporters[0].resolver = {.reroute = reroute};
    Bench balancer(tier);
    balancer.Receive({SpanOf(1)});
    for (int tenth = 0; tenth < 61; ++tenth) {
      balancer.Wait(100ms);
      for (const auto& probe : balancer.Take<Probe>()) balancer.HearPeer({Ready{probe.message.round}}, ready);
    }
    EXPECT_EQ(balancer.Discarded(DiscardReason::kEndpointRemoved), reroute ? 0 : 1);
    EXPECT_EQ(balancer.Take<Export>().back().to, reroute ? ready : core::NodeId{silent});
  }
}

TEST(TierNode, CopyIsIndependentOfTheOriginal) {
  Bench collector(PlainTier());
  const Node copy = collector.node();
  EXPECT_EQ(core::FingerprintOf(copy), core::FingerprintOf(collector.node()));
  collector.Receive({SpanOf(1)});
  EXPECT_EQ(core::Text(copy.pipeline), "Running, 0 spans");
  EXPECT_NE(core::FingerprintOf(copy), core::FingerprintOf(collector.node()));
}

TEST(TierNode, BoxedMessageSurvivesEncodingAndDecoding) {
  TierMessage sent, read;
  sent.content.Open() = {Probe{7}};
  ASSERT_TRUE(core::FromWire(core::ToWire(sent), read));
  EXPECT_EQ(core::Text(read), "TierMessage{Probe{7}}");
}

}  // namespace
}  // namespace collector::tiers::exporting_test
