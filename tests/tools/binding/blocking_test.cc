// Two-phase commit blocks while its coordinator is down (Gray & Lamport, "Consensus on Transaction Commit", §3.3). This
// is by design, and does not violate `majority-serves` unless the scenario demands more.
#include <chrono>
#include <cstdint>
#include <string>
#include <variant>

#include "gtest/gtest.h"
#include "tests/harness/run_of_clients.h"
#include "tools/bind.h"
#include "tools/running/experiment.h"
#include "tools/running/verdicts/verdict.h"

namespace tools::blocking_test {

using namespace std::chrono_literals;

constexpr core::NodeId kCoordinator{0};

struct Config {
  std::uint32_t nodes = 3;
  core::Duration timeout = 100ms;

  template <class F>
  static void ForEachParameter(F&& f) {
    f("timeout", &Config::timeout, "after which an undecided transaction is aborted");
  }
  core::Duration RecoveryTimeout() const { return timeout; }
};

// Only as much of two-phase commit as clients can observe: one transaction at a time, and every participant votes yes.
struct Node {
  struct Prepare {
    core::RequestId transaction{};
  };
  struct Prepared {
    core::RequestId transaction{};
  };
  using Message = std::variant<Prepare, Prepared>;
  using Record = std::variant<core::None>;
  using Fact = std::variant<core::None>;
  using Request = std::uint64_t;
  using Reply = std::uint64_t;
  enum class Timer : std::uint8_t { kAbort };
  using Config = blocking_test::Config;
  using Env = core::Env<Node>;

  core::RequestId open{};
  std::uint32_t votes{};

  void Start(Env&) {}
  void Replay(const core::None&) {}
  void On(core::RequestId id, const Request&, Env& env) {
    if (env.self() != kCoordinator) return;
    *this = {id, 0};
    for (std::uint32_t node = 0; node < env.config().nodes; ++node) env.Send(core::NodeId{node}, Prepare{id});
    env.Arm(Timer::kAbort, {env.config().timeout, env.config().timeout});
  }
  static void On(core::NodeId from, const Prepare& m, Env& env) { env.Send(from, Prepared{m.transaction}); }
  void On(core::NodeId, const Prepared& m, Env& env) {
    if (m.transaction == open && ++votes == env.config().nodes) env.Reply(open, 1);
  }
  void On(Timer, Env&) { *this = {}; }

  template <class Draw>
  static Request RandomRequest(Draw&& draw, std::uint64_t) {
    return draw(10);
  }
};

namespace {

// The coordinator is down for 20 s. The protocol stays out of the catalogue, which other tests list.
sim::Report Play(const std::string& set) {
  const std::string text = R"(cluster { protocol: "two_phase" nodes: 3 }
                              workload { clients: 1 timeout: "200ms" }
                              faults { kind: "crash" at: "10s" lasts: "20s" targets: "n0" }
                              run { duration: "35s" until: "majority-serves" })";
  const auto scenario = scenarios::ParseScenario(text, {}, {&set, 1}).value();
  Job job;
  job.plan = &scenario.plan;
  sim::Report report = harness::RunOfClients<Node>()(job).value();
  Judge(scenario.plan, report);
  return report;
}

TEST(OddButRight, TwoPhaseCommitBlocksWhileItsCoordinatorIsDown) {
  const sim::Report report = Play("run.serve_within=");
  EXPECT_EQ(report.outcome, sim::Outcome::kHolds);
  EXPECT_GE(report.service.value().longest, 19s);
}

TEST(Blocking, IsAViolationWhereTheScenarioStatesABound) {
  EXPECT_TRUE(Violates(Play("run.serve_within=15s"), "majority-serves"));
}

TEST(Blocking, IsAViolationWhileAllNodesAreUp) {
  EXPECT_TRUE(Violates(Play("cluster.config.timeout=1ms"), "majority-serves"));
}

}  // namespace
}  // namespace tools::blocking_test
