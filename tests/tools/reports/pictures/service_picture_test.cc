// The picture of service: its series, its words and its commands. tests/pictures/service.test.js looks at it in a
// browser.
#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tools/reports/pictures/chart_axes.h"
#include "tools/reports/pictures/service_chart.h"

namespace tools::service_picture_test {
namespace {

using namespace std::chrono_literals;
using Outcome = sim::ServiceObserver::Attempt::Outcome;
using sim::SpanStage;
using testing::AllOf;
using testing::ContainsRegex;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

constexpr core::Duration kNever = sim::Delays::kNever;

// A run whose spans, attempts and faults the test states.
class MadeUpRun {
 public:
  explicit MadeUpRun(const std::string& scenario, const std::vector<std::string>& regions = {})
      : experiment_(WithRegions(scenario, regions)), recorder(experiment_) {
    report.simulated = 100s;
    report.levels = std::make_shared<sim::ServiceLevels>();
  }

  // In every stage.
  void Span(core::Duration ended, core::Duration delay, bool is_lost = true, std::uint32_t region = 0) {
    for (const SpanStage stage : {SpanStage::kAcknowledged, SpanStage::kStored, SpanStage::kEverywhere})
      recorder.OnSpan({stage, region, ended, delay, is_lost && delay == kNever});
  }
  void Fault(const std::string& kind, core::Duration begin, core::Duration end, std::uint32_t node) {
    sim::FaultWindow& window = report.windows.emplace_back();
    window.kind = kind;
    window.begin = begin;
    window.end = end;
    window.nodes.push_back(core::NodeId{node});
  }
  PicturedRun Pictured(const std::string& name = "run") {
    PicturedRun run;
    run.name = name;
    run.service = std::make_shared<RunService>(recorder.Finish(report));
    return run;
  }

 private:
  static Experiment WithRegions(const std::string& scenario, const std::vector<std::string>& regions) {
    Experiment experiment = Prepare(Load(scenario, {}).value(), "").value();
    experiment.scenario.plan.storm = 100s;
    for (const std::string& name : regions) experiment.scenario.plan.regions.push_back({name, 1});
    return experiment;
  }
  Experiment experiment_;

