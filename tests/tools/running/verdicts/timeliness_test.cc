// The runs in which stable-leader makes checks: only those in which a correct protocol keeps its leader.
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "tools/running/experiment.h"

namespace tools::timeliness_test {
namespace {

constexpr const char* kFastCluster = R"(
  cluster { protocol: "raft" nodes: 3 network { latency: "1ms..2ms" } disk { sync_latency: "1ms" } }
  run { duration: "1s" }
)";

// The checks of stable-leader in a run that must not violate it. 0: it does not apply.
std::uint64_t ChecksWith(const std::vector<std::string>& sets, const std::string& blocks = "") {
  auto scenario = scenarios::ParseScenario(kFastCluster + blocks, {.name = "fast", .file = "fast", .folder = ""}, sets);
  const sim::Report report = Run(Prepare(std::move(scenario).value(), "").value(), {.seed = 1}).value();
  EXPECT_FALSE(report.violation) << report.violation->explanation;
  for (const sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name != "stable-leader") continue;
    EXPECT_GT(monitor.judged, 0U) << "an invariant that applies without a check makes pooled runs inconclusive";
    return monitor.judged;
  }
  return 0;
}

TEST(Timeliness, HoldsOnFastReliableLinks) {
  for (const std::string protocol : {"raft", "multi_paxos", "zab"})
    EXPECT_GT(ChecksWith({"cluster.protocol=" + protocol}), 0U) << protocol;
}

TEST(Timeliness, EndsWithAnySourceOfLossOrDelay) {
  for (const char* set :
       {"cluster.network.loss=1%", "cluster.network.corrupt=1%", "cluster.network.bandwidth=20kB/s",
        "cluster.network.latency=15ms", "cluster.network.jitter=15ms", "cluster.network.base_latency=0s..15ms",
        "cluster.disk.sync_latency=14ms", "cluster.clock.timer_slack=25ms", "run.quantum=15ms"}) {
    EXPECT_EQ(ChecksWith({set}), 0U) << set;
  }
}

// The shrinker reaches such settings when it resets a timeout, and must not mistake them for the bug.
TEST(Timeliness, NeedsHeartbeatsWellWithinTheTimeout) {
  EXPECT_EQ(ChecksWith({"cluster.config.heartbeat=200ms"}), 0U);
  EXPECT_EQ(ChecksWith({"cluster.protocol=multi_paxos", "cluster.config.heartbeat=200ms"}), 0U);
  EXPECT_EQ(ChecksWith({"cluster.protocol=zab", "cluster.config.sync_limit=2"}), 0U);
}

TEST(Timeliness, HoldsForCollectorsUnlessTheyAreBehindTiers) {
  EXPECT_GT(ChecksWith({}, "traces { generated { services: 2 } }"), 0U);
  EXPECT_EQ(ChecksWith({}, R"(traces { generated { services: 2 } tiers { name: "agent" } })"), 0U);
}

TEST(Timeliness, EndsWithAnOperatorsChange) {
  constexpr const char* kRareHeartbeats = R"(faults {
    kind: "change_parameter" at: "500ms" lasts: "100ms" targets: "all" params { key: "set" value: "heartbeat=200ms" }
  })";
  EXPECT_EQ(ChecksWith({}, kRareHeartbeats), 0U);
}

TEST(Timeliness, AllowsTransfersWhoseOrdersArriveAfterTheStorm) {
  constexpr const char* kLateCopies = R"(faults {
    kind: "packet_duplication" at: "0s" lasts: "1s" targets: "all"
    params { key: "chance" value: "100%" } params { key: "after" value: "1s..9s" }
  })";
  EXPECT_GT(ChecksWith({"workload.clients=2", "workload.transfers=50%"}, kLateCopies), 3U)
      << "each election is a check";
}

}  // namespace
}  // namespace tools::timeliness_test
