// A node written as a struct serves the built-in workloads.
#include <map>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/core/client_call.h"
#include "scenarios/format/load.h"
#include "tools/bind.h"
#include "tools/experiments/experiment.h"

namespace tools::workloads_test {
namespace {

struct Config {
  std::uint32_t nodes = 1;
  enum class Flaw : std::uint8_t { kNone, kStack, kRefuses } flaw{};
  static void ForEachParameter(auto&& f) {
    f("flaw", &Config::flaw, "it delivers the newest element, or refuses every enqueue");
  }
  static void Randomize(core::Duration /*round_trip*/, auto&& /*draw*/) {}
  static core::Duration RecoveryTimeout() { return std::chrono::milliseconds(100); }
};

struct Node {
  using Config = workloads_test::Config;
  using Request = core::ClientCall;
  using Reply = core::ClientResult;
  using Message = std::variant<core::None>;
  using Record = std::variant<core::None>;
  using Fact = std::variant<core::None>;
  enum class Timer : std::uint8_t { kNone };
  using Env = core::Env<Node>;

  std::map<std::uint64_t, std::vector<std::int64_t>> queues;

  static void Start(Env& /*env*/) {}
  static void Replay(core::None /*record*/) {}
  static void On(core::NodeId /*from*/, core::None /*message*/, Env& /*env*/) {}
  static void On(Timer /*timer*/, Env& /*env*/) {}
  void On(core::RequestId id, const Request& call, Env& env) {
    std::vector<std::int64_t>& queue = queues[call.key];
    Reply result;
    if (call.function == Request::Function::kEnqueue && env.config().flaw == Config::Flaw::kRefuses) {
      result.outcome = Reply::Outcome::kRefused;
    } else if (call.function == Request::Function::kEnqueue) {
      queue.insert(env.config().flaw == Config::Flaw::kStack ? queue.end() : queue.begin(), call.value);
    } else if (!queue.empty()) {
      result.values = {queue.back()};
      queue.pop_back();
    }
    env.Reply(id, result);
  }
};

absl::StatusOr<sim::Report> Play(std::vector<std::string> changes) {
  static const NodeBinding<Node> binding("queues", "queues in memory");
  changes.insert(changes.begin(), {"cluster=", "faults=", "expect=", "workload=", "run=", "cluster.protocol=queues",
                                   "cluster.nodes=1", "workload.model=queue", "run.duration=3s"});
  absl::StatusOr<scenarios::LoadedScenario> scenario = scenarios::LoadScenario("consistency", changes);
  if (!scenario.ok()) return scenario.status();
  const absl::StatusOr<Experiment> experiment = Prepare(*std::move(scenario), "");
  return experiment.ok() ? Run(*experiment, {.seed = 1}) : experiment.status();
}

TEST(WorkloadsOfStructs, ACorrectQueueHolds) {
  const sim::Report report = Play({}).value();
  EXPECT_EQ(report.outcome, sim::Outcome::kHolds);
  const auto queue = std::ranges::find(report.monitors, "queue-delivery", &sim::MonitorReport::name);
  ASSERT_NE(queue, report.monitors.end());
  EXPECT_GT(queue->judged, 100U);
}

TEST(WorkloadsOfStructs, AStackIsAQueueOnlyIfTheOrderIsFree) {
  const sim::Report report = Play({"cluster.config.flaw=stack"}).value();
  ASSERT_TRUE(report.violation);
  EXPECT_EQ(report.violation->monitor, "queue-delivery");
  EXPECT_EQ(Play({"cluster.config.flaw=stack", "workload.consistency=exactly-once"}).value().outcome,
            sim::Outcome::kHolds);
}

TEST(WorkloadsOfStructs, ANodeThatRefusesEveryChangeDoesNotHold) {
  EXPECT_NE(Play({"cluster.config.flaw=refuses"}).value().outcome, sim::Outcome::kHolds);
}

TEST(WorkloadsOfStructs, TheModelMustFit) {
  using testing::HasSubstr;
  EXPECT_THAT(Play({"workload.model="}).status().ToString(), HasSubstr("takes core::ClientCall"));
  EXPECT_THAT(Play({"workload.model=queu"}).status().ToString(), HasSubstr("did you mean"));
  EXPECT_THAT(Play({"workload.consistency=lease"}).status().ToString(), HasSubstr("no consistency"));
  EXPECT_THAT(Play({"cluster.protocol=raft"}).status().ToString(), HasSubstr("has requests of its own"));
}

}  // namespace
}  // namespace tools::workloads_test
