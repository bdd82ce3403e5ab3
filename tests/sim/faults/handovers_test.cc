// Chains of handovers: their shape, their moments, and that a replay of their windows is the same run.
#include "sim/faults/handovers.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "gmock/gmock.h"
#include "protocols/consensus/raft.h"
#include "sim/run.h"
#include "tests/sim/faults/fault_bench.h"
#include "tools/conformance/run.h"

RUN_OF_PROGRAM(raft::Node);

namespace sim::handovers_test {
namespace {

using namespace std::chrono_literals;
using core::Duration;

FaultPlan Chain(Duration at, Duration lasts, const std::string& pace) {
  return {"handover", at, std::nullopt, Latency::Uniform(lasts, lasts), {}, {{"pace", pace}}};
}

// Constant delays make many events simultaneous, so their order is tested too.
Plan WithChain(std::uint32_t nodes, Duration lasts = 10s, const std::string& pace = "400ms") {
  Plan plan;
  plan.nodes = nodes;
  plan.peer.latency = plan.client.latency = plan.disk.sync_latency = Latency::Uniform(2ms, 2ms);
  plan.workload.clients = 2;
  plan.workload.think = {20ms, 20ms};
  plan.workload.timeout = 300ms;
  plan.storm = 1s + lasts;
  plan.settle = 5s;
  plan.faults = {Chain(1s, lasts, pace)};
  return plan;
}

Report RunRaft(const Plan& plan, std::uint64_t seed) {
  raft::Config config;
  config.nodes = plan.nodes;
  return harness::Run<raft::Node>(plan, config, {plan.nodes, plan.nodes}, {.seed = seed});
}

// Those are absences. A crash may also be a restart.
bool IsPauseOrPartition(const FaultWindow& window) { return window.kind != "crash"; }

std::set<core::NodeId> VictimsOf(const FaultWindow& window) { return {window.nodes.begin(), window.nodes.end()}; }

TEST(Handovers, AReplayOfTheWindowsIsTheSameRunInAnyOrderOfTies) {
  for (const SchedulePlan schedule :
       {SchedulePlan{}, SchedulePlan{TieOrder::kRandom}, SchedulePlan{TieOrder::kPct, 5}}) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      Plan plan = WithChain(3);
      plan.schedule = schedule;
      plan.faults.push_back(
          {"disk_stall", std::nullopt, Latency::Uniform(1s, 2s), Latency::Uniform(10ms, 50ms), {}, {}});
      const Report drawn = RunRaft(plan, seed);
      ASSERT_GT(drawn.windows.size(), 10U);
      EXPECT_FALSE(drawn.violation) << drawn.violation->explanation;
      plan.windows = drawn.windows;
      EXPECT_EQ(RunRaft(plan, seed).digest, drawn.digest) << "seed " << seed;
    }
  }
}

TEST(Handovers, SuccessiveQuorumsShareOneNodeWhichMostlyRestarts) {
  int handovers = 0, restarts = 0;
  const std::vector<FaultWindow> windows = RunRaft(WithChain(5, 300s), 1).windows;
  const FaultWindow* before = nullptr;
  for (std::size_t i = 0; i + 1 < windows.size(); ++i) {
    const FaultWindow &window = windows[i], &next = windows[i + 1];
    if (!IsPauseOrPartition(window)) continue;
    EXPECT_EQ(VictimsOf(window).size(), 2U);
    const FaultWindow* const last = std::exchange(before, &window);
    if (last == nullptr) continue;
    EXPECT_LE(last->end, window.begin);
    if (last->end != window.begin) continue;
    ++handovers;
    std::set<core::NodeId> absent = VictimsOf(window);
    absent.merge(VictimsOf(*last));
    EXPECT_EQ(absent.size(), 4U);
    if (next.begin != window.begin) continue;
    ++restarts;
    EXPECT_EQ(next.kind, "crash");
    EXPECT_THAT(next.nodes, testing::ElementsAre(testing::Not(testing::AnyOfArray(absent.begin(), absent.end()))));
  }
  ASSERT_GT(handovers, 50);
  EXPECT_NEAR(1.0 * restarts / handovers, 0.7, 0.15);
}

TEST(Handovers, StayWithinTheirPeriodsAndTargets) {
  Plan plan = WithChain(5, 20s);
  plan.faults = {Chain(2s, 5s, "200ms"), Chain(12s, 3s, "200ms")};
  for (FaultPlan& fault : plan.faults) fault.targets = {"n0", "n2", "n4"};
  const Report report = RunRaft(plan, 1);
  std::set<bool> is_in_first;
  for (const FaultWindow& window : report.windows) {
    EXPECT_TRUE((window.begin > 2s && window.end <= 7s) || (window.begin > 12s && window.end <= 15s));
    is_in_first.insert(window.end <= 7s);
    for (const core::NodeId victim : window.nodes) EXPECT_EQ(core::Number(victim) % 2, 0U);
  }
  EXPECT_EQ(is_in_first.size(), 2U);
  EXPECT_EQ(report.faults.size(), 3U);
  for (const FaultReport& fault : report.faults) EXPECT_GT(fault.effects, 0U) << fault.kind;
}

TEST(Handovers, OnlyRestartAClusterThatHasNoNodeToSpare) {
  for (const std::uint32_t nodes : {1U, 2U}) {
    const Report report = RunRaft(WithChain(nodes), 1);
    EXPECT_GT(report.windows.size(), 3U);
    EXPECT_TRUE(std::ranges::none_of(report.windows, IsPauseOrPartition));
  }
}

// Raft needs about 300 ms for an election.
TEST(Handovers, SlowDownForAClusterThatServesNothing) {
  const Report report = RunRaft(WithChain(3, 60s, "20ms"), 1);
  EXPECT_LT(report.windows.size(), 1000U);  // of about 3,500 at that pace
}

TEST(Handovers, ARareKindOfMomentEndsAsManyStepsAsACommonOne) {
  FaultBench bench(1);
  bench.plan.storm = 1h;
  bench.plan.faults = {Chain(0s, 1h, "1s")};
  std::vector<ActiveFault> windows = DrawWindows(bench.plan, bench.chooser);
  Handovers chain;
  chain.TakePeriods(windows);
  std::map<std::uint64_t, int> steps;
  for (int tick = 0; tick < 1'000'000; ++tick) {
    bench.physics.now = core::TrueTime{tick * 1ms};
    if (chain.due() <= bench.physics.now) chain.Advance(bench.plan, std::nullopt, bench.physics, bench.chooser);
    const std::uint64_t kind = tick % 200 == 0 ? 1 : 0;
    if (chain.awaits_moment() && chain.Observe({0, kind, 0}, bench.physics, bench.chooser)) ++steps[kind];
  }
  EXPECT_NEAR(steps[0], 500, 110);
  EXPECT_NEAR(steps[1], 500, 110);
}

TEST(Handovers, TakeNoTrigger) {
  FaultPlan fault = Chain(0s, 1s, "1s");
  fault.at.reset();
  fault.when = *ParseTrigger("LeaderElected");
  EXPECT_THAT(CheckFault(fault, 3).ToString(), testing::HasSubstr("chooses its own moments"));
}

}  // namespace
}  // namespace sim::handovers_test
