// Applications fail too. They lose only the spans in their memory, and every span is accounted for.
#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "scenarios/format/load.h"
#include "tools/running/experiment.h"

namespace applications_test {
namespace {

// Three collectors, one recording and three services, on a network that loses nothing.
constexpr const char* kShop = R"(
cluster { protocol: "raft" nodes: 3 network { latency: "1ms..10ms" } }
traces {
  source: "sdk-shop-json"
  generated { services: 3 every: "20ms..60ms" depth: 2 fan_out: 2 work: "1ms..20ms" }
  exporter { schedule_delay: "500ms" timeout: "1s" initial_backoff: "200ms" max_backoff: "1s" }
}
run { duration: "10s" settle: "15s" }
)";

struct Totals {
  std::uint64_t effects = 0;
  std::uint64_t emitted = 0;
  std::map<std::string, std::uint64_t> dropped;
};

// Every run must have the expected result. All monitors must make checks, and every span must be accounted for at the
// end.
Totals RunSeeds(const std::string& faults, std::uint64_t seeds = 10) {
  const auto scenario =
      scenarios::ParseScenario(kShop + faults, {.name = "shop", .file = "shop.txtpb", .folder = ""}, {});
  EXPECT_TRUE(scenario.ok()) << scenario.status();
  const tools::Experiment experiment = tools::Prepare(*scenario, "").value();
  Totals totals;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const sim::Report report = tools::Run(experiment, {.seed = seed}).value();
    EXPECT_FALSE(report.violation) << "seed " << seed << ", " << report.violation->monitor << ": "
                                   << report.violation->explanation;
    EXPECT_EQ(report.spans->in_flight, 0u) << "seed " << seed;
    totals.effects += report.faults[0].effects;
    totals.emitted += report.spans->emitted;
    for (const auto& [reason, spans] : report.spans->dropped) totals.dropped[reason] += spans;
  }
  return totals;
}

using Dropped = std::map<std::string, std::uint64_t>;

TEST(Applications, APauseOrASlowProcessorLosesNoSpan) {
  for (const char* kind : {"pause", "slow_cpu"}) {
    const Totals totals = RunSeeds(std::string("faults { kind: \"") + kind +
                                   R"(" every: "200ms..800ms" lasts: "200ms..1s" targets: "application" })");
    EXPECT_GT(totals.effects, 50u) << kind;
    EXPECT_EQ(totals.dropped, Dropped{}) << kind;
  }
}

// A crashed application cannot announce its losses, so they are derived from the engine's crash fact.
TEST(Applications, SpansLostInACrashAreCounted) {
  for (const char* kind : {"crash", "hang", "hazard"}) {
    const bool hazard = kind == std::string("hazard");
    const Totals totals = RunSeeds(std::string("faults { kind: \"") + kind +
                                   R"(" every: "200ms..800ms" lasts: "200ms..1s" targets: "application" )" +
                                   (hazard ? R"(params { key: "chance" value: "10%" })" : "") + "}");
    EXPECT_GT(totals.effects, 20u) << kind;
    ASSERT_EQ(totals.dropped.size(), 1u) << kind;
    EXPECT_GT(totals.dropped.at("crash"), 0u) << kind;
    EXPECT_LT(totals.dropped.at("crash"), totals.emitted / 5) << kind;
  }
}

// At shutdown an application exports the spans that wait for a batch. With enough time, none is lost.
TEST(Applications, AShutdownWithALongDeadlineLosesNoSpan) {
  const Totals totals = RunSeeds(R"(faults { kind: "shutdown" every: "200ms..800ms" lasts: "3s" targets: "application"
                                             params { key: "deadline" value: "2s" } })");
  EXPECT_GT(totals.effects, 20u);
  EXPECT_EQ(totals.dropped, Dropped{});
}