 public:
  ServiceRecorder recorder;
  sim::Report report;
};

const char* const kSpans = "quiet";
const char* const kClients = "consistency";

ServiceChart ChartOf(std::vector<PicturedRun> runs) {
  Picture picture;
  picture.runs = std::move(runs);
  return ChartOfService(picture);
}

const std::vector<ServiceChart::Series>& PanelOf(const ServiceChart& chart, const std::string& title,
                                                 std::size_t column = 0) {
  const auto row = std::ranges::find(chart.rows, title, &ServiceChart::Row::title);
  return chart.rows.at(static_cast<std::size_t>(row - chart.rows.begin())).panels.at(column);
}

std::vector<std::string> LabelsOf(const ServiceChart& chart, const std::string& title) {
  std::vector<std::string> labels;
  for (const ServiceChart::Series& series : PanelOf(chart, title)) labels.push_back(series.label);
  return labels;
}

TEST(ChartAxes, PowersOfTenAreEvenlySpaced) {
  const LogAxis axis = LogAxis::Over(3'000'000, 61'000'000'000);
  EXPECT_THAT(axis.Ticks(), ElementsAre(1e6, 1e7, 1e8, 1e9, 1e10, 1e11));
  EXPECT_EQ(axis.PlaceOf(100'000'000, 5000), 2000);
  EXPECT_EQ(axis.PlaceOf(2'000'000, 5000), 301);
  EXPECT_EQ(axis.PlaceOf(0, 5000), 0);
  EXPECT_EQ(axis.PlaceOf(INT64_MAX, 5000), 5000);
  EXPECT_EQ(LogAxis::Over(10, 1020).top, 2000);
  EXPECT_EQ(LogAxis::Over(0, INT64_MAX).Ticks().size(), 7);
}

TEST(ChartAxes, TimesAndTicksAreRound) {
  EXPECT_EQ(ChartTime(207'400us), "207 ms");
  EXPECT_EQ(ChartTime(999'900us), "1 s");
  EXPECT_EQ(ChartTime(2'449ms), "2.4 s");
  EXPECT_EQ(ChartTime(9'960ms), "10 s");
  EXPECT_EQ(ChartTime(20min), "20 min");
  EXPECT_EQ(ChartTime(2h), "2 h");
  EXPECT_EQ(TickDistance(90s, 8), 20s);
  EXPECT_EQ(TickDistance(12h, 8), 2h);
  EXPECT_EQ(RoundTop(610), 800);
}

TEST(ServiceChart, ALostSpanRaisesTheMedianAndIsCounted) {
  MadeUpRun run(kSpans);
  for (const core::Duration delay : {core::Duration{1s}, core::Duration{8s}, kNever}) run.Span(10s, delay);
  run.Span(20s, kNever);
  run.Span(30s, kNever, false);
  const ServiceChart chart = ChartOf({run.Pictured()});
  const ServiceChart::Series& stored = PanelOf(chart, "Delay until stored").front();
  EXPECT_EQ(ChartTime(core::Duration{stored.points.at(10)->value}), "8 s");
  EXPECT_TRUE(stored.points.at(10)->has_never);
  EXPECT_EQ(stored.points.at(20)->value, ServiceChart::kNever);
  EXPECT_FALSE(stored.points.at(15));
  EXPECT_EQ(stored.label, "2 never, 1 still waiting, others up to 8 s");
  EXPECT_THAT(LabelsOf(chart, "Lost spans"), ElementsAre("2 lost"));
  EXPECT_THAT(ServiceSvg(chart, SvgUse::kAlone), HasSubstr(">never<"));
}

TEST(ServiceChart, NamesAViolationAndSpansThatWereLostAfterTheirArrival) {
  MadeUpRun run(kSpans);
  run.Span(1s, 1s);
  run.report.violation.emplace().monitor = "trace-completeness";
  run.report.violation->time = 3s;
  run.report.spans =
      sim::SpanCounts{.dropped = {}, .account = sim::SpanAccount{.lost = {{{"cluster", "disk_lost"}, 2}}}};
  EXPECT_THAT(ChartOf({run.Pictured()}).columns.front().warnings,
              ElementsAre("✕ trace-completeness at 3 s", "2 stored spans lost again"));
}

TEST(ServiceChart, TheBacklogIsTheMeanNumberOfSpansOnTheirWay) {
  MadeUpRun run(kSpans);
  run.Span(10ms, 90ms);
  run.Span(50s, kNever, false);
  run.Span(10'500ms, 2s);
  run.Span(11s, 250ms);
  run.Span(11s, kNever);
  const ServiceChart chart = ChartOf({run.Pictured()});
  std::vector<std::int64_t> thousandths;
  for (const std::size_t step : {0, 1, 10, 11, 12, 13, 50, 99})
    thousandths.push_back(PanelOf(chart, "Backlog").front().points.at(step)->value);
  EXPECT_THAT(thousandths, ElementsAre(90, 0, 500, 1250, 500, 0, 1000, 1000));
}

TEST(ServiceChart, RunsOfDifferentLengthsShareTheirSteps) {
  MadeUpRun quick(kSpans), slow(kSpans);
  quick.Span(41s, 1s);
  slow.Span(41s, 500s);
  const ServiceChart chart = ChartOf({quick.Pictured(), slow.Pictured()});
  EXPECT_EQ(chart.end, 320s);
  EXPECT_THAT(chart.notes.back(), HasSubstr("541 s"));
  EXPECT_EQ(chart.step, 8s);
  for (const std::size_t column : {0, 1})
    EXPECT_TRUE(PanelOf(chart, "Delay until stored", column).front().points.at(5));
}

TEST(ServiceChart, ReadsAndWritesHaveTheirOwnLatenciesAndOutages) {
  MadeUpRun run(kClients);
  run.recorder.OnAttempt({"cluster", true, sim::RequestKind::kRead, 0, 10s, 10'005ms, Outcome::kServed});
  run.recorder.OnAttempt({"cluster", true, sim::RequestKind::kWrite, 0, 10s, 10'001ms, Outcome::kFailed});
  run.report.levels->services = {{{"cluster", true}, {{1s, 3s}}},
                                 {{"cluster", true, sim::RequestKind::kRead}, {{1s, 3s}}},
                                 {{"cluster", true, sim::RequestKind::kWrite}, {{1s, 3s}, {10s, 30s}}}};
  const ServiceChart chart = ChartOf({run.Pictured()});
  EXPECT_THAT(LabelsOf(chart, "Latency of reads"), ElementsAre("up to 5 ms"));
  EXPECT_THAT(LabelsOf(chart, "Latency of writes"), ElementsAre("1 failed"));
  EXPECT_THAT(LabelsOf(chart, "Outages"),
              ElementsAre("writes unserved for 22 s, in 2 outages", "requests unserved for 2 s"));
}

TEST(ServiceChart, FurtherRegionsAndKindsOfFaultsAreFolded) {
  MadeUpRun run(kSpans, {"a", "b", "c", "d", "e", "f", "g"});
  run.Span(1s, 1s, false, 1);
  run.Span(1s, 3s, false, 6);
  run.Fault("partition", 10s, 70s, 1);
  for (const char* kind : {"clock_step", "clock_step", "crash", "pause", "slow_disk"}) run.Fault(kind, 5s, 5s, 9);
  const ServiceChart chart = ChartOf({run.Pictured()});
  EXPECT_THAT(LabelsOf(chart, "Delay until stored"), ElementsAre("b: up to 1 s", "3 others: up to 3 s"));
  EXPECT_THAT(LabelsOf(chart, "Faults"), ElementsAre("partition of region b, for 60 s", "clock step of n9, 2 times",
                                                     "crash of n9", "2 other kinds"));
}

TEST(ServiceChart, AFewFaultsOfOneKindKeepTheirVictims) {
  MadeUpRun run(kSpans);
  for (const std::uint32_t node : {0U, 1U}) run.Fault("crash", 5s, 7s, node);
  EXPECT_THAT(LabelsOf(ChartOf({run.Pictured()}), "Faults"),
              ElementsAre("crash of n0, for 2 s", "crash of n1, for 2 s"));
}

TEST(ServiceSvg, StaysSmallForTwelveHoursAndThousandsOfFaults) {
  MadeUpRun run(kSpans);
  run.report.simulated = run.report.service.emplace().storm = 12h;
  for (std::int64_t second = 0; second < 43'190; ++second) run.Span(second * 1s, (second * 7919 % 9973 + 1) * 1ms);
  for (core::Duration time{}; time < 12h; time += 10s) run.Fault("crash", time, time + 1s, 0);
  const PicturedRun pictured = run.Pictured();
  EXPECT_LE(pictured.service->regions.front().steps.size(), RunService::kMostSteps);
  const std::string svg = ServiceSvg(ChartOf({pictured}), SvgUse::kAlone);
  EXPECT_LT(svg.size(), 25'000);
  EXPECT_THAT(svg, AllOf(HasSubstr("4,320 times"), HasSubstr(">10 h<")));
}

TEST(ServiceSvg, NamesStayTextAndAreCutBetweenCharacters) {
  std::string name = "</text><script>$0\xFF\x01";
  for (int i = 0; i < 500; ++i) name += "é界";
  MadeUpRun run(kSpans, {name, "&"});
  run.Span(1s, 1s);
  run.Fault(name, 1s, 2s, 0);
  const PicturedRun pictured = run.Pictured(name);
  const std::string svg = ServiceSvg(ChartOf({pictured, pictured}), SvgUse::kAlone);
  EXPECT_THAT(svg, AllOf(HasSubstr("&lt;/text&gt;&lt;script&gt;$0"), HasSubstr(">&amp;<"), Not(HasSubstr("<script")),
                         Not(HasSubstr("\xFF")), Not(HasSubstr("\x01")), Not(ContainsRegex("…\\\\x|\\\\x..…[^é界]"))));
  EXPECT_LT(svg.size(), 15'000);
}

// --- real runs ---

constexpr const char* kCutRegion = R"(
  cluster { protocol: "raft" nodes: 5 regions { name: "eu" nodes: 3 } regions { name: "ap" nodes: 2 } }
  traces { generated { services: 4 spans_per_second: 40 } exporter { regional: true like: "collector" } }
  faults { kind: "partition" at: "5s" lasts: "40s" targets: "zone:ap" params { key: "own_clients" value: "true" } }
  run { duration: "50s" })";

TEST(ServicePicture, TellsWhatConsensusAndGossipCostWhenARegionIsCutOff) {
  const harness::Workspace here;
  here.Write("s.txtpb", kCutRegion);
  here.Exits(0, "compare s.txtpb --seed 1 --protocols raft,gossip --view s.svg");
  const std::string svg = here.Read("s.svg");
  const std::string at_once = "up to ([0-9]+ ms|[0-9](\\.[0-9])? s)<", late = "up to [3-9][0-9] s<";
  EXPECT_THAT(svg, AllOf(StartsWith("<svg"), ContainsRegex(">raft<.*>gossip<.*partition of region ap, for 40 s")));
  EXPECT_THAT(svg, ContainsRegex("until acknowledged.*eu: " + at_once + ".*ap: " + late + ".*eu: " + at_once +
                                 ".*ap: " + at_once + ".*until on all nodes(.*eu: " + late + ".*ap: " + late +
                                 "){2}.*Backlog"));
  EXPECT_THAT(svg, ContainsRegex("Outages.*ap: exports unserved for [34][0-9] s.*>none<"));
}

TEST(ServicePicture, CountsTheSpansOfTheReportBehindAGateway) {
  const harness::Workspace here;
  here.Write("s.txtpb", R"(traces { generated { spans_per_second: 100 } exporter { like: "sdk" }
      tiers { name: "gateway" like: "collector" exporters { sending_queue { queue_size: 500 sizer: "items" } } } }
      faults { kind: "crash" at: "5s" lasts: "20s" targets: "backend" })");
  const Experiment experiment = Prepare(Load(here.Path("s.txtpb"), {}).value(), "").value();
  const Picture picture =
      Depict(experiment, 1, {.service = true, .timelines = PictureOptions::Timelines::kNone}).value();
  const sim::Report report = tools::Run(experiment, {.seed = 1}).value();
  ASSERT_GT(report.spans->lost, 0);
  std::uint64_t lost = 0;
  for (const RunService::Step& step : picture.runs.front().service->regions.front().steps) lost += step.lost;
  EXPECT_EQ(lost, report.spans->lost);
  EXPECT_EQ(picture.runs.front().digest, core::ToHex(report.digest));
  EXPECT_THAT(
      LabelsOf(ChartOfService(picture), "Outages"),
      testing::UnorderedElementsAre("exports to backend unserved for 34 s", StartsWith("exports to gateway unserved")));
}

TEST(ServicePicture, IsTheSvgOfARunThatHoldsUnlessAStoryIsAskedFor) {
  const harness::Workspace here;
  const auto is_service = HasSubstr("Service over time");
  EXPECT_THAT(here.Exits(0, "view quiet --as svg -o -"), is_service);
  EXPECT_THAT(here.Exits(0, "view quiet --as svg --events 5 -o -"), Not(is_service));
  EXPECT_THAT(here.Exits(0, "view slow_heartbeat --as svg -o -"), Not(is_service));
  for (int i = 0; i < 2; ++i) here.Exits(0, "view quiet --as svg");  // it recognises its own file
}

TEST(ServicePicture, SaysSoIfThereIsNoLoad) {
  const harness::Workspace here;
  here.Write("s.txtpb", R"(cluster { protocol: "raft" nodes: 3 } traces { generated { services: 1 every: "1h" } }
      run { duration: "2s" })");
  here.Faultline("compare s.txtpb --seed 1 --protocols raft,zab --view s.svg");
  EXPECT_THAT(here.Read("s.svg"), HasSubstr("no service to show"));
  EXPECT_THAT(here.Exits(0, "view s.txtpb --as svg -o -"), AllOf(StartsWith("<svg"), Not(HasSubstr("Service over"))));
}

TEST(ServicePicture, CoversARunThatIsTooLongForItsEvents) {
  const harness::Workspace here;
  EXPECT_THAT(here.Exits(0, "view consistency --set run.duration=2h -o s.html"), HasSubstr("only its first"));
  const std::string page = here.Read("s.html");
  EXPECT_TRUE(page.find(">100 min<") != std::string::npos);
  EXPECT_LT(page.size(), 4'000'000);
  here.Write("s.txtpb", R"(cluster { protocol: "raft" nodes: 1 } traces { generated { spans_per_second: 4000 } })");
  EXPECT_THAT(here.Exits(0, "view s.txtpb"), HasSubstr("only its first"));
}

}  // namespace
}  // namespace tools::service_picture_test
