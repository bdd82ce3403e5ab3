// A node written as a struct serves the built-in workloads.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "invariants/workloads/workload.h"
#include "protocols/core/client_call.h"
#include "scenarios/format/load.h"
#include "tools/bind.h"
#include "tools/findings/shrinking/shrinker.h"
#include "tools/running/experiment.h"

namespace tools::workloads_test {
namespace {

// The models whose calls would not tell them apart.
enum class Model : std::uint8_t { kOther, kCounter, kBank };

struct Store {
  using Function = core::ClientCall::Function;
  using Numbers = std::vector<std::int64_t>;

  core::ClientResult Perform(const core::ClientCall& call, Model model) {
    if (model == Model::kBank) return call.function == Function::kRead ? Balances(call) : Transfer(call);
    core::ClientResult result;
    for (const core::ClientCall::Step& step : call.steps) {
      result.of_steps.push_back(call.function == Function::kPoll ? Poll(step)
                                                                 : Apply({step.function, step.key, step.value}).values);
    }
    if (!call.has_steps()) result = Apply(call);
    if (model == Model::kCounter && call.function == Function::kRead) result.values = {std::ssize(result.values)};
    return result;
  }
  void Reverse(std::uint64_t key) { std::ranges::reverse(data[key]); }

  static core::ClientResult Denied() { return {core::ClientResult::Outcome::kDenied}; }

  core::ClientResult Apply(const core::ClientCall& call) {
    Numbers& values = data[call.key];
    switch (call.function) {
      case Function::kRead:
        return {.values = values};
      case Function::kCas:
        if (values != Numbers{call.second}) return Denied();
        [[fallthrough]];
      case Function::kWrite:
        values = {call.value};
        return {};
      case Function::kDequeue: {
        if (values.empty()) return {};
        const std::int64_t first = values.front();
        values.erase(values.begin());
        return {.values = {first}};
      }
      case Function::kAcquire:
        if (!values.empty()) return Denied();
        values = {call.value};
        return {.values = {++tokens}};
      case Function::kRelease:
        return std::erase(values, call.value) > 0 ? core::ClientResult{} : Denied();
      default:
        values.push_back(call.value);
        return {.values = call.function == Function::kSend ? Numbers{std::ssize(values) - 1} : Numbers{}};
    }
  }
  Numbers Poll(const core::ClientCall::Step& step) {
    Numbers entries;
    for (auto offset = static_cast<std::size_t>(step.value); offset < data[step.key].size(); ++offset)
      entries.insert(entries.end(), {static_cast<std::int64_t>(offset), data[step.key][offset]});
    return entries;
  }
  std::int64_t& Balance(std::int64_t account) { return balances.try_emplace(account, 100).first->second; }
  core::ClientResult Balances(const core::ClientCall& call) {
    core::ClientResult result;
    for (std::int64_t account = 0; account < call.second; ++account) result.values.push_back(Balance(account));
    return result;
  }
  core::ClientResult Transfer(const core::ClientCall& call) {
    std::int64_t& source = Balance(static_cast<std::int64_t>(call.key));
    if (source < call.value) return Denied();
    source -= call.value;
    Balance(call.second) += call.value;
    return {};
  }

