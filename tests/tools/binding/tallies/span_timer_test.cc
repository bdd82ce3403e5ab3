// When a span counts as acknowledged, stored and everywhere, and which reads are stale.
#include "tools/binding/tallies/span_timer.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "gtest/gtest.h"
#include "tools/binding/tallies/stale_tally.h"

namespace span_timer_test {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using sim::SpanStage;

constexpr std::uint32_t kApplication = 3;

class TimedSpans : public testing::Test {
 protected:
  template <class F>
  void At(Duration time, std::uint32_t node, const F& fact, std::uint32_t span = 0) {
    if (!timer_) timer_.emplace(plan, tools::SpanTimer::Backend{.nodes = 3, .has_replicas = true}, nullptr);
    timer_->On(core::NodeId{node}, fact, span, core::TrueTime{time});
  }
  // The span 0 ends at 1 s, n0 stores it at 2 s, and n1 at 3 s.
  void StoreOnTwo() {
    At(1s, kApplication, facts::SpanEmitted{});
    At(2s, 0, facts::SpanStored{});
    At(3s, 1, facts::SpanStored{});
  }
  sim::Delays Until(SpanStage stage) {
    if (timer_) timer_->Finish(lost, {}, core::TrueTime{60s}, levels);
    timer_.reset();
    return levels.delays.value_or(sim::SpanDelays{}).stages[static_cast<std::size_t>(stage)];
  }

  sim::Plan plan;
  invariants::SpanSet lost;
  sim::ServiceLevels levels;

 private:
  std::optional<tools::SpanTimer> timer_;
};

TEST_F(TimedSpans, EachStageCountsFromTheEndOfTheSpan) {
  StoreOnTwo();
  At(4s, kApplication, facts::SpanConfirmed{});
  At(7s, 2, facts::SpanStored{});
  EXPECT_EQ(Until(SpanStage::kStored).Longest(), 1s);
  EXPECT_EQ(Until(SpanStage::kAcknowledged).Longest(), 3s);
  EXPECT_EQ(Until(SpanStage::kEverywhere).Longest(), 6s);
}

TEST_F(TimedSpans, NobodyWaitsForANodeThatIsDown) {
  StoreOnTwo();
  At(5s, 2, facts::Crashed{});
  EXPECT_EQ(Until(SpanStage::kEverywhere).Longest(), 4s);
}

TEST_F(TimedSpans, NobodyWaitsForAPausedNode) {
  At(0s, 2, facts::PauseChanged{true});
  StoreOnTwo();
  EXPECT_EQ(Until(SpanStage::kEverywhere).Longest(), 2s);
}

TEST_F(TimedSpans, NobodyWaitsForARemovedMember) {
  StoreOnTwo();
  At(5s, 0, facts::MembershipAdopted{{4}, core::Membership::Of(2, 2)});
  EXPECT_EQ(Until(SpanStage::kEverywhere).Longest(), 4s);
}

TEST_F(TimedSpans, NobodyWaitsForANodeOutsideTheCore) {
  StoreOnTwo();
  for (const std::uint32_t node : {0U, 1U}) At(30s, node, facts::InCore{});
  EXPECT_EQ(Until(SpanStage::kEverywhere).Longest(), 29s);
}

TEST_F(TimedSpans, ACrashOfAllNodesSpreadsNothing) {
  StoreOnTwo();
  for (const std::uint32_t node : {2U, 1U, 0U}) At(5s, node, facts::Crashed{});
  for (const std::uint32_t node : {2U, 1U, 0U}) At(8s, node, facts::Restarted{});
  At(9s, 2, facts::SpanStored{});
  EXPECT_EQ(Until(SpanStage::kEverywhere).Longest(), sim::Delays::kNever);
}

TEST_F(TimedSpans, OnlyASampledOutSpanIsLeftOut) {
  for (const std::uint32_t span : {0U, 1U}) At(1s, kApplication, facts::SpanEmitted{}, span);
  At(2s, 4, facts::SpanDiscarded{{}, facts::kBackend, facts::DiscardReason::kSampledOut}, 0);
  At(2s, 4, facts::SpanDiscarded{{}, facts::kBackend, facts::DiscardReason::kQueueFull}, 1);
  EXPECT_EQ(Until(SpanStage::kStored).count(), 1U);
  EXPECT_EQ(Until(SpanStage::kStored).Median(), sim::Delays::kNever);
}

TEST_F(TimedSpans, ALostSpanIsLateAtOnceAndAWaitingOneOnlyWhenItsTimeIsUp) {
  plan.max_delay = 1s;
  StoreOnTwo();
  At(10s, kApplication, facts::SpanEmitted{}, 1);
  for (const std::uint32_t span : {2U, 3U}) At(59500ms, kApplication, facts::SpanEmitted{}, span);
  lost.Mark(2);
  EXPECT_EQ(Until(SpanStage::kStored).never(), 3U);
  const sim::LateSpans late = levels.late_spans.value_or(sim::LateSpans{});
  EXPECT_EQ(late.spans, 4U);
  EXPECT_EQ(late.late, 2U);
  EXPECT_EQ(late.pending, 1U);
}

class StaleReads : public testing::Test {
 protected:
  void Begin(Duration time, std::uint32_t client, facts::Operation function, std::uint64_t value = 0) {
    tally.On({}, facts::Invoked{{core::ClientId{client}, 1}, function, 7, value}, core::TrueTime{time});
  }
  void End(Duration time, std::uint32_t client, std::optional<std::uint64_t> value = {}) {
    tally.On({}, facts::Returned{{core::ClientId{client}, 1}, value, {}, {}}, core::TrueTime{time});
  }
  std::optional<std::uint64_t> AfterRead(std::optional<std::uint64_t> value) {
    Begin(10s, 2, facts::Operation::kRead);
    End(11s, 2, value);
    return tally.stale_reads();
  }
  tools::StaleTally tally;
};

TEST_F(StaleReads, AReadIsStaleIfItMissesALaterWrite) {
  for (const std::uint64_t value : {1U, 2U}) {
    Begin(value * 2s, 0, facts::Operation::kWrite, value);
    End((value * 2s) + 1s, 0);
  }
  EXPECT_EQ(AfterRead(2), 0U);
  EXPECT_EQ(AfterRead(1), 1U);
  EXPECT_EQ(AfterRead(std::nullopt), 2U);
}

TEST_F(StaleReads, ConcurrentAndUnfinishedWritesMayTakeEffectInAnyOrder) {
  for (const std::uint32_t client : {0U, 1U, 3U}) Begin(1s, client, facts::Operation::kWrite, client);
  End(2s, 0);
  End(3s, 1);
  for (const std::uint64_t value : {0U, 1U, 3U}) EXPECT_EQ(AfterRead(value), 0U);
}

}  // namespace
}  // namespace span_timer_test
