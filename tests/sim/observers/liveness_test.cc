// The liveness detectors, on nodes that wait for each other, keep each other busy, or answer each message with two.
// Also the cases that do not count against a cluster.
#include "sim/observers/liveness.h"

#include <chrono>
#include <string>
#include <variant>

#include "gtest/gtest.h"
#include "invariants/invariant.h"
#include "sim/run.h"
#include "tools/conformance/run.h"

namespace sim::liveness_test {
namespace {

using namespace std::chrono_literals;
using core::TrueTime;

// --- the definition of a stall ---------------------------------------------------------

constexpr facts::Committed kCommitted{};

TEST(Liveness, NoStallWithoutPendingRequests) {
  Liveness liveness(1, 1);
  EXPECT_EQ(liveness.StalledFor(TrueTime{10s}), 0s);
}

TEST(Liveness, AStallBeginsWithARequestAndEndsWithACommit) {
  Liveness liveness(1, 1);
  liveness.Asked(0, TrueTime{2s});
  EXPECT_EQ(liveness.StalledFor(TrueTime{5s}), 3s);
  liveness.Learn(0, kCommitted, TrueTime{6s});
  EXPECT_EQ(liveness.StalledFor(TrueTime{7s}), 1s);
  liveness.BecomeIdle(0, TrueTime{7s});
  EXPECT_EQ(liveness.StalledFor(TrueTime{100s}), 0s);
}

TEST(Liveness, TimeDoesNotCountWhileAFaultIsActive) {
  Liveness liveness(1, 1);
  liveness.Asked(0, TrueTime{0s});
  liveness.Disturbed(TrueTime{1s}, false);
  EXPECT_EQ(liveness.StalledFor(TrueTime{50s}), 0s);
  liveness.Disturbed(TrueTime{60s}, true);
  EXPECT_EQ(liveness.StalledFor(TrueTime{61s}), 1s);
}

TEST(Liveness, BufferedSpansArePendingUntilTheApplicationCrashes) {
  Liveness liveness(3);
  liveness.Learn(2, facts::ExporterLevel{5}, TrueTime{1s});
  EXPECT_EQ(liveness.owed(), 5u);
  liveness.Learn(2, facts::ExporterLevel{3}, TrueTime{2s});
  EXPECT_EQ(liveness.owed(), 3u);
  EXPECT_EQ(liveness.StalledFor(TrueTime{4s}), 3s);
  liveness.Crashed(2, TrueTime{5s});
  EXPECT_EQ(liveness.owed(), 0u);
}

// A protocol without consensus commits nothing.
TEST(Liveness, AnAcknowledgementIsProgress) {
  Liveness liveness(3);
  liveness.Learn(2, facts::ExporterLevel{5}, TrueTime{1s});
  liveness.Learn(0, facts::UpdateAcknowledged{}, TrueTime{6s});
  EXPECT_EQ(liveness.StalledFor(TrueTime{7s}), 1s);
}

// A read may need no commit.
TEST(Liveness, OneReplyIsProgressForAllWaitingClients) {
  Liveness liveness(1, 2);
  liveness.Asked(0, TrueTime{1s});
  liveness.Asked(1, TrueTime{1s});
  EXPECT_EQ(liveness.StalledFor(TrueTime{4s}), 3s);
  liveness.Served(0, TrueTime{5s});
  EXPECT_EQ(liveness.owed(), 1u);
  EXPECT_EQ(liveness.StalledFor(TrueTime{7s}), 2s);
}

// --- protocols that are not live ---------------------------------------------------------

struct Ping {};
struct Nothing {};

// How a node reacts to a request and to a ping.
enum class Vice : std::uint8_t { kWaits, kEchoes, kMultiplies, kAnnounces };

template <Vice kVice>
struct Idler {
  struct Config {};
  using Message = std::variant<Ping>;
  using Record = std::variant<Nothing>;
  using Fact = std::variant<facts::Committed>;
  using Timer = core::None;
  using Request = Nothing;
  struct Reply {
    std::optional<Nothing> result;
  };
  using Env = core::Env<Idler>;

  std::uint64_t seen{};

