// Settled spans take little memory, and later facts about them are still judged and counted.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/collector/tiers/topology.h"
#include "tests/harness/typed.h"
#include "tests/paths.h"
#include "tools/binding/collector_checker.h"
#include "tools/binding/tallies/tier_tally.h"

namespace settled_spans_test {
namespace {

using facts::kBackend;
using testing::HasSubstr;

constexpr core::NodeId kStore{0}, kSampler{1}, kOtherSampler{2}, kApplication{3};
constexpr std::uint64_t kSpans = std::uint64_t{2} * invariants::SpanIndex::kWholeFingerprints;

struct Node {
  using Request = core::None;
  using Fact =
      core::JoinVariants<std::variant<facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped, facts::SpanStored,
                                      facts::SpanAcknowledged, facts::StoreEmptied, facts::StoreShared>,
                         facts::OfTiers>;
};

core::Fingerprint Content(std::uint64_t span) { return core::FingerprintOf(span); }

collector::tiers::Topology TwoSamplers() {
  collector::tiers::Topology topology;
  collector::tiers::Tier& tier = topology.tiers.emplace_back();
  tier.nodes = {1, 2};
  tier.destinations = kBackend;
  tier.tail_sampling.emplace();
  return topology;
}

// Each span is a trace. Span 0 was lost, and the others are stored.
struct SettledSpans : testing::Test {
  SettledSpans() {
    checker.OnEngineFact(facts::kNobody, facts::BehindTiers{});
    checker.OnEngineFact(kStore, facts::InCore{});
    for (const core::NodeId node : {kSampler, kOtherSampler}) Tell(node, facts::CollectorStarted{0, kBackend, true});
    for (std::uint64_t span = 0; span < kSpans; ++span) {
      Emit(span, span);
      Tell(kSampler, facts::TraceDecided{{0, span}, true, {kSampler, span}});
      span == 0 ? Discard(span, facts::DiscardReason::kGaveUp) : Deliver(span);
    }
  }

  void Tell(core::NodeId node, const Node::Fact& fact) { checker.OnFact(node, core::Any::In<Node::Fact>(fact)); }
  void Emit(std::uint64_t span, std::uint64_t trace) {
    Tell(kApplication, facts::SpanEmitted{Content(span), {0, trace}, 1, 0});
    checker.OnEngineFact(kSampler, facts::SpanCarried{Content(span)});
    Tell(kSampler, facts::SpanAccepted{Content(span), kBackend, true});
    Tell(kApplication, facts::SpanConfirmed{Content(span)});
  }
  void Discard(std::uint64_t span, facts::DiscardReason reason) {
    Tell(kSampler, facts::SpanDiscarded{Content(span), kBackend, reason});
  }
  void Store(std::uint64_t span) {
    checker.OnEngineFact(kStore, facts::SpanCarried{Content(span)});
    Tell(kStore, facts::SpanStored{Content(span), {0, span}, 1, 0});
    Tell(kStore, facts::SpanAcknowledged{Content(span)});
  }
  void Deliver(std::uint64_t span) {
    Store(span);
    Tell(kSampler, facts::SpanForwarded{Content(span), kBackend, kStore});
  }
  std::string Violation(std::string_view name) {
    for (const auto& seat : panel.seats()) {
      if (seat.name == name) return seat.monitor->violation;
    }
    return "does not apply";
  }
  const invariants::SpanLedger& ledger() const { return panel.logs().ledger(); }