// The deadline is too short. The application drops the spans that it could not deliver, and announces the loss itself.
TEST(Applications, SpansUnsentAtTheShutdownDeadlineAreDroppedAndCounted) {
  const Totals totals = RunSeeds(R"(faults { kind: "shutdown" every: "200ms..800ms" lasts: "1s" targets: "application"
                                             params { key: "deadline" value: "1ms" } })");
  ASSERT_EQ(totals.dropped.size(), 1u);
  EXPECT_GT(totals.dropped.at("shutdown"), 0u);
}

TEST(Applications, EverySpanIsAccountedForUnderCombinedFaults) {
  const Totals totals = RunSeeds(R"(
    faults { kind: "crash" every: "200ms..800ms" lasts: "0s..1s" targets: "application" params { key: "mail" value: "drop" } }
    faults { kind: "hang" every: "200ms..800ms" lasts: "0s..1s" targets: "application" }
    faults { kind: "shutdown" every: "200ms..800ms" lasts: "0s..1s" targets: "application" params { key: "deadline" value: "0s..500ms" } }
    faults { kind: "pause" every: "200ms..800ms" lasts: "0s..1s" targets: "application" }
    faults { kind: "slow_cpu" every: "200ms..800ms" lasts: "0s..1s" targets: "application" params { key: "by" value: "0s..20ms" } }
    faults { kind: "crash" every: "2s" lasts: "500ms" targets: "leader" }
    faults { kind: "packet_loss" every: "1s" lasts: "1s" targets: "minority" })",
                                 20);
  EXPECT_GT(totals.dropped.at("crash"), 0u);
  EXPECT_GT(totals.dropped.at("shutdown"), 0u);
}

// --- answers other than "ok" and "unavailable" --------------------------------------------

constexpr const char* kRefusals =
    R"(faults { kind: "export_refusal" every: "500ms..1s" lasts: "100ms..300ms" params { key: "answer" value: ")";

// Each refused export is dropped, and nothing else is.
TEST(Refusals, PermanentRefusalDropsTheExport) {
  const Totals totals = RunSeeds(std::string(kRefusals) + "permanent\" } }");
  EXPECT_GT(totals.effects, 20u);
  ASSERT_EQ(totals.dropped.size(), 1u);
  EXPECT_GE(totals.dropped.at("refused"), totals.effects);
}

TEST(Refusals, ThrottlingDropsNoSpan) {
  const Totals totals =
      RunSeeds(std::string(kRefusals) + "throttled\" } params { key: \"retry_after\" value: \"1s\" } }");
  EXPECT_GT(totals.effects, 20u);
  EXPECT_EQ(totals.dropped, Dropped{});
}

// --- a scenario's expectations and settings -------------------------------------------------

sim::Report RunOnce(const std::vector<std::string>& sets, const std::string& text = kShop) {
  const auto scenario = scenarios::ParseScenario(text, {.name = "shop", .file = "shop.txtpb", .folder = ""}, sets);
  EXPECT_TRUE(scenario.ok()) << scenario.status();
  return tools::Run(tools::Prepare(*scenario, "").value(), {.seed = 1}).value();
}

const sim::MonitorReport* Find(const sim::Report& report, const std::string& name) {
  for (const sim::MonitorReport& monitor : report.monitors) {
    if (monitor.name == name) return &monitor;
  }
  return nullptr;
}

// All collectors pause for a while. A queue of 100 spans fills in about two seconds.
const std::vector<std::string> kOutage{"faults[0].kind=pause", "faults[0].at=2s", "faults[0].targets=all",
                                       "traces.source=", "traces.exporter.max_queue=100"};

std::vector<std::string> OutageOf(const std::string& length, const std::vector<std::string>& more = {}) {
  std::vector<std::string> sets = kOutage;
  sets.push_back("faults[0].lasts=" + length);
  sets.insert(sets.end(), more.begin(), more.end());
  return sets;
}

