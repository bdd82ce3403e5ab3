// Loading: every error gives the position of the mistake and says what to write instead.
#include "scenarios/format/load.h"
#include "scenarios/format/latency.h"

#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "scenarios/format/latency.h"
#include "tests/harness/golden.h"
#include "tests/harness/saved.h"
#include "tests/harness/temporary_folder.h"

namespace scenarios::load_test {
namespace {

using namespace std::chrono_literals;

const Origin kOrigin{.name = "x", .file = "x.txtpb", .folder = "."};

absl::StatusOr<LoadedScenario> Load(const std::string& text, const std::vector<std::string>& sets = {}) {
  return ParseScenario(text, kOrigin, sets);
}

// `input` is a scenario, followed by a line "--set PATH=VALUE" for each setting.
harness::Output ErrorOf(const std::string& input) {
  const std::vector<std::string> parts = absl::StrSplit(input, "\n--set ");
  return harness::Refusal(Load(parts.front(), {parts.begin() + 1, parts.end()}));
}

constexpr char kRaft[] = "cluster { protocol: \"raft\" }\n";

TEST(Load, AlmostNothingIsRequired) {
  const auto loaded = Load(kRaft);
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  EXPECT_EQ(loaded->plan.name, "x");
  EXPECT_EQ(loaded->plan.nodes, 5u);
  EXPECT_EQ(loaded->plan.peer.latency, *ParseLatency("1ms..10ms"));
  EXPECT_EQ(loaded->plan.workload.clients, 3u);
  EXPECT_EQ(loaded->plan.storm, 30s);
  EXPECT_EQ(loaded->seed, 1u);
  EXPECT_FALSE(loaded->traces.has_value());
}

TEST(Load, ClientsMayContendForFewKeys) {
  const sim::OperationMix usual = Load(kRaft)->plan.workload.mix;
  EXPECT_EQ(usual.keys, 16u);
  EXPECT_EQ(usual.reads, sim::Ratio{500'000'000});
  EXPECT_EQ(usual.hot, sim::Ratio{});
  const sim::OperationMix mix =
      Load(kRaft, {"workload.keys=2", "workload.reads=0%", "workload.hot=12.5%"})->plan.workload.mix;
  EXPECT_EQ(mix.keys, 2u);
  EXPECT_EQ(mix.reads, sim::Ratio{});
  EXPECT_EQ(mix.hot, sim::Ratio{125'000'000});
  EXPECT_GOLDEN("load/workload", ErrorOf);
}

// A scenario's explicit settings override the set of defaults that it names.
TEST(Load, AnExporterStartsFromTheNamedSetOfDefaults) {
  const std::string traces = std::string(kRaft) + "traces { generated { services: 1 } }";
  const auto exporter = [&](const std::vector<std::string>& sets) { return Load(traces, sets)->traces->exporter; };
  EXPECT_EQ(exporter({}).timeout, 30s);
  EXPECT_EQ(exporter({}).give_up, 300s);
  EXPECT_EQ(exporter({}).deadline, 0s);
  const ExporterPlan sdk = exporter({"traces.exporter.like=sdk", "traces.exporter.max_backoff=3s"});
  EXPECT_EQ(sdk.deadline, 10s);
  EXPECT_EQ(sdk.max_backoff, 3s);
  EXPECT_EQ(sdk.initial_backoff, 3s);
  EXPECT_EQ(exporter({"traces.exporter.like=sdk"}).initial_backoff, 5s);
  EXPECT_EQ(sdk.max_queue, 2048u);
  const ExporterPlan collector = exporter({"traces.exporter.like=collector", "traces.exporter.deadline=1m"});
  EXPECT_EQ(collector.max_batch, 8192u);
  EXPECT_EQ(collector.give_up, 300s);
  EXPECT_EQ(collector.deadline, 60s);
  EXPECT_GOLDEN("load/exporter", ErrorOf);
}

TEST(Load, ClientAndExportLinksDefaultToTheNetworkSettings) {
  const auto loaded =
      Load("cluster { protocol: \"raft\" network { latency: \"7ms\" loss: \"1%\" } clients { latency: \"1ms\" } }");
  ASSERT_TRUE(loaded.ok());
  EXPECT_EQ(loaded->plan.exporter.latency, *ParseLatency("7ms"));
  EXPECT_EQ(loaded->plan.client.latency, *ParseLatency("1ms"));
  EXPECT_EQ(loaded->plan.client.loss, sim::Ratio{});
}

TEST(Load, ReadsCorrelationBurstLossAndBandwidthOfALink) {
  const auto loaded = Load(
      "cluster { protocol: \"raft\" network { base_latency: \"0ms..30ms\" correlation: \"25%\" corrupt: \"0.1%\" "
      "loss_burst { begins: \"2%\" } bandwidth: \"1.5MB/s\" queue: 16 overflow: \"backpressure\" } }");
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  const sim::LinkPlan& link = loaded->plan.peer;
  EXPECT_EQ(link.base_latency, (core::Between{0ms, 30ms}));
  EXPECT_EQ(link.correlation, sim::Ratio{250'000'000});
  EXPECT_EQ(link.corrupt, sim::Ratio{1'000'000});
  EXPECT_EQ(link.loss_burst.begins, sim::Ratio{20'000'000});
  EXPECT_EQ(link.loss_burst.ends, sim::Ratio{200'000'000}) << "the default";
  EXPECT_EQ(link.bandwidth, 1'500'000u);
  EXPECT_EQ(link.queue, 16u);
  EXPECT_EQ(link.overflow, sim::Overflow::kBackpressure);
  EXPECT_EQ(loaded->plan.client.bandwidth, 1'500'000u) << "client links default to the network's settings";
}

TEST(Load, InvalidLinksAreRefusedWithTheReason) { EXPECT_GOLDEN("load/links", ErrorOf); }

TEST(Load, RegionsDivideTheNodesAndTheirLinksAreSymmetricByDefault) {
  const std::string regions = "regions { name: \"eu\" nodes: 2 } regions { name: \"us\" nodes: 3 } ";
  const auto load = [&](const std::string& links) {
    return Load("cluster { protocol: \"raft\" " + regions + links + " }");
  };
  const auto loaded = load("region_links { from: \"eu\" to: \"us\" latency: \"40ms\" }");
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  EXPECT_EQ(loaded->plan.regions[1].nodes, 3u);
  ASSERT_EQ(loaded->plan.region_links.size(), 2u) << "a link applies in both directions";
  EXPECT_EQ(loaded->plan.region_links[1].from, 1u);
  EXPECT_EQ(loaded->plan.region_links[1].latency, *ParseLatency("40ms"));
  const auto both = load(
      "region_links { from: \"eu\" to: \"us\" latency: \"40ms\" } "
      "region_links { from: \"us\" to: \"eu\" latency: \"50ms\" }");
  ASSERT_TRUE(both.ok());
  ASSERT_EQ(both->plan.region_links.size(), 2u);
  EXPECT_EQ(both->plan.region_links[1].latency, *ParseLatency("50ms"));
  EXPECT_GOLDEN("load/regions", ErrorOf);
}

TEST(Load, AStormMayHaveQuietPeriods) {
  EXPECT_FALSE(Load(kRaft)->plan.quiet.has_value());
  const auto loaded = Load(std::string(kRaft) + "run { quiet { lasts: \"200ms..2s\" } }");
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  ASSERT_TRUE(loaded->plan.quiet.has_value());
  EXPECT_EQ(loaded->plan.quiet->every, *ParseLatency("3s..6s")) << "the default";
  EXPECT_EQ(loaded->plan.quiet->lasts, *ParseLatency("200ms..2s"));
  EXPECT_GOLDEN("load/quiet", ErrorOf);
}

TEST(Load, AnUnknownFieldGetsASpellingSuggestion) { EXPECT_GOLDEN("load/unknown_field", ErrorOf); }

TEST(Load, SyntaxErrorsGiveTheirPosition) { EXPECT_GOLDEN("load/syntax", ErrorOf); }

TEST(Load, QuantityErrorsGivePositionFieldAndExpectedAndActualValue) { EXPECT_GOLDEN("load/quantity", ErrorOf); }

TEST(Load, ReportsAllInvalidValuesTogether) { EXPECT_GOLDEN("load/several_values", ErrorOf); }

TEST(Load, ReportsErrorsOfDifferentKindsTogether) {
  const auto names = [](const LoadedScenario& loaded) {
    return absl::NotFoundError(loaded.where.Error("faults[0].kind", "no fault \"" + loaded.plan.faults[0].kind + "\"") +
                               "\n" + loaded.where.Error("run.duration", "an echo"));
  };
  const std::string text =
      "cluster {\n  protocol: raft\n  noodes: 010\n}\nfaults { kind: \"crsh\" every: \"1s\" }\nrun { duration: "
      "\"fast\" }";
  const std::vector<std::string> sets = {"run.core=half", "run.sed=1", "run.seeds=many"};
  const auto loaded = ParseScenario(text, kOrigin, sets, names);
  EXPECT_GOLDEN("load/every_kind", {{"a file and three settings", harness::Refusal(loaded)}});
}

TEST(Load, EncodingAndLineEndingsDoNotChangeAScenario) {
  const harness::TemporaryFolder folder;
  const std::string text =
      "# mine\ncluster {\n  protocol: \"raft\"  # the usual\n  nodes: 7\n}\nrun { duration: \"3s\" }\n";
  const std::string expected = Load(text)->proto.SerializeAsString();
  for (const auto& [how, saved] : harness::Saved(text)) {
    ASSERT_TRUE(WriteFile(folder.Path("A.TXTPB"), saved).ok());
    const auto loaded = LoadScenario(folder.Path("A.TXTPB"));
    ASSERT_TRUE(loaded.ok()) << how << loaded.status().message();
    EXPECT_EQ(loaded->proto.SerializeAsString(), expected) << how;
    EXPECT_EQ(loaded->plan.name, "A");
  }
}

TEST(Load, ReadsTheFailureModelOfADisk) {
  const sim::DiskPlan usual = Load(kRaft)->plan.disk;
  EXPECT_EQ(usual.order, sim::DiskOrder::kPrefix);
  EXPECT_EQ(usual.budget, sim::DiskBudget::kQuorum);
  EXPECT_EQ(usual.persist, sim::Ratio{500'000'000});
  EXPECT_EQ(usual.read_latency, sim::Latency{});
  const sim::DiskPlan disk = Load(
                                 "cluster { protocol: \"raft\" disk { order: \"barrier\" persist: \"20%\" torn: \"1%\" "
                                 "read_latency: \"5ms\" budget: \"unrestricted\" } }")
                                 ->plan.disk;
  EXPECT_EQ(disk.order, sim::DiskOrder::kBarrier);
  EXPECT_EQ(disk.budget, sim::DiskBudget::kUnrestricted);
  EXPECT_EQ(disk.persist, sim::Ratio{200'000'000});
  EXPECT_EQ(disk.torn, sim::Ratio{10'000'000});
  EXPECT_EQ(disk.read_latency.min, 5ms);
  EXPECT_GOLDEN("load/disk", ErrorOf);
}

TEST(Load, FaultsHaveOneScheduleAndABoundedNumberOfWindows) { EXPECT_GOLDEN("load/fault_schedules", ErrorOf); }

TEST(Load, ClientsOrCollectorsNotBoth) { EXPECT_GOLDEN("load/trace_sources", ErrorOf); }

TEST(Load, GeneratedTracesAreBounded) { EXPECT_GOLDEN("load/generated_traces", ErrorOf); }

TEST(Load, ControlCharactersAreRefused) { EXPECT_GOLDEN("load/control_characters", ErrorOf); }

TEST(Load, AnOversizedFileIsRefused) {
  EXPECT_GOLDEN("load/too_large", {{"1 MiB and one byte", ErrorOf(std::string((1 << 20) + 1, '#'))}});
}

TEST(Load, ShippedScenariosLoad) {
  for (const std::string& name : ShippedScenarios()) {
    const auto loaded = LoadScenario(name);
    ASSERT_TRUE(loaded.ok()) << loaded.status().message();
    EXPECT_FALSE(loaded->plan.summary.empty()) << name;
  }
}

TEST(Load, AnUnknownScenarioIsNamedInTheError) {
  EXPECT_GOLDEN("load/unknown_scenario", [](const std::string& name) { return harness::Refusal(LoadScenario(name)); });
}

// ---- --set ----

TEST(Set, ReachesEveryKindOfField) {
  const auto loaded = Load(kRaft, {"cluster.nodes=7", "cluster.network.fifo=true", "cluster.config.election_timeout=1s",
                                   "faults[0].kind=crash", "faults[0].every=2s", "faults[0].params.keeps=all",
                                   "expect.holds=a", "expect.holds[1]=b", "run.max_events=9"});
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  EXPECT_EQ(loaded->plan.nodes, 7u);
  EXPECT_TRUE(loaded->plan.peer.fifo);
  EXPECT_EQ(loaded->plan.config, (std::vector<core::Parameter>{{"election_timeout", "1s"}}));
  ASSERT_EQ(loaded->plan.faults.size(), 1u);
  EXPECT_EQ(loaded->plan.faults[0].every, *ParseLatency("2s"));
  EXPECT_EQ(loaded->plan.faults[0].params, (std::vector<core::Parameter>{{"keeps", "all"}}));
  EXPECT_EQ(loaded->plan.holds, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(loaded->plan.max_events, 9u);
}

TEST(Set, OverridesAParameterAndAnEmptyValueClearsAField) {
  const std::string text =
      "cluster { protocol: \"raft\" config { key: \"k\" value: \"1\" } }\nfaults { kind: \"crash\" at: \"1s\" }";
  const auto loaded = Load(text, {"cluster.config.k=2", "faults="});
  ASSERT_TRUE(loaded.ok()) << loaded.status().message();
  EXPECT_EQ(loaded->plan.config, (std::vector<core::Parameter>{{"k", "2"}}));
  EXPECT_TRUE(loaded->plan.faults.empty());
}

TEST(Set, MistakesNameTheOptionAndTheNearestField) { EXPECT_GOLDEN("load/set", ErrorOf); }

// ---- Latency ----

TEST(Latency, ParsesEveryDistribution) {
  EXPECT_EQ(ParseLatency("5ms")->shape, sim::Latency::Shape::kConstant);
  EXPECT_EQ(ParseLatency("1ms..2ms")->shape, sim::Latency::Shape::kUniform);
  const auto exponential = ParseLatency("exponential 5ms max 100ms min 1ms");
  ASSERT_TRUE(exponential.ok());
  EXPECT_EQ(exponential->mean, 5ms);
  EXPECT_EQ(exponential->min, 1ms);
  EXPECT_EQ(exponential->max, 100ms);
  EXPECT_EQ(ParseLatency("lognormal 5ms max 1s")->sigma_ppm, 500'000u);
  EXPECT_EQ(ParseLatency("lognormal 5ms sigma 1.25 max 1s")->sigma_ppm, 1'250'000u);
  EXPECT_EQ(ParseLatency("bimodal 1ms..2ms slow 1% 100ms..5s")->slow, (core::Between{100ms, 5s}));
}

TEST(Latency, InvalidTextIsRefused) {
  for (const char* bad : {"", "fast", "exponential", "exponential 5ms", "exponential 5ms max 1ms",
                          "exponential 5ms max 1s sigma 1", "lognormal 5ms sigma 3 max 1s", "bimodal 1ms..2ms slow 1%",
                          "25h", "1ms..25h", "5ms ", " 5ms", "exponential 5ms max 100ms min 6ms"}) {
    EXPECT_FALSE(ParseLatency(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace scenarios::load_test