  collector::tiers::Topology topology = TwoSamplers();
  tools::TierTally tiers{topology};
  tools::CollectorChecker checker{
      harness::AnnouncerOf<Node>(true), {invariants::TagOf<facts::DecisionsCached>()}, {&tiers}};
  invariants::Panel& panel = checker.panel();
};

TEST_F(SettledSpans, ShareOneRecordForEachOutcome) {
  int records = 0;
  ledger().spans.ForEachRecord([&](const auto&, std::uint64_t) { ++records; });
  EXPECT_EQ(records, 2);
  EXPECT_EQ(ledger().spans.size(), kSpans);
  EXPECT_EQ(ledger().spans.Find(Content(7))->trace, (facts::TraceId{0, 7}));
  EXPECT_EQ(ledger().spans.Find(Content(kSpans)), nullptr);
  panel.AtEnd();
  EXPECT_THAT(Violation("end-to-end-delivery"),
              HasSubstr(core::Texts(Content(0), " of the trace ", facts::TraceId{}, " was lost at n1 (gave_up)")));
}

TEST_F(SettledSpans, ALateCopyCuresALossAndADuplicateCountsOnce) {
  Tell(kStore, facts::StoreShared{});
  Store(0);
  Emit(1, 1);
  Deliver(1);
  checker.OnEngineFact(kStore, facts::Crashed{});
  panel.AtEnd();
  EXPECT_EQ(panel.broken(), nullptr);
  EXPECT_EQ(checker.tally().Counts().duplicates, 1U);
  EXPECT_EQ(checker.tally().Counts().stored, kSpans);
  const sim::TierCounts counts = tiers.Counts(ledger());
  EXPECT_EQ(counts.destinations[0].stored, kSpans);
  EXPECT_TRUE(counts.destinations[0].lost.empty());
  EXPECT_EQ(counts.traces.whole, kSpans);
  EXPECT_EQ(counts.traces.late, 0U);
}

TEST_F(SettledSpans, ALateSpanAndASecondDecisionMeetTheFirstDecision) {
  Emit(kSpans, 1);
  Tell(kOtherSampler, facts::TraceDecided{{0, 1}, false, {kOtherSampler, 1}});
  Discard(kSpans, facts::DiscardReason::kSampledOut);
  Tell(kSampler, facts::TraceDecided{{0, 2}, true, {kSampler, kSpans}});
  Tell(kOtherSampler, facts::TraceDecided{{0, 3}, true, {kSampler, 3}});  // it adopts the first decision
  EXPECT_THAT(Violation("atomic-decision"), HasSubstr("n1 decided to keep"));
  const sim::TraceCounts traces = tiers.Counts(ledger()).traces;
  EXPECT_THAT((std::array{traces.late, traces.partial, traces.split, traces.contradicted}), testing::Each(1U));
  EXPECT_EQ(traces.decided_twice, 2U);
}

TEST_F(SettledSpans, ImpossibleFactsAreStillRejected) {
  EXPECT_EQ(panel.broken(), nullptr);
  Tell(kStore, facts::SpanStored{Content(1), {0, 1}, 1, 9});
  EXPECT_THAT(Violation("trace-completeness"), HasSubstr("twice"));
  EXPECT_THAT(Violation("span-integrity"), HasSubstr("ids differ"));
  Tell(kOtherSampler, facts::SpanAccepted{Content(1), kBackend, true});
  EXPECT_THAT(Violation("hop-conservation"), HasSubstr("no message brought"));
}

TEST_F(SettledSpans, ASharedStoreMustHaveEachAcknowledgedSpan) {
  Tell(kStore, facts::StoreShared{});
  Tell(kStore, facts::SpanAcknowledged{Content(0)});
  panel.AtEnd();
  EXPECT_THAT(Violation("trace-completeness"), HasSubstr("does not hold"));
  EXPECT_THAT(Violation("span-causality"), HasSubstr("a span that is not in its store"));
}

TEST(SpanLedger, ReusesTheRecordsThatNoSpanHas) {
  invariants::SpanLedger ledger;
  ledger.Enter(kSampler, facts::CollectorStarted{0, kBackend});
  for (std::uint32_t span = 0; span < 6000; ++span) {
    const core::NodeId application{10 + span % 3001};
    ledger.Enter(application, facts::SpanEmitted{Content(span), {0, 1}, 1, 0});
    ASSERT_EQ(ledger.spans.Find(Content(span))->copies.at(0).at, application);
    ASSERT_TRUE(span % 100 == 0 || ledger.Enter(application, facts::SpanConfirmed{Content(span)}));
  }
  EXPECT_EQ(ledger.OwedBy(core::NodeId{110}), 1U);
  EXPECT_FALSE(ledger.Enter(core::NodeId{111}, facts::SpanConfirmed{Content(100)}));
  EXPECT_TRUE(ledger.Enter(core::NodeId{110}, facts::SpanConfirmed{Content(100)}));
}

// The peak memory of a run at 10,000 spans a second. A span is on its way for up to 7 s, and has not settled until
// then.
long PeakBytes(const char* duration) {
  const pid_t child = fork();
  if (child == 0) {
    execl(FAULTLINE_PROGRAM, "faultline", "run", FAULTLINE_SOURCE_DIR "/tests/benchmarks/scale.txtpb", "--set",
          duration, "--set", "gateway.tail_sampling.decision_wait=1s", "--set", "gateway.tail_sampling.num_traces=1800",
          "--quiet", nullptr);
    _exit(127);
  }
  int status = -1;
  rusage usage{};
  wait4(child, &status, 0, &usage);
  EXPECT_EQ(status, 0);
  return usage.ru_maxrss * 1024;
}

TEST(LongRun, KeepsFewBytesOfASettledSpan) {
  EXPECT_LT((PeakBytes("run.duration=52s") - PeakBytes("run.duration=12s")) / 400'000, 64);
}

TEST(Column, AgreesWithAMapWhilePagesWidenAndEmpty) {
  invariants::Column column;
  std::map<std::uint32_t, std::uint64_t> map, visited;
  for (std::uint64_t step = 0; step < 6400; ++step) {
    const core::Fingerprint random = core::FingerprintOf(step);
    const auto number = static_cast<std::uint32_t>(random.high % 12 * 1365);
    const std::uint64_t value = step % 2 == 0 ? 0 : random.low >> (63 - step / 100);
    ASSERT_EQ(column.Set(number, value), std::exchange(map[number], value));
    ASSERT_EQ(column[number], value);
  }
  std::erase_if(map, [](const auto& entry) { return entry.second == 0; });
  column.ForEach([&](std::uint32_t number, std::uint64_t value) { visited[number] = value; });
  EXPECT_EQ(visited, map);
  EXPECT_EQ(column.Count(), map.size());
}

}  // namespace
}  // namespace settled_spans_test
