// Hybrid logical clocks: the clock condition holds however wall clocks behave, and timestamps stay near wall time.
#include "protocols/clocks/hybrid_logical_clock.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <vector>

#include "tests/harness/trial.h"

namespace clocks::hybrid_logical_clock_test {
namespace {

using core::Duration;
using core::NodeId;
using core::WallTime;
using std::chrono::milliseconds;

constexpr NodeId kSelf{1}, kOther{2};
constexpr Duration kFar = std::chrono::hours(1);

WallTime At(std::int64_t nanoseconds) { return WallTime{Duration{nanoseconds}}; }
HybridTime Stamp(std::int64_t wall, std::uint32_t count, NodeId node = kSelf) { return {At(wall), count, node}; }

TEST(HybridClock, CountsWhileTheWallClockStallsOrGoesBack) {
  HybridClock clock;
  EXPECT_EQ(clock.Tick(kSelf, At(100)), Stamp(100, 0));
  EXPECT_EQ(clock.Tick(kSelf, At(100)), Stamp(100, 1));
  EXPECT_EQ(clock.Tick(kSelf, At(60)), Stamp(100, 2));
  EXPECT_EQ(clock.Tick(kSelf, At(101)), Stamp(101, 0)) << "the count restarts at 0";
}

TEST(HybridClock, ReceivingAnOlderTimestampIncrementsTheCount) {
  HybridClock clock{Stamp(100, 1), {}};
  EXPECT_EQ(clock.Receive(kSelf, Stamp(60, 7, kOther), At(51), kFar), Stamp(100, 2)) << "never back to 100.0";
}

TEST(HybridClock, ReceivingANewerTimestampAdvancesTheClock) {
  HybridClock clock{Stamp(100, 9), {}};
  EXPECT_EQ(clock.Receive(kSelf, Stamp(120, 3, kOther), At(110), kFar), Stamp(120, 4));
  EXPECT_EQ(clock.Receive(kSelf, Stamp(120, 8, kOther), At(120), kFar), Stamp(120, 9))
      << "one above the greater of the two counts";
  EXPECT_EQ(clock.Receive(kSelf, Stamp(120, 2, kOther), At(120), kFar), Stamp(120, 10));
  EXPECT_EQ(clock.Receive(kSelf, Stamp(120, 2, kOther), At(121), kFar), Stamp(121, 0));
}

TEST(HybridClock, RejectsTimestampsTooFarAhead) {
  HybridClock clock{Stamp(100, 0), {}};
  EXPECT_EQ(clock.Receive(kSelf, Stamp(211, 0, kOther), At(110), Duration{100}), std::nullopt)
      << "the sender is too far ahead";
  EXPECT_EQ(clock.Tick(kSelf, At(111)), Stamp(111, 0));
  EXPECT_EQ(clock.Receive(kSelf, Stamp(211, 0, kOther), At(111), Duration{100}), Stamp(211, 1));
}

// Clocks that follow each other cannot run away from wall time together, not even in small steps.
TEST(HybridClock, NeverLeadsTheWallClockByMoreThanTheMaximumSkew) {
  harness::Dice dice{20260101};
  HybridClock clock;
  std::uint64_t followed = 0, refused = 0;
  for (std::int64_t now = 1'000; now < 20'000; ++now) {
    const std::int64_t from = std::max(now, clock.last.wall.time_since_epoch().count());
    const bool follows =
        clock.Receive(kSelf, Stamp(from + dice.Between(0, 150), 0, kOther), At(now), Duration{100}).has_value();
    ++(follows ? followed : refused);
    ASSERT_LE(clock.last.wall, At(now + 100)) << "the limit is relative to the node's own wall clock";
  }
  EXPECT_GT(std::min(followed, refused), 1'000u);
}

TEST(HybridClock, CountOverflowCarriesIntoWallTime) {
  HybridClock clock{Stamp(100, HybridTime::kHighestCount - 1), {}};
  EXPECT_EQ(clock.Tick(kSelf, At(50)), Stamp(100, HybridTime::kHighestCount));
  EXPECT_EQ(clock.Tick(kSelf, At(50)), Stamp(101, 0));
  EXPECT_EQ(clock.Receive(kSelf, Stamp(300, 0xFFFFFFFF, kOther), At(50), kFar), Stamp(301, 0)) << "a hostile count";
}

TEST(HybridClock, RestartResumesAboveTheReservedTime) {
  HybridClock clock;
  const HybridTime last = clock.Tick(kSelf, At(1'000));
  ASSERT_EQ(clock.Outgrown(At(1'000), Duration{500}), At(1'500));
  clock.Reserve(At(1'500));
  EXPECT_EQ(clock.Outgrown(At(1'000), Duration{500}), std::nullopt);
  HybridClock next{{}, clock.reserved};  // all that is durable
  next.Restart();
  const HybridTime first = next.Tick(kSelf, At(10));  // and the wall clock was set back
  EXPECT_LT(last, first) << "timestamps rise across a restart";
  EXPECT_EQ(first, Stamp(1'501, 0));
  EXPECT_EQ(next.Outgrown(At(10), Duration{500}), At(1'501))
      << "the timestamp needs a new reservation before it is sent";
  next.Reserve(At(1'501));
  EXPECT_EQ(next.Outgrown(At(10), Duration{500}), std::nullopt) << "a reservation covers every count of its wall time";
}

TEST(HybridClock, TimestampsOfDifferentNodesAreNeverEqual) { EXPECT_LT(Stamp(1, 1, kSelf), Stamp(1, 1, kOther)); }

// An event as an omniscient observer sees it.
struct Event {
  HybridTime stamp;
  WallTime known{};       // the highest wall-clock reading of this event and its causal past
  std::uint32_t chain{};  // the length of the longest causal chain of earlier events with the same `wall`

  // Call these for each direct predecessor. Together they compute `known` and `chain` over happened-before.
  void Follow(const Event& cause) { known = std::max(known, cause.known); }
  void Count(const Event& cause) {
    if (cause.stamp.wall == stamp.wall) chain = std::max(chain, cause.chain + 1);
  }
};

// Messages in flight. They are received in any order, some twice, some never.
struct Air {
  std::vector<Event> messages;
  std::uint64_t lost = 0, twice = 0;

  void Send(const Event& event, harness::Dice& dice) {
    if (messages.size() == 64) {
      messages[dice(64)] = event;
      ++lost;
    } else {
      messages.push_back(event);
    }
  }
  Event Receive(harness::Dice& dice) {
    Event& message = messages[dice(messages.size())];
    const Event received = message;
    if (dice.OneIn(8)) {
      ++twice;
    } else {
      message = messages.back();
      messages.pop_back();
    }
    return received;
  }
};

// Five nodes whose wall clocks stay within `kSkew` of true time, but run fast or slow and jump. The nodes crash, and
// restart with their durable state.
constexpr Duration kSkew = milliseconds(20), kAhead = milliseconds(50);
struct Storm {
  struct Process {
    HybridClock clock;
    Duration skew{};
    Event last;  // across all incarnations
  };
  std::vector<Process> processes = std::vector<Process>(5);
  Air air;
  harness::Dice dice;
  Duration now = std::chrono::hours(1);
  std::uint64_t events = 0, receipts = 0, steps_back = 0, steps_forward = 0, restarts = 0, cut_short = 0;
  std::uint32_t most = 0;  // the highest count

  void Step() {
    now += Duration{dice.Between(0, 2'000) * dice.Between(0, 20)};
    const auto number = static_cast<std::uint32_t>(dice(processes.size()));
    Process& process = processes[number];
    switch (dice(256)) {
      case 0:
        return SetClock(process);
      case 1:
        return Restart(process);
      default:
        process.skew = std::clamp(process.skew + Duration{dice.Between(-100, 100)}, -kSkew, kSkew);
        return Live(NodeId{number}, process, WallTime{now + process.skew});
    }
  }

  void SetClock(Process& process) {
    const Duration skew{dice.Between(-kSkew.count(), kSkew.count())};
    ++(skew < process.skew ? steps_back : steps_forward);
    process.skew = skew;
  }

  void Restart(Process& process) {
    process.clock = {{}, process.clock.reserved};
    process.clock.Restart();
    // The next timestamp exceeds the reserved bound by one nanosecond, the carry of an exhausted count.
    process.last.known = std::max(process.last.known, process.clock.reserved + Duration{1});
    ++restarts;
  }

  void Live(NodeId self, Process& process, WallTime wall) {
    Event event, message;
    event.known = wall;
    event.Follow(process.last);
    const bool receives = !air.messages.empty() && dice.OneIn(2);
    if (receives) {
      message = air.Receive(dice);
      event.Follow(message);
      const auto stamp = process.clock.Receive(self, message.stamp, wall, 2 * kSkew + kAhead + Duration{1});
      ASSERT_TRUE(stamp) << "a timestamp within the skew bound was rejected";
      event.stamp = *stamp;
    } else {
      event.stamp = process.clock.Tick(self, wall);
    }
    if (const auto until = process.clock.Outgrown(wall, kAhead)) {
      if (dice.OneIn(16)) {  // crash before the write is durable: no other node has seen the event
        ++cut_short;
        return Restart(process);
      }
      process.clock.Reserve(*until);
    }
    event.Count(process.last);
    if (receives) event.Count(message);
    // Timestamps are totally ordered, so checking each edge checks the clock condition.
    ASSERT_LT(process.last.stamp, event.stamp) << "if e precedes f, then hlc(e) < hlc(f)";
    ASSERT_TRUE(!receives || message.stamp < event.stamp) << "a receipt must have a later timestamp than its send";
    ASSERT_NO_FATAL_FAILURE(JudgeReading(event, wall));
    receipts += receives ? 1 : 0;
    process.last = event;
    air.Send(event, dice);
    ++events;
    most = std::max(most, event.stamp.count);
  }

  void JudgeReading(const Event& event, WallTime wall) const {
    ASSERT_GE(event.stamp.wall, wall) << "HLC14, Theorem 2";
    ASSERT_EQ(event.stamp.wall, event.known) << "HLC14, Theorem 3: the highest reading in the causal past";
    ASSERT_LE(event.stamp.wall - WallTime{now}, kSkew + kAhead + Duration{1})
        << "HLC14, Corollary 1, plus the time that a restart skips";
    ASSERT_LE(event.stamp.count, event.chain) << "HLC14, Theorem 4";
  }

  void Print() const {
    const auto print = [](std::uint64_t times, const char* what) {
      std::printf("%llu %s", static_cast<unsigned long long>(times), what);
    };
    print(events, "events, ");
    print(receipts, "receipts, ");
    print(air.lost, "messages lost, ");
    print(air.twice, "received twice, ");
    print(steps_back, "steps back, ");
    print(steps_forward, "forward, ");
    print(restarts, "restarts, ");
    print(cut_short, "before a reservation was durable, ");
    print(most, "the highest count\n");
  }
};

TEST(HybridClock, KeepsTheClockConditionInAStorm) {
  Storm storm;
  storm.dice = {20260101};
  const std::uint64_t wanted = harness::TrialSize("FAULTLINE_EVENTS", 100'000);
  while (storm.events < wanted && !testing::Test::HasFatalFailure()) storm.Step();
  storm.Print();
  for (const std::uint64_t times : {storm.receipts / 100, storm.air.lost, storm.air.twice, storm.steps_back,
                                    storm.steps_forward, storm.restarts, storm.cut_short}) {
    EXPECT_GT(times, wanted / 20'000) << "one kind of event or fault was too rare";
  }
}

// The paper's own setting (HLC14, Corollary 3): clocks are within `kApart` ticks of each other, and each clock advances
// between any two events of its node. Then no count exceeds N (kApart + 1).
TEST(HybridClock, TheCountStaysWithinThePapersBound) {
  constexpr std::uint32_t kNodes = 6, kApart = 10, kBound = kNodes * (kApart + 1);
  struct Process {
    HybridClock clock;
    std::int64_t ahead = 0, last = 0;
  };
  std::vector<Process> processes(kNodes);
  harness::Dice dice{20260101};
  HybridTime latest;  // the message that every node receives: the worst case
  std::uint32_t most = 0;
  const std::uint64_t wanted = harness::TrialSize("FAULTLINE_EVENTS", 100'000);
  std::int64_t now = 1'000;
  for (std::uint64_t events = 0; events < wanted;) {
    if (dice.OneIn(4 * kNodes)) ++now;
    const auto number = static_cast<std::uint32_t>(dice(kNodes));
    Process& process = processes[number];
    if (dice.OneIn(64)) process.ahead = dice.Between(0, kApart);
    const std::int64_t shown = now + process.ahead;
    if (shown <= process.last) continue;
    process.last = shown;
    const auto stamp = process.clock.Receive(NodeId{number}, latest, At(shown), kFar);
    ASSERT_TRUE(stamp);
    ASSERT_LE(stamp->count, kBound);
    ASSERT_LE(stamp->wall - At(shown), Duration{kApart}) << "HLC14, Corollary 1";
    if (!dice.OneIn(16)) latest = std::max(latest, *stamp);
    most = std::max(most, stamp->count);
    ++events;
  }
  std::printf("highest count %u, bound %u\n", most, kBound);
  EXPECT_GT(most, kBound / 3) << "the counts stay too low to test the bound";
}

}  // namespace
}  // namespace clocks::hybrid_logical_clock_test
