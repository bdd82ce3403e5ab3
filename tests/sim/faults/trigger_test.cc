// Triggers survive printing and parsing. A window with a trigger begins once, exactly when the trigger's
// event happens.
#include "sim/faults/trigger.h"

#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/consensus/raft.h"
#include "sim/run.h"
#include "tests/harness/world.h"

RUN_OF_PROGRAM(raft::Node);

namespace sim::trigger_test {
namespace {

using namespace std::chrono_literals;
using core::NodeId;
using raft::Node;

TEST(Trigger, RoundTripsThroughText) {
  for (const char* text : {"LeaderElected", "LeaderElected n1", "LeaderElected n12 #2", "Append n2->n4", "Append #3",
                           "Append n2->n4 #3 +5ms", "Vote +1.5s", "Vote @2s", "Append n2->n4 #3 @1s +5ms"}) {
    const auto trigger = ParseTrigger(text);
    ASSERT_TRUE(trigger.ok()) << text;
    EXPECT_EQ(FormatTrigger(*trigger), text);
    EXPECT_EQ(*ParseTrigger(FormatTrigger(*trigger)), *trigger);
  }
  EXPECT_EQ(*ParseTrigger("Append n2->n4 #3 +5ms"), (Trigger{"Append", NodeId{2}, NodeId{4}, 3, 5ms}));
}

TEST(Trigger, MalformedTextIsRefused) {
  for (const char* text :
       {"", " ", "Leader Elected", "LeaderElected #0", "LeaderElected #-1", "LeaderElected n", "Append n2->",
        "Append ->n4", "Append n2-n4", "LeaderElected 5ms", "LeaderElected +5", "LeaderElected +25h",
        "LeaderElected #99999999999", "a.b", "A n1 #1 +1s n2", "Vote @", "Vote @25h"}) {
    EXPECT_THAT(std::string(ParseTrigger(text).status().message()), testing::HasSubstr("want a fact or a message"))
        << text;
  }
}

// Records the times of elections and heartbeats.
struct Log : harness::Witness<Node> {
  core::TrueTime now{};
  std::vector<std::pair<core::Duration, NodeId>> elected;
  std::vector<std::pair<core::Duration, NodeId>> heartbeats;  // to n1 from n0

  void OnTime(core::TrueTime time) override { now = time; }
  void OnFact(NodeId node, const Node::Fact& fact) override {
    if (std::holds_alternative<facts::LeaderElected>(fact)) elected.emplace_back(now.time_since_epoch(), node);
  }
  void OnMessage(NodeId from, NodeId to, const Node::Message& message) override {
    if (std::holds_alternative<raft::Heartbeat>(message) && from == NodeId{0} && to == NodeId{1})
      heartbeats.emplace_back(now.time_since_epoch(), to);
  }
};

Plan Calm() {
  Plan plan;
  plan.nodes = 3;
  plan.peer.latency = Latency::Uniform(1ms, 10ms);
  plan.client = plan.peer;
  plan.disk.sync_latency = Latency::Uniform(1ms, 5ms);
  plan.workload = {2, {1ms, 50ms}, 300ms, 0};
  plan.storm = 10s;
  plan.settle = 10s;
  return plan;
}

Plan WithCrash(const std::string& when, core::Duration lasts = 500ms) {
  Plan plan = Calm();
  FaultPlan& fault = plan.faults.emplace_back();
  fault.kind = "crash";
  fault.when = *ParseTrigger(when);
  fault.lasts = Latency::Uniform(lasts, lasts);
  fault.targets = {"leader"};
  return plan;
}

struct Played {
  Log log;
  std::vector<FaultWindow> windows;
  std::uint64_t counted = 0;  // windows, as the report counts them
  core::Fingerprint digest;
};

Played Play(const Plan& plan, std::uint64_t seed = 1) {
  Played played;
  raft::Config config;
  config.nodes = plan.nodes;
  harness::World<Node> world(std::make_shared<Plan>(plan), config, Shape{plan.nodes, plan.nodes}, seed);
  world.Start(played.log);
  while (world.Step(played.log)) {
  }
  played.windows = internal::ReportWindows(world.windows(), world.now());
  for (const FaultReport& fault : internal::ReportFaults(world.windows(), world.physics()))
    played.counted += fault.windows;
  played.digest = world.digest().state;
  return played;
}

TEST(Triggered, AWindowBeginsAtItsTriggerEvent) {
  const auto [log, windows, counted, digest] = Play(WithCrash("LeaderElected"));
  ASSERT_GE(log.elected.size(), 2u);  // the first one crashed
  ASSERT_EQ(windows.size(), 1u);
  EXPECT_EQ(windows[0].begin, log.elected[0].first);
  EXPECT_EQ(windows[0].end, log.elected[0].first + 500ms);
  EXPECT_EQ(windows[0].nodes, core::List<core::NodeId>{log.elected[0].second});
  EXPECT_EQ(counted, 1u);
}

TEST(Triggered, CanTargetTheNodeOfTheTriggerEvent) {
  Plan plan = WithCrash("Append #3");
  plan.faults[0].when->node = core::NodeId{2};
  plan.faults[0].targets = {"trigger"};
  int hit = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    for (const FaultWindow& window : Play(plan, seed).windows) {
      EXPECT_EQ(window.nodes, core::List<core::NodeId>{core::NodeId{2}});
      ++hit;
    }
  }
  EXPECT_GE(hit, 3) << "n2 receives no Append in runs where it leads";
}

TEST(Triggered, AWindowWaitsForTheNthMatchPlusTheDelay) {
  Plan plan = WithCrash("LeaderElected");
  plan.faults.push_back(WithCrash("LeaderElected #2 +30ms").faults[0]);
  const auto [log, windows, counted, digest] = Play(plan);
  ASSERT_GE(log.elected.size(), 2u);
  ASSERT_EQ(windows.size(), 2u);
  EXPECT_EQ(windows[1].begin, log.elected[1].first + 30ms);
}

TEST(Triggered, AMessageCanTriggerAWindow) {
  std::uint64_t met = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const auto [log, windows, counted, digest] = Play(WithCrash("Heartbeat n0->n1 #3"), seed);
    ASSERT_EQ(windows.size(), log.heartbeats.size() >= 3 ? 1u : 0u);
    if (windows.empty()) continue;
    ++met;
    EXPECT_EQ(windows[0].begin, log.heartbeats[2].first);
  }
  EXPECT_GT(met, 0u);
}

