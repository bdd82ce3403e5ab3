// Queues, retries, batches, the memory limit and load balancing, each with the real component's defaults.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>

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
  tier.memory.measured = false;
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

Tier Balancer(const ResolverConfig& resolver = {}) {
  Tier tier = PlainTier();
  tier.exporters[0].resolver = resolver;
  return tier;
}
std::vector<tracing::GeneratedSpan> Traces(std::uint64_t count) {
  std::vector<tracing::GeneratedSpan> spans;
  for (std::uint64_t trace = 1; trace <= count; ++trace) spans.push_back(SpanOf(trace));
  return spans;
}

TEST(LoadBalancing, TheQueueOfARemovedMemberIsDroppedOrRerouted) {
  for (const bool reroute : {false, true}) {
    Bench balancer(Balancer({.reroute = reroute}));
    balancer.Receive({SpanOf(1)});
    const core::NodeId member = balancer.Take<Export>().at(0).to;
    balancer.peers[core::Number(member)] = kDown;
    balancer.Wait(5s);
    EXPECT_EQ(balancer.Discarded(DiscardReason::kEndpointRemoved), reroute ? 0 : 1);
    const auto sent = balancer.Take<Export>();
    ASSERT_EQ(sent.size(), reroute ? 1U : 0U);
    EXPECT_TRUE(!reroute || sent[0].to != member);
  }
}

TEST(LoadBalancing, APartitionRemovesNobodyAndARemovedMembersRequestsGetOneAttempt) {
  Tier tier = Balancer({.interval = 1s});
  tier.exporters[0].queue.num_consumers = 1;
  Bench balancer(tier);
  balancer.Receive({SpanOf(1)});
  const auto first = balancer.Take<Export>().at(0);
  balancer.peers[core::Number(first.to)] = {.reachable = false};
  balancer.Wait(2s);
  balancer.Receive({SpanOf(1, 2)});
  balancer.peers[core::Number(first.to)] = {.ready = false};
  balancer.Wait(2s);
  balancer.Acknowledge(first);
  EXPECT_EQ(balancer.Take<Export>().at(0).to, first.to);
  balancer.Wait(1min);
  EXPECT_TRUE(balancer.Take<Export>().empty());
  EXPECT_EQ(balancer.Discarded(DiscardReason::kEndpointRemoved), 1);
}

TEST(LoadBalancing, ANewAddressOrAnAddedMemberMovesTraces) {
  Bench balancer(Balancer({.new_address = true, .first_added = 2, .scale_out_at = 10s}));
  const auto shares = [&](core::Duration wait) {
    balancer.Wait(wait);
    balancer.Receive(Traces(300));
    return balancer.Delivered();
  };
  EXPECT_EQ(shares(9s).size(), 2U);
  const auto three = shares(6s);
  EXPECT_EQ(three.size(), 3U);
  EXPECT_EQ(shares(5s), three);
  balancer.peers[0] = kRestarted;
  EXPECT_THAT(shares(5s), testing::AllOf(testing::SizeIs(3), testing::Ne(three)));
}

TEST(LoadBalancing, AServiceHasOneMember) {
  Bench balancer(Balancer({.routing_key = RoutingKey::kService}));
  balancer.Receive(Traces(50));
  EXPECT_THAT(balancer.Delivered(), ElementsAre(50));
}

TEST(LoadBalancing, TheOuterLevelReroutesAndDuplicatesOnlyIfTheInnerIsOff) {
  for (const bool inner : {false, true}) {
    Tier tier = Balancer({.interval = 1s});
    tier.exporters[0].outer = QueueConfig{};
    tier.exporters[0].queue = {.retry = {.enabled = inner}, .enabled = inner};
    Bench balancer(tier);
    balancer.peers[0] = kDown;
    EXPECT_TRUE(balancer.Receive(Traces(50)));
    EXPECT_EQ(balancer.Delivered().size(), 2U);
    balancer.Wait(7500ms);
    const auto again = balancer.Delivered();
    EXPECT_EQ(std::accumulate(again.begin(), again.end(), 0UL), inner ? 0U : 50U);
    EXPECT_EQ(balancer.Announced<facts::CollectorLevel>().back().owed, 0U);
  }
}

TEST(Channel, OnlyGrpcWaitsForItsOwnReconnect) {
  for (const Transport transport : {Transport::kGrpc, Transport::kHttp}) {
    Tier tier = PlainTier();
    tier.exporters[0].queue.transport = transport;
    Bench collector(tier);
    collector.peers.fill(kDown);
    collector.Receive({SpanOf(1)});
    collector.peers.fill(kRestarted);
    collector.Wait(999ms);
    collector.Receive({SpanOf(2)});
    EXPECT_EQ(collector.Delivered().size(), transport == Transport::kHttp ? 1U : 0U);
    collector.Wait(1ms);
    collector.Receive({SpanOf(3)});
    EXPECT_THAT(collector.Delivered(), ElementsAre(1));
  }
}

TEST(Channel, RoundRobinSharesAmongTheReadyAndPickFirstStays) {
  for (const bool pick_first : {false, true}) {
    Tier tier = PlainTier();
    tier.exporters[0].queue.pick_first = pick_first;
    Bench collector(tier);
    collector.peers[0] = kDown;
    std::array<int, 3> requests{};
    for (const auto& span : Traces(6)) collector.Receive({span});
    for (const auto& sent : collector.Take<Export>()) ++requests.at(core::Number(sent.to));
    EXPECT_THAT(requests, ElementsAre(0, pick_first ? 6 : 3, pick_first ? 0 : 3));
  }
}

