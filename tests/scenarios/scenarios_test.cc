// Every shipped scenario gives its expected result with every seed that it names. Spans that real SDKs exported are
// stored unchanged.
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "google/protobuf/struct.pb.h"
#include "google/protobuf/util/json_util.h"
#include "gtest/gtest.h"
#include "scenarios/embedded.h"
#include "scenarios/format/file.h"
#include "scenarios/format/load.h"
#include "sim/faults/fault.h"
#include "tools/binding/catalog.h"
#include "tools/reports/text/campaign_text.h"
#include "tools/running/casting.h"
#include "tools/running/experiment.h"
#include "tools/running/verdicts/campaign_verdict.h"

namespace scenarios_test {
namespace {

using Sets = std::vector<std::string>;

tools::Experiment Load(const std::string& scenario, const Sets& sets = {}, const std::string& traces = "") {
  return tools::Prepare(scenarios::LoadScenario(scenario, sets).value(), traces).value();
}

sim::Report RunSeed(const tools::Experiment& experiment, std::uint64_t seed) {
  return tools::Run(experiment, {.seed = seed}).value();
}

std::string WhyNot(const sim::Report& report) {
  std::string why = report.cut_short;
  for (const sim::MonitorReport& monitor : report.monitors) {
    if (!monitor.explanation.empty()) why += "\n" + monitor.name + ": " + monitor.explanation;
  }
  return why;
}

class ShippedScenario : public testing::TestWithParam<std::string> {};

TEST_P(ShippedScenario, GivesTheExpectedResultWithEverySeed) {
  const tools::Experiment experiment = Load(GetParam());
  const scenarios::LoadedScenario& scenario = experiment.scenario;
  for (std::uint64_t seed = scenario.seed; seed < scenario.seed + scenario.seeds; ++seed) {
    const sim::Report report = RunSeed(experiment, seed);
    EXPECT_TRUE(report.as_expected) << "seed " << seed << WhyNot(report);
  }
}

INSTANTIATE_TEST_SUITE_P(All, ShippedScenario, testing::ValuesIn(scenarios::ShippedScenarios()),
                         [](const auto& info) { return info.param; });

std::vector<std::string> ShippedVariants() {
  std::vector<std::string> all;
  for (const std::string& name : scenarios::ShippedScenarios()) {
    const scenarios::LoadedScenario scenario = scenarios::LoadScenario(name).value();
    for (const std::string& variant : scenario.variants) all.push_back(absl::StrCat(name, ":", variant));
  }
  return all;
}
INSTANTIATE_TEST_SUITE_P(Variants, ShippedScenario, testing::ValuesIn(ShippedVariants()), [](const auto& info) {
  return absl::StrReplaceAll(info.param, {{":", "_"}});
});

// Protocol-independent scenarios name Raft only because a scenario must name a protocol.
class OnEveryProtocol : public testing::TestWithParam<std::tuple<std::string, std::string>> {};

TEST_P(OnEveryProtocol, GivesTheExpectedResultWithEverySeed) {
  const auto& [name, protocol] = GetParam();
  const tools::Experiment experiment = Load(name, {"cluster.protocol=" + protocol});
  const scenarios::LoadedScenario& scenario = experiment.scenario;
  for (std::uint64_t seed = scenario.seed; seed < scenario.seed + scenario.seeds; ++seed) {
    const sim::Report report = RunSeed(experiment, seed);
    EXPECT_TRUE(report.as_expected) << "seed " << seed << WhyNot(report);
  }
}

INSTANTIATE_TEST_SUITE_P(All, OnEveryProtocol,
                         testing::Combine(testing::Values("flagship", "leader_crash", "swarm"),
                                          testing::Values("multi_paxos", "zab")),
                         [](const auto& info) { return std::get<0>(info.param) + "_" + std::get<1>(info.param); });

// Each shipped scenario on each protocol that can run it, with a few seeds. `faultline fuzz all --seeds 1..1000` runs
// more. Scenarios that expect a violation depend on their own seeds, and are tested above.
std::vector<std::tuple<std::string, std::string>> AllCasts() {
  std::vector<std::tuple<std::string, std::string>> all;
  for (const std::string& name : scenarios::ShippedScenarios()) {
    const scenarios::LoadedScenario scenario = scenarios::LoadScenario(name, Sets{}).value();
    if (!scenario.plan.violates.empty()) continue;
    for (const auto& [protocol, known] : tools::Catalog()) {
      if (tools::WhyNotPlayedBy(known, scenario).empty()) all.emplace_back(name, protocol);
    }
  }
  return all;
}

// NTP writes nothing, and is the only one to read the bounds of its clock. SWIM writes only when it starts or refutes.
bool HasNoUseFor(const std::string& protocol, const std::string& fault) {
  const std::size_t open = fault.find('(');
  if (open == std::string::npos) return false;
  const std::string kind = fault.substr(open + 1, fault.size() - open - 2);
  if (kind == "clock_bound_violated") return protocol != "ntp";
  const bool is_of_disks = kind.starts_with("disk_") || kind == "crash_at_storage_op" ||
                           sim::TraitsOf(kind).disk != sim::FaultTraits::Disk::kIntact;
  return is_of_disks && (protocol == "ntp" || protocol == "swim");
}

class AnyScenarioOnAnyProtocol : public testing::TestWithParam<std::tuple<std::string, std::string>> {};

TEST_P(AnyScenarioOnAnyProtocol, GivesTheExpectedResult) {
  constexpr std::uint64_t kSeeds = 3;
  const auto& [name, protocol] = GetParam();
  const tools::Experiment experiment = tools::CastFor(protocol, name, {}).value();
  tools::TargetTotals totals;
  for (std::uint64_t seed = 1001; seed <= 1000 + kSeeds; ++seed) {
    const sim::Report report = RunSeed(experiment, seed);
    EXPECT_TRUE(report.as_expected) << "seed " << seed << WhyNot(report);
    totals.Add(seed, report);
  }
  for (const tools::CampaignDoubt& doubt : tools::JudgeCampaign({{"", totals}}, {}).doubts)
    EXPECT_TRUE(HasNoUseFor(protocol, doubt.demand.subject)) << tools::DoubtText(doubt, totals, {});
}

INSTANTIATE_TEST_SUITE_P(All, AnyScenarioOnAnyProtocol, testing::ValuesIn(AllCasts()),
                         [](const auto& info) { return std::get<0>(info.param) + "_" + std::get<1>(info.param); });

// A fault without effects or a monitor without checks would let the flagship claim more than it tests. The flagship
// omits the kinds of faults that break the protocols' assumptions.
TEST(Flagship, EveryFaultHasEffectsAndEveryMonitorMakesChecksInEveryRun) {
  const tools::Experiment experiment = Load("flagship");
  const scenarios::LoadedScenario& scenario = experiment.scenario;
  const auto& kinds = sim::FaultKinds();
  const auto expected = std::count_if(kinds.begin(), kinds.end(),
                                      [](const auto* kind) { return kind->beyond.empty() && !kind->traits.is_chain; });
  for (std::uint64_t seed = scenario.seed; seed < scenario.seed + scenario.seeds; ++seed) {
    const sim::Report report = RunSeed(experiment, seed);
    EXPECT_EQ(std::ssize(report.faults), expected);
    for (const sim::FaultReport& fault : report.faults) {
      EXPECT_GT(fault.windows, 0u) << fault.kind << ", seed " << seed;
      EXPECT_GT(fault.effects, 0u) << fault.kind << ", seed " << seed;
    }
    EXPECT_FALSE(report.monitors.empty());
    for (const sim::MonitorReport& monitor : report.monitors) {
      EXPECT_GT(monitor.judged, 0u) << monitor.name << ", seed " << seed;
    }
  }
}

// --- recorded traces -------------------------------------------------------------

struct Expected {
  std::uint64_t spans = 0;
  std::uint64_t traces = 0;
  std::uint64_t exact_duplicates = 0;
};

// No spans are generated, and every span of the recording must be stored.
void ExpectAllStored(const tools::Experiment& experiment, const Expected& expected) {
  const sim::Report report = RunSeed(experiment, 1);
  EXPECT_FALSE(report.violation) << WhyNot(report);
  ASSERT_TRUE(report.spans);
  const sim::SpanCounts& spans = *report.spans;
  EXPECT_EQ(spans.read, expected.spans);
  EXPECT_EQ(spans.emitted, expected.spans);
  EXPECT_EQ(spans.duplicates, expected.exact_duplicates);
  EXPECT_EQ(spans.stored, expected.spans - expected.exact_duplicates);
  EXPECT_EQ(spans.acknowledged, spans.stored);
  EXPECT_EQ(spans.traces, expected.traces);
  EXPECT_EQ(spans.in_flight, 0u);
  EXPECT_TRUE(spans.dropped.empty());
}

TEST(RecordedTraces, TheJsonExportsOfTheShopAreStored) {
  ExpectAllStored(Load("quiet", {"traces.generated=", "traces.source=sdk-shop-json"}), {1248, 144, 0});
}
TEST(RecordedTraces, TheBinaryExportsOfTheShopAreStored) {
  ExpectAllStored(Load("quiet", {"traces.generated=", "traces.source=sdk-shop-proto"}), {580, 70, 0});
}
TEST(RecordedTraces, TheShopIsStoredThroughThreeTiersUnderFaults) {
  ExpectAllStored(Load("black_friday_replay"), {1248, 144, 0});
}

Expected ReadExpected(const google::protobuf::Struct& facts) {
  const auto count = [&](const char* name) {
    return static_cast<std::uint64_t>(facts.fields().at(name).number_value());
  };
  return {count("spans"), count("traces"), count("exact_duplicates")};
}

// Real traces that we may not distribute. FAULTLINE_OTLP_DATA names a folder that holds them, and an expected.json with
// the figures of each.
TEST(RecordedTraces, TracesNamedByTheEnvironmentVariableAreStored) {
  const char* folder = std::getenv("FAULTLINE_OTLP_DATA");
  if (folder == nullptr) GTEST_SKIP() << "FAULTLINE_OTLP_DATA names no folder of traces";
  const std::string text = scenarios::ReadFile(std::string(folder) + "/expected.json", 1 << 20).value();
  google::protobuf::Struct sets;
  ASSERT_TRUE(google::protobuf::util::JsonStringToMessage(text, &sets).ok());
  ASSERT_FALSE(sets.fields().empty());
  for (const auto& [name, value] : sets.fields()) {
    SCOPED_TRACE(name);
    const std::string path = std::string(folder) + "/" + name;
    ExpectAllStored(Load("quiet", {"traces.generated=", "run.settle=60s"}, path), ReadExpected(value.struct_value()));
    ExpectAllStored(Load("black_friday_replay", {}, path), ReadExpected(value.struct_value()));
  }
}

}  // namespace
}  // namespace scenarios_test