TEST(Triggered, NoWindowBeginsUnlessTriggeredDuringTheStorm) {
  for (const char* when : {"LeaderElected #1000", "LeaderElected +10s", "Heartbeat n0->n0"}) {
    const Played played = Play(WithCrash(when));
    EXPECT_TRUE(played.windows.empty()) << when;
    EXPECT_EQ(played.counted, 0u);
    EXPECT_EQ(played.digest, Play(Calm()).digest) << "an unmatched trigger does not change the run";
  }
}

TEST(Triggered, EndsWithTheStorm) {
  const Played played = Play(WithCrash("LeaderElected", 1min));
  ASSERT_EQ(played.windows.size(), 1u);
  EXPECT_EQ(played.windows[0].end, 10s);
}

// A replay of such a run's fault schedule waits for the same event.
TEST(Triggered, AReplayFollowsTheTriggerWhenTimingChanges) {
  Plan plan = WithCrash("LeaderElected");
  const Played first = Play(plan);
  plan.windows = first.windows;
  EXPECT_EQ(Play(plan).digest, first.digest);
  plan.peer.latency = Latency::Uniform(5ms, 20ms);
  const Played slower = Play(plan);
  ASSERT_FALSE(slower.log.elected.empty());
  ASSERT_EQ(slower.windows.size(), 1u);
  EXPECT_NE(slower.windows[0].begin, first.windows[0].begin);
  EXPECT_EQ(slower.windows[0].begin, slower.log.elected[0].first);
}

TEST(Triggered, OccurrencesBeforeTheGivenTimeDoNotCount) {
  Plan plan = WithCrash("LeaderElected @2s");
  EXPECT_TRUE(Play(plan).windows.empty()) << "the only election is earlier";
  plan.faults.push_back({"crash", 3s, std::nullopt, Latency::Uniform(1s, 1s), {"leader"}, {}});
  const Played played = Play(plan);
  ASSERT_GE(played.log.elected.size(), 2U);
  ASSERT_EQ(played.windows.size(), 2U);
  EXPECT_EQ(played.windows[1].begin, played.log.elected[1].first);
}

// Each crash causes an election, which triggers the next crash. Several windows become due between two elections.
TEST(Triggered, EachOccurrenceBeginsOneWindowOfARecurringFault) {
  Plan plan = WithCrash("LeaderElected", 10ms);
  plan.faults[0].every = Latency::Uniform(10ms, 10ms);
  const Played played = Play(plan);
  ASSERT_GE(played.windows.size(), 10U);
  ASSERT_EQ(played.log.elected.size(), played.windows.size() + 1) << "the last election is after the fault phase";
  for (std::size_t i = 0; i < played.windows.size(); ++i)
    EXPECT_EQ(played.windows[i].begin, played.log.elected[i].first);

  plan.windows = played.windows;
  EXPECT_EQ(Play(plan).digest, played.digest) << "the windows that began repeat the run";
}

TEST(FaultOfOneMessageType, SparesTheOtherTypes) {
  const auto losing = [](const std::string& message) {
    Plan plan = Calm();
    plan.settle = 0s;
    plan.faults.push_back({"packet_loss",
                           0s,
                           std::nullopt,
                           Latency::Uniform(1h, 1h),
                           {"all"},
                           {{"chance", "100%"}, {"message", message}}});
    return plan;
  };
  std::size_t heartbeats = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const Played deaf = Play(losing("Heartbeat"), seed);
    EXPECT_FALSE(deaf.log.elected.empty());
    EXPECT_TRUE(deaf.log.heartbeats.empty());
    EXPECT_TRUE(Play(losing("Vote"), seed).log.elected.empty());
    heartbeats += Play(losing("InstallSnapshot"), seed).log.heartbeats.size();
  }
  EXPECT_GT(heartbeats, 0U);
}

}  // namespace
}  // namespace sim::trigger_test