TEST(SendingQueue, WithoutAQueueOrWithWaitForResultTheSenderGetsTheResult) {
  for (const QueueConfig& queue : {QueueConfig{.enabled = false}, QueueConfig{.wait_for_result = true}}) {
    Tier tier = PlainTier();
    tier.exporters[0].queue = queue;
    Bench collector(tier);
    EXPECT_FALSE(collector.Receive({SpanOf(1)}));
    collector.Delivered();
    EXPECT_EQ(collector.Take<ExportAnswer>().at(0).message.status, ExportStatus::kOk);
    collector.Receive({SpanOf(2)});
    const auto refused = collector.Take<Export>().at(0);
    collector.Hear(refused.to, ExportRefused{refused.message.sequence, true});
    EXPECT_TRUE(collector.Take<ExportRefused>().at(0).message.permanent);
    collector.Receive({SpanOf(3)});
    collector.Wait(tier.sender_timeout);
    EXPECT_EQ(collector.Take<ExportAnswer>().at(0).message.status, ExportStatus::kUnavailable);
  }
}

TEST(SendingQueue, ABlockingQueueStopsTheBatcherAndThenTheReceiver) {
  Tier tier = PlainTier();
  tier.batch = {.send_batch_size = 0};
  tier.exporters[0].queue = {.queue_size = 1, .block_on_overflow = true};
  Bench collector(tier);
  EXPECT_TRUE(collector.Receive(Traces(1)));
  EXPECT_TRUE(collector.Receive(Traces(2)));
  EXPECT_FALSE(collector.Receive(Traces(3)));
  collector.Drain();
  for (const std::size_t spans : {1, 2, 3}) EXPECT_THAT(collector.Delivered(), ElementsAre(spans));
  EXPECT_EQ(collector.Take<ExportAnswer>().at(0).message.status, ExportStatus::kOk);
  EXPECT_TRUE(collector.node().Drained());
}

TEST(SendingQueue, ARequestKeepsItsPlaceUntilItsLastBatchIsSent) {
  Tier tier = PlainTier();
  tier.exporters[0].queue = {
      .queue_size = 5, .sizer = Sizer::kItems, .batch = QueueBatchConfig{.min_size = 3, .max_size = 3}};
  Bench collector(tier);
  EXPECT_TRUE(collector.Receive(Traces(1)));
  EXPECT_TRUE(collector.Receive(Traces(4)));
  EXPECT_THAT(collector.Delivered(), ElementsAre(3));
  EXPECT_FALSE(collector.Receive(Traces(2)));
  collector.Wait(200ms);
  EXPECT_THAT(collector.Delivered(), ElementsAre(2));
  EXPECT_FALSE(collector.Receive(Traces(6)));
  EXPECT_EQ(collector.Discarded(DiscardReason::kTooLarge), 6);
}

TEST(SendingQueue, AFullDiskFailsTheExportAndIsNotWrittenTo) {
  Tier tier = PlainTier();
  tier.exporters[0].queue.persistent = true;
  Bench collector(tier);
  collector.Receive({SpanOf(1)});
  collector.disk_is_full = true;
  EXPECT_FALSE(collector.Receive({SpanOf(2)}));
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
  EXPECT_EQ(collector.Discarded(DiscardReason::kDiskFull), 1);
  EXPECT_EQ(collector.records(), 1U);
  collector.disk_is_full = false;
  EXPECT_TRUE(collector.Receive({SpanOf(2)}));
  collector.Delivered();
  collector.Restart();
  EXPECT_THAT(collector.Delivered(), IsEmpty());
}

TEST(SendingQueue, APlaceThatWasFreedOnAFullDiskIsNotTakenTwiceAfterARestart) {
  Tier tier = PlainTier();
  tier.exporters[0].queue = {.queue_size = 1, .persistent = true};
  Bench collector(tier);
  collector.Receive({SpanOf(1)});
  collector.disk_is_full = true;
  collector.Delivered();
  collector.disk_is_full = false;
  EXPECT_TRUE(collector.Receive({SpanOf(2), SpanOf(3)}));
  collector.Restart();
  EXPECT_THAT(collector.Delivered(), ElementsAre(2));
}

TEST(SendingQueue, AShutdownWaitsForAnAssembledTraceThatAFullQueueBlocks) {
  Tier tier = PlainTier();
  tier.assemble = {.quiet = 100ms, .policies = {.latency = 0s}};
  tier.exporters[0].queue = {.queue_size = 1, .block_on_overflow = true};
  Bench collector(tier);
  for (const std::uint64_t trace : {1, 2}) {
    collector.Receive({SpanOf(trace)});
    collector.Wait(1s);
  }
  collector.Drain();
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
  EXPECT_TRUE(collector.node().Drained());
}

TEST(Batcher, ItsTimerRunsWhileItIsEmpty) {
  Tier tier = PlainTier();
  tier.batch.emplace();
  Bench collector(tier);
  collector.Wait(550ms);
  collector.Receive({SpanOf(1)});
  collector.Wait(50ms);
  EXPECT_THAT(collector.Delivered(), ElementsAre(1));
}

TEST(TierNode, IsKilledAboveItsContainersLimit) {
  Tier tier = PlainTier();
  tier.memory = {.span_bytes = 100, .measured = false, .container_limit = 200};
  Bench collector(tier);
  collector.Receive(Traces(2));
  EXPECT_EQ(collector.kills, 0);
  collector.Receive(Traces(1));
  EXPECT_EQ(collector.kills, 1);
  EXPECT_EQ(collector.Discarded(DiscardReason::kOutOfMemory), 3);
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
  sent.content.Open() = {Fetch{7, {}}};
  ASSERT_TRUE(core::FromWire(core::ToWire(sent), read));
  EXPECT_EQ(core::Text(read), "TierMessage{Fetch{7 []}}");
}

}  // namespace
}  // namespace collector::tiers::exporting_test