  template <class Draw>
  static Request RandomRequest(Draw&&, std::uint64_t) {
    return {};
  }
  void Start(Env&) {}
  void Replay(const Nothing&) {}
  void On(Timer, Env&) {}
  void On(core::RequestId, const Request&, Env& env) {
    if constexpr (kVice == Vice::kAnnounces) {
      env.Write(Nothing{});
      for (int i = 0; i < 200; ++i) env.Announce(facts::Committed{});
    }
    if constexpr (kVice != Vice::kWaits) env.Send(Other(env), Ping{});
  }
  void On(core::NodeId from, const Ping&, Env& env) {
    ++seen;
    if constexpr (kVice != Vice::kWaits) env.Send(from, Ping{});
    if constexpr (kVice == Vice::kMultiplies) env.Send(from, Ping{});
  }
  static core::NodeId Other(const Env& env) { return core::NodeId{1 - core::Number(env.self())}; }
};

Plan TwoNodes() {
  Plan plan;
  plan.nodes = 2;
  plan.peer.latency = plan.client.latency = Latency::Uniform(1ms, 2ms);
  plan.workload.clients = 1;
  plan.workload.think = {1ms, 1ms};
  plan.workload.timeout = 1h;
  plan.storm = 30s;
  plan.settle = 5s;
  plan.max_events = 1'000'000;
  return plan;
}

template <Vice kVice>
Report RunIdlers(const Plan& plan, const RunOptions& options = {}) {
  return harness::Run<Idler<kVice>>(plan, {}, Shape{2, 2}, options);
}

std::string Broken(const Report& report) { return report.violation ? report.violation->monitor : "nothing"; }

TEST(Detectors, NodesWithNoEventToWakeThemAreDeadlocked) {
  const Report report = RunIdlers<Vice::kWaits>(TwoNodes());
  EXPECT_EQ(Broken(report), "deadlock-freedom");
  EXPECT_FALSE(report.violation->node) << "a deadlock is not attributed to one node";
}

// Nodes without timers are correctly idle if no request reaches them.
TEST(Detectors, ALostRequestIsNotADeadlock) {
  Plan plan = TwoNodes();
  plan.client.loss = {Ratio::kBillion};
  EXPECT_NE(Broken(RunIdlers<Vice::kWaits>(plan)), "deadlock-freedom");
}

TEST(Detectors, NodesThatKeepEachOtherBusyAreLivelocked) {
  const Report report = RunIdlers<Vice::kEchoes>(TwoNodes());
  EXPECT_EQ(Broken(report), "livelock-freedom");
  EXPECT_GT(report.violation->time, 5s) << "the detector waits for the whole time bound";
  EXPECT_LT(report.violation->time, 8s);
}

TEST(Detectors, MessagesThatMultiplyAreFoundBeforeMemoryIsFull) {
  const Report report = RunIdlers<Vice::kMultiplies>(TwoNodes());
  EXPECT_EQ(Broken(report), "bounded-queues");
  EXPECT_LT(report.events, 100'000u);
}

TEST(Detectors, FrequentChecksFindTheEventThatExceedsTheBound) {
  Plan plan = TwoNodes();
  plan.max_pending = 100;
  EXPECT_EQ(RunIdlers<Vice::kMultiplies>(plan).events, 1024U);
  const Report exact = RunIdlers<Vice::kMultiplies>(plan, {.vitals_every = 1});
  EXPECT_EQ(exact.violation.value_or(Violation{}).explanation, "101 events are pending; the bound is 100");
}

TEST(Detectors, FactsThatWaitForTheDiskAreNotPendingEvents) {
  Plan plan = TwoNodes();
  plan.disk.sync_latency = Latency::Uniform(1s, 1s);
  plan.max_pending = 100;
  plan.max_events = 50;
  const Report report = RunIdlers<Vice::kAnnounces>(plan, {.vitals_every = 1});
  EXPECT_EQ(Broken(report), "nothing");
  EXPECT_EQ(report.announced.at(0).second, 200U);
}

TEST(Detectors, NoViolationIsReportedWhileAFaultIsActive) {
  Plan plan = TwoNodes();
  plan.faults = {{"packet_loss", 0s, {}, Latency::Uniform(30s, 30s), {"all"}, {{"chance", "0%"}}}};
  plan.settle = 100s;  // the storm's stall of 30 s would have broken a bound of 5 s
  plan.max_events = 20'000;
  const Report report = RunIdlers<Vice::kEchoes>(plan);
  EXPECT_EQ(Broken(report), "nothing");
}

}  // namespace
}  // namespace sim::liveness_test