TEST(Losses, AreCheckedOnlyIfTheScenarioSetsMaxDropped) {
  EXPECT_EQ(Find(RunOnce(OutageOf("7s")), "span-delivery"), nullptr);
  const sim::Report none = RunOnce(OutageOf("7s", {"expect.max_dropped=0%"}));
  ASSERT_TRUE(none.violation);
  EXPECT_EQ(none.violation->monitor, "span-delivery");
  EXPECT_GT(none.violation->time, std::chrono::seconds(2)) << "the violation occurs when the first span is dropped";
  EXPECT_LT(none.violation->time, std::chrono::seconds(9));
  const sim::Report half = RunOnce(OutageOf("7s", {"expect.max_dropped=90%"}));
  EXPECT_FALSE(half.spans->dropped.empty());
  EXPECT_EQ(Find(half, "span-delivery")->outcome, sim::Outcome::kHolds);
  EXPECT_EQ(RunOnce(OutageOf("7s", {"expect.max_dropped=1%"})).violation->monitor, "span-delivery");
  EXPECT_FALSE(RunOnce(OutageOf("500ms", {"expect.max_dropped=0%"})).violation);
}

TEST(Losses, MaxDroppedNeedsTracesAndSpanDeliveryNeedsMaxDropped) {
  const auto problem = [](const std::string& text) {
    const auto scenario = scenarios::ParseScenario(text, {.name = "x", .file = "x.txtpb", .folder = ""}, {});
    EXPECT_TRUE(scenario.ok()) << scenario.status();
    return std::string(tools::Prepare(*scenario, "").status().message());
  };
  const std::string raft = "cluster { protocol: \"raft\" }\n";
  EXPECT_EQ(problem(raft + "expect { max_dropped: \"0%\" }"),
            "x.txtpb:2:10: expect.max_dropped: without a `traces` block there are no spans to drop");
  EXPECT_EQ(
      problem(raft + "traces { generated { services: 1 } }\nexpect { holds: \"span-delivery\" }"),
      "x.txtpb:3:1: expect.max_dropped: span-delivery judges this share of spans: \"0%\" allows none to be dropped");
  EXPECT_EQ(problem(raft + "swarm { }\nexpect { max_dropped: \"0%\" }"), "");
}

// An SDK gives an export 10s, a collector 5 minutes.
TEST(Exporters, SdkDefaultsDropSpansInAnOutageThatCollectorDefaultsSurvive) {
  const std::string scenario = R"(
    cluster { protocol: "raft" nodes: 3 }
    traces { generated { services: 1 every: "100ms" depth: 1 fan_out: 1 } }
    faults { kind: "crash" at: "10s" lasts: "60s" targets: "all" }
    run { duration: "90s" settle: "120s" })";
  const sim::Report sdk = RunOnce({"traces.exporter.like=sdk"}, scenario);
  EXPECT_GT(sdk.spans->dropped.at("gave_up"), 400u);
  EXPECT_EQ(sdk.spans->in_flight, 0u);
  for (const std::vector<std::string>& sets :
       {std::vector<std::string>{},
        {"traces.exporter.like=collector"},
        {"traces.exporter.like=sdk", "traces.exporter.deadline=never", "traces.exporter.give_up=never"}}) {
    const sim::Report report = RunOnce(sets, scenario);
    EXPECT_TRUE(report.spans->dropped.empty());
    EXPECT_EQ(report.spans->stored, report.spans->emitted);
  }
}

// By default an exporter waits 30s for a reply, then up to 45s before it retries.
TEST(Exporters, TimeoutsLongerThanTheSettleTimeMakeTheRunInconclusive) {
  const std::vector<std::string> sets{"traces.exporter=",   "faults[0].kind=crash",  "faults[0].at=8s",
                                      "faults[0].lasts=2s", "faults[0].targets=all", "run.settle=2s"};
  const sim::Report report = RunOnce(sets);
  EXPECT_FALSE(report.violation) << report.violation->monitor;
  EXPECT_EQ(report.outcome, sim::Outcome::kInconclusive);
  EXPECT_GT(report.spans->in_flight, 0u);
  const sim::MonitorReport* completeness = Find(report, "trace-completeness");
  EXPECT_EQ(completeness->outcome, sim::Outcome::kInconclusive);
  EXPECT_NE(completeness->explanation.find("too short for the timeouts of the exporters"), std::string::npos);
}

}  // namespace
}  // namespace applications_test
