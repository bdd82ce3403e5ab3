// Events that are scheduled from the start wait outside the queue, but still run in the order of their time and
// sequence number.
#include "sim/engine/scheduler.h"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <vector>

#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"

namespace sim::scheduler_test {
namespace {

using namespace std::chrono_literals;
using core::TrueTime;

struct Coming {
  std::int64_t at = 0;
  std::uint64_t number = 0;
  bool operator<(const Coming& other) const { return std::tie(at, number) < std::tie(other.at, other.number); }
  bool operator==(const Coming&) const = default;
};

RC_GTEST_PROP(Scheduler, EventsScheduledAheadPopInOrderWithTheOthers, (std::uint64_t seed)) {
  const auto order = *rc::gen::element(TieOrder::kFifo, TieOrder::kRandom, TieOrder::kPct);
  const auto ahead = *rc::gen::container<std::vector<std::int64_t>>(rc::gen::inRange(0, 40));
  const auto later = *rc::gen::container<std::vector<std::int64_t>>(rc::gen::inRange(0, 40));
  core::Seeded chooser(seed);
  Scheduler scheduler({order, 3, {}}, 4, chooser);
  for (const std::int64_t at : ahead)
    scheduler.ScheduleAhead(TrueTime{core::Duration{at}}, kFaultBegin, 0, 0, 0, chooser);
  scheduler.Unfold();
  for (const std::int64_t at : later) {
    scheduler.Push(TrueTime{core::Duration{at}}, kTimer, 0, static_cast<std::uint32_t>(at % 4), chooser);
  }
  RC_ASSERT(scheduler.pending() == ahead.size() + later.size());
  std::vector<Coming> come;
  std::size_t foreseen = 0;
  while (!scheduler.empty()) {
    RC_ASSERT(scheduler.pending() == ahead.size() + later.size() - come.size());
    const Event event = scheduler.Pop();
    foreseen += event.kind == kFaultBegin;
    come.push_back({event.at, event.sequence});
  }
  RC_ASSERT(come.size() == ahead.size() + later.size());
  RC_ASSERT(foreseen == ahead.size());
  RC_ASSERT(std::is_sorted(come.begin(), come.end()));
  RC_ASSERT(std::adjacent_find(come.begin(), come.end()) == come.end());
}

TEST(Scheduler, TracksWhetherAPendingEventWakesANode) {
  core::Seeded chooser(1);
  Scheduler scheduler({}, 2, chooser);
  scheduler.ScheduleAhead(TrueTime{3ns}, kSettle, 0, 0, 0, chooser);
  scheduler.Unfold();
  EXPECT_FALSE(scheduler.wakes_nodes());
  scheduler.Push(TrueTime{1ns}, kSync, 0, 1, chooser);
  EXPECT_TRUE(scheduler.wakes_nodes());
  const Event sync = scheduler.Pop();
  EXPECT_FALSE(scheduler.wakes_nodes());
  scheduler.PutBack(sync);
  EXPECT_TRUE(scheduler.wakes_nodes());
  EXPECT_EQ(scheduler.Pop().kind, kSync);
  EXPECT_EQ(scheduler.Pop().kind, kSettle);
  EXPECT_TRUE(scheduler.empty());
}

TEST(Scheduler, PushLastRunsAfterAllEventsOfTheSameInstant) {
  core::Seeded chooser(1);
  Scheduler scheduler({TieOrder::kRandom, 0, {}}, 2, chooser);
  scheduler.PushLast(TrueTime{1ns}, kMessage, 7, 0);
  for (std::uint32_t i = 0; i < 100; ++i) scheduler.Push(TrueTime{1ns}, kTimer, 0, 1, chooser);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(scheduler.Pop().kind, kTimer);
  EXPECT_EQ(scheduler.Pop().slot, 7u);
}

}  // namespace
}  // namespace sim::scheduler_test
