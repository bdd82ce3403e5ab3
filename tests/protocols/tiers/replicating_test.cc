// The replicated store: when it acknowledges, which messages it sends to its peers, and how it merges several reports
// of a span.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocols/collector/tiers/pipeline.h"
#include "protocols/tracing/otlp.h"
#include "tests/protocols/tiers/bench.h"

namespace collector::tiers::replicating_test {
namespace {

using namespace std::chrono_literals;
using Acks = ReplicateConfig::Acks;
using testing::IsEmpty;
using testing::SizeIs;

// Two regions: kSelf with kNeighbour, and kPeer with one more.
constexpr core::NodeId kNeighbour{5};
Tier Replicating(const ReplicateConfig& config) {
  Tier tier = PlainTier(4);
  tier.regions = 2;
  tier.exporters.clear();
  tier.store = {.destination = tier.destinations, .replicate = config};
  return tier;
}

const Replica& ReplicaOf(const Bench& collector) { return collector.node().pipeline.get()->replica; }
const TraceRecord& RecordOf(const Bench& collector) { return ReplicaOf(collector).records.traces.at({0, 1}); }
Update UpdateOf(core::NodeId writer, std::uint64_t number, const tracing::Batch& batch) {
  return {{writer, 1}, number, {core::WallTime{1s * number}, 0, writer}, 100 * number, batch};
}

TEST(Replica, AcknowledgesWhenTheRequiredReplicasHaveTheWrite) {
  EXPECT_TRUE(Bench(Replicating({Acks::kNode})).Receive({SpanOf(1)}));
  for (const Acks acks : {Acks::kRegion, Acks::kRemote}) {
    Bench collector(Replicating({acks}));
    EXPECT_FALSE(collector.Receive({SpanOf(1)}));
    EXPECT_FALSE(collector.Receive({SpanOf(1)}));  // a duplicate is not acknowledged either
    collector.HearPeer({Pull{ReplicaOf(collector).versions}}, kNeighbour);
    EXPECT_THAT(collector.Take<ExportAnswer>(), SizeIs(acks == Acks::kRegion ? 1 : 0));
    collector.HearPeer({Pull{ReplicaOf(collector).versions}}, kPeer);
    EXPECT_THAT(collector.Take<ExportAnswer>(), SizeIs(acks == Acks::kRegion ? 0 : 1));
  }
}

TEST(Replica, ForwardsAnUpdateUnchangedAndThenStopsPushing) {
  Bench collector(Replicating({}));
  const Update update = UpdateOf(kPeer, 1, BatchOf({SpanOf(1)}));
  collector.HearPeer({Push{{update}}});
  collector.Restart();
  collector.HearPeer({Pull{}}, kNeighbour);
  EXPECT_EQ(core::FingerprintOf(collector.Take<Push>().at(0).message), core::FingerprintOf(Push{{update}}));
  collector.HearPeer({Pull{ReplicaOf(collector).versions}}, kNeighbour);
  collector.HearPeer({Push{{update}}});
  EXPECT_THAT(collector.Take<TierMessage>(), IsEmpty());
  collector.Wait(1min);
  EXPECT_THAT(collector.Take<Push>(), IsEmpty());
}

TEST(Replica, PullsImmediatelyAfterAGap) {
  Bench collector(Replicating({}));
  collector.HearPeer({Push{{UpdateOf(kPeer, 2, BatchOf({SpanOf(1)}))}}});
  EXPECT_TRUE(collector.Take<Pull>().at(0).message.versions.empty());
}

TEST(Replica, MergesTheFieldsOfASpanInEitherOrder) {
  const auto report = [](core::NodeId writer, const char* name, std::uint64_t end) {
    auto request = tracing::Decode(BatchOf({SpanOf(1)}));
    auto& span = *request.mutable_resource_spans(0)->mutable_scope_spans(0)->mutable_spans(0);
    span.set_name(name);
    span.set_end_time_unix_nano(end);
    span.add_attributes()->set_key(name);
    span.add_events()->set_name(name);
    span.add_links()->set_span_id(tracing::ToBytes(tracing::SpanId{0x1FF}));
    if (end != 0) span.mutable_status()->set_code(faultline::otlp::Status::STATUS_CODE_ERROR);
    return UpdateOf(writer, 1, *tracing::Batch::FromRequest(request));
  };
  const Update ended = report(kPeer, "ended", 2000), later = report(kNeighbour, "running", 0);
  Bench one(Replicating({})), other(Replicating({}));
  one.HearPeer({Push{{ended, later}}});
  other.HearPeer({Push{{later, ended}}});
  EXPECT_TRUE(RecordOf(one).spans == RecordOf(other).spans);
  const convergence::VersionedSpan& span = RecordOf(one).spans.begin()->second;
  EXPECT_EQ(span.name.value, "running");
  EXPECT_EQ(span.end_nanos.value(), 2000);
  EXPECT_EQ(span.status.value.code, convergence::StatusCode::kError);
  EXPECT_EQ(span.attributes.entries.size(), 2);
  EXPECT_EQ(span.events.elements.size(), 2);
  EXPECT_EQ(span.links.elements.begin()->id.value, 0x1FF);
}

TEST(Replica, LastWriteWinsDiscardsOnlyConcurrentReports) {
  Bench collector(Replicating({.last_write_wins = true}));
  collector.Receive({SpanOf(1, 1)});
  collector.Receive({SpanOf(1, 2)});
  EXPECT_EQ(RecordOf(collector).reports, 2);
  collector.HearPeer({Push{{UpdateOf(kPeer, 1, BatchOf({SpanOf(1, 3)}))}}});
  EXPECT_EQ(RecordOf(collector).reports, 1);
}

TEST(RegionalTier, NodeExportsOnlyToReceiversInItsRegion) {
  Tier tier = PlainTier();
  tier.exporters[0].receivers = {4, 6};
  tier.exporters[0].regions = 3;
  Bench collector(tier);
  collector.Receive({SpanOf(1)});
  collector.Wait(2min);
  core::Set<std::uint32_t> asked;
  for (const auto& sent : collector.Take<Export>()) asked.insert(core::Number(sent.to));
  EXPECT_THAT(asked, testing::ElementsAre(6, 9));
}

}  // namespace
}  // namespace collector::tiers::replicating_test
