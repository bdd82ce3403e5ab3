// The run loop skips the panel until its next look, so each alarm and each violation must bring that look forward.
#include <chrono>
#include <variant>

#include "gtest/gtest.h"
#include "invariants/invariant.h"
#include "tests/harness/typed.h"

namespace invariants::alarms_test {
namespace {

constexpr core::TrueTime At(int seconds) { return core::TrueTime{std::chrono::seconds(seconds)}; }

struct RestartsInTime {
  core::TrueTime alarm = core::TrueTime::max();

  Ruling On(core::NodeId /*node*/, const facts::Crashed& /*f*/, core::TrueTime now) {
    alarm = now + std::chrono::seconds(1);
    return Ruling::Noted();
  }
  static Ruling On(core::NodeId /*node*/, const facts::Health& /*f*/, const LogViews& /*logs*/,
                   core::TrueTime /*now*/) {
    return Ruling::Fine();
  }
};

TEST(Alarms, AnEarlierOneBringsTheNextLookForwardAndALaterOneLeavesIt) {
  internal::MonitorOf<RestartsInTime, facts::Crashed, facts::Health> monitor;
  LogViews logs;
  logs.next_alarm = At(9);
  const facts::Crashed crashed{};
  monitor.HandlerOf(TagOf<facts::Crashed>())(monitor, {}, &crashed, logs, At(2));
  EXPECT_EQ(logs.next_alarm, At(3));
  monitor.HandlerOf(TagOf<facts::Crashed>())(monitor, {}, &crashed, logs, At(5));
  EXPECT_EQ(logs.next_alarm, At(3));
}

struct Electing {
  using Request = core::None;
  using Fact = std::variant<facts::LeaderElected>;
};

TEST(Alarms, AViolationNeedsALookAtOnce) {
  harness::Panel<Electing> panel;
  panel.OnTime(At(1));
  panel.FindNextAlarm();
  panel.OnFact(core::NodeId{0}, facts::LeaderElected{{1}});
  EXPECT_GT(panel.next_look(), panel.now());
  panel.OnFact(core::NodeId{1}, facts::LeaderElected{{1}});
  EXPECT_LE(panel.next_look(), panel.now());
}

}  // namespace
}  // namespace invariants::alarms_test