  std::map<std::uint64_t, Numbers> data;
  std::map<std::int64_t, std::int64_t> balances;
  std::int64_t tokens = 0;
};

struct Config {
  std::uint32_t nodes = 1;
  Model model{};
  enum class Flaw : std::uint8_t { kNone, kForgets, kRefuses, kReverses } flaw{};
  static void ForEachParameter(auto&& f) {
    f("model", &Config::model, "what a read returns");
    f("flaw", &Config::flaw, "it forgets everything at each fifth call, refuses every change, or reverses its queues");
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

  Store store;
  std::uint32_t calls = 0;

  static void Start(Env& /*env*/) {}
  static void Replay(core::None /*record*/) {}
  static void On(core::NodeId /*from*/, core::None /*message*/, Env& /*env*/) {}
  static void On(Timer /*timer*/, Env& /*env*/) {}
  void On(core::RequestId id, const Request& call, Env& env) {
    const Config::Flaw flaw = env.config().flaw;
    if (flaw == Config::Flaw::kRefuses && !call.only_reads()) return env.Reply(id, {Reply::Outcome::kRefused});
    if (flaw == Config::Flaw::kForgets && ++calls % 5 == 0) store = {};
    if (flaw == Config::Flaw::kReverses && call.function == Request::Function::kDequeue) store.Reverse(call.key);
    env.Reply(id, store.Perform(call, env.config().model));
  }
};

absl::StatusOr<Experiment> Prepared(const std::string& model, std::vector<std::string> changes) {
  static const NodeBinding<Node> binding("objects", "the objects of every model, in memory");
  changes.insert(changes.begin(), {"cluster=", "faults=", "expect=", "workload=", "run=", "cluster.protocol=objects",
                                   "cluster.nodes=1", "workload.model=" + model, "run.duration=3s"});
  if (model == "counter" || model == "bank") changes.push_back("cluster.config.model=" + model);
  absl::StatusOr<scenarios::LoadedScenario> scenario = scenarios::LoadScenario("consistency", changes);
  return scenario.ok() ? Prepare(*std::move(scenario), "") : scenario.status();
}

class EachModel : public testing::TestWithParam<std::string> {
 protected:
  static Experiment With(const std::string& flaw) {
    return Prepared(GetParam(), {"cluster.config.flaw=" + flaw}).value();
  }
  static std::string invariant() { return std::string(invariants::workloads::FindWorkload(GetParam())->invariant); }
};

TEST_P(EachModel, ACorrectNodeHolds) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const sim::Report report = tools::Run(With("none"), {.seed = seed}).value();
    EXPECT_EQ(report.outcome, sim::Outcome::kHolds) << seed << (report.violation ? report.violation->explanation : "");
    const auto monitor = std::ranges::find(report.monitors, invariant(), &sim::MonitorReport::name);
    ASSERT_NE(monitor, report.monitors.end());
    EXPECT_GT(monitor->judged, 50U);
  }
}

TEST_P(EachModel, AForgetfulNodeIsFoundAndShrunk) {
  const Experiment experiment = With("forgets");
  const sim::Report report = tools::Run(experiment, {.seed = 1, .trail = true}).value();
  ASSERT_TRUE(report.violation);
  EXPECT_EQ(report.violation->monitor, invariant());
  const ShrinkOutcome shrunk =
      Shrink(PartsOf(experiment, report, "test"), {.max_events = 200'000}, [](const ShrinkOutcome&) {}).value();
  EXPECT_EQ(shrunk.monitor, invariant());
  EXPECT_LE(shrunk.last.file.requests().request_size(), 6);
}

TEST_P(EachModel, ANodeInMemorySurvivesAPauseButNoCrash) {
  const auto outcome = [](const std::string& kind, const std::string& at, std::uint64_t seed) {
    const std::string weakest(invariants::workloads::FindWorkload(GetParam())->consistencies.back());
    const auto experiment =
        Prepared(GetParam(), {"workload.consistency=" + weakest, "workload.keys=2", "faults[0].kind=" + kind,
                              "faults[0].at=" + at, "faults[0].lasts=100ms"});
    return tools::Run(experiment.value(), {.seed = seed}).value().outcome;
  };
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    EXPECT_EQ(outcome("pause", "1s", seed), sim::Outcome::kHolds) << seed;
    EXPECT_NE(outcome("crash", "1s", seed), sim::Outcome::kHolds) << seed;
    EXPECT_EQ(outcome("crash", "0s", seed), sim::Outcome::kInconclusive) << seed;
  }
}

TEST_P(EachModel, ANodeThatRefusesEveryChangeDoesNotHold) {
  EXPECT_NE(tools::Run(With("refuses"), {.seed = 1}).value().outcome, sim::Outcome::kHolds);
}

TEST_P(EachModel, ARefusalCountsAgainstAvailabilityAndADenialDoesNot) {
  const auto availability = [](const std::string& flaw) {
    const Experiment experiment =
        Prepared(GetParam(), {"cluster.config.flaw=" + flaw, "expect.availability=100%"}).value();
    const sim::Report report = tools::Run(experiment, {.seed = 1, .keep_going = true}).value();
    for (const sim::MonitorReport& monitor : report.monitors) {
      if (monitor.name == "availability") return monitor.outcome;
    }
    return sim::Outcome::kInconclusive;
  };
  EXPECT_EQ(availability("none"), sim::Outcome::kHolds);
  EXPECT_EQ(availability("refuses"), sim::Outcome::kViolated);
}

INSTANTIATE_TEST_SUITE_P(WorkloadsOfStructs, EachModel,
                         testing::Values("bank", "cas-register", "counter", "lock", "mutex", "queue", "set", "stream",
                                         "txn-list-append", "txn-rw-register"),
                         [](const auto& info) {
                           return absl::StrReplaceAll(info.param, {{"-", "_"}});
                         });

TEST(WorkloadsOfStructs, TheModelMustFit) {
  using testing::HasSubstr;
  EXPECT_THAT(Prepared("", {}).status().ToString(), HasSubstr("takes core::ClientCall"));
  EXPECT_THAT(Prepared("queu", {}).status().ToString(), HasSubstr("did you mean"));
  EXPECT_THAT(Prepared("queue", {"workload.consistency=lease"}).status().ToString(), HasSubstr("no consistency"));
  EXPECT_THAT(Prepared("queue", {"cluster.protocol=raft"}).status().ToString(), HasSubstr("has requests of its own"));
}

TEST(WorkloadsOfStructs, AQueueMayReorderOnlyIfTheOrderIsFree) {
  const auto outcome = [](const std::string& consistency) {
    const auto experiment = Prepared("queue", {"cluster.config.flaw=reverses", "workload.consistency=" + consistency});
    return tools::Run(experiment.value(), {.seed = 1}).value().outcome;
  };
  EXPECT_EQ(outcome("linearizable"), sim::Outcome::kViolated);
  EXPECT_EQ(outcome("exactly-once"), sim::Outcome::kHolds);
}

}  // namespace
}  // namespace tools::workloads_test
