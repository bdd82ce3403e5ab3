// The one list of figures: its manual, its table, and the output of `run`, `sweep`, `compare` and `--margin`.
#include "tools/reports/comparing/figures.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "protocols/core/params.h"
#include "scenarios/format/file.h"
#include "sim/results/service_levels.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"
#include "tools/reports/text/columns.h"
#include "tools/reports/text/figure_report.h"
#include "tools/reports/text/table.h"

namespace tools::figures_test {
namespace {

using namespace std::chrono_literals;
using harness::NumbersOf;
using harness::TextsOf;
using testing::AllOf;
using testing::ContainsRegex;
using testing::Each;
using testing::ElementsAre;
using testing::Gt;
using testing::HasSubstr;
using testing::Lt;
using testing::Not;
using testing::StartsWith;

constexpr std::int64_t kSecond = 1'000'000'000;

std::vector<std::string> LinesOf(const std::string& text) { return absl::StrSplit(text, '\n', absl::SkipEmpty()); }

std::size_t Widest(const std::string& text) { return TextWidth(std::ranges::max(LinesOf(text), {}, &TextWidth)); }

const Figure& Named(std::string_view name) { return *std::ranges::find(Figures(), name, &Figure::name); }

// ---- the list ----------------------------------------------------------------------------------

TEST(ListOfFigures, EqualsTheTableOfTheManual) {
  constexpr std::array kUnits{"count", "time", "share", "bytes", "tenths"};
  constexpr std::array kWorse{"higher", "lower", "neither"};
  std::vector<std::string> listed, documented;
  for (const Figure& figure : Figures()) {
    listed.push_back(absl::StrCat("| `", std::string(figure.name), "` | ", std::string(figure.label), " | ",
                                  kUnits.at(static_cast<std::size_t>(figure.unit)), " | ",
                                  kWorse.at(static_cast<std::size_t>(figure.worse))));
  }
  const std::string page = scenarios::ReadFile(FAULTLINE_SOURCE_DIR "/docs/reference/figures.md", 1 << 20).value();
  const std::size_t begin = page.find("\n## All figures");
  for (const std::string& line : LinesOf(page.substr(begin, page.find("\n## ", begin + 1) - begin))) {
    if (line.starts_with("| `")) documented.push_back(line.substr(0, line.rfind(" |", line.size() - 3)));
  }
  EXPECT_EQ(documented, listed);
}

TEST(ListOfFigures, HasDistinctNamesAndLabelsAndNamesTheUnits) {
  std::set<std::string_view> names, labels;
  for (const Figure& figure : Figures()) {
    EXPECT_TRUE(names.insert(figure.name).second) << figure.name;
    EXPECT_TRUE(labels.insert(figure.label).second) << figure.label;
    EXPECT_EQ(figure.name.ends_with("_ns"), figure.unit == Figure::Unit::kTime) << figure.name;
    EXPECT_EQ(figure.name.ends_with("_ppm"), figure.unit == Figure::Unit::kShare) << figure.name;
    EXPECT_EQ(ReadingOfCounter(absl::StrCat("figures.", std::string(figure.name))).value().figure, &figure);
  }
}

sim::Report RunWithDelays(core::Duration delay, std::uint64_t spans) {
  sim::Report report;
  report.spans.emplace();
  report.levels = std::make_shared<sim::ServiceLevels>();
  report.levels->delays.emplace().stages[0].Add(delay, spans);
  return report;
}

std::string TextOf(const Summary& summary, const std::string& key) {
  const std::vector<Reading> readings = ReadingsOf(summary);
  const auto reading = std::ranges::find(readings, key, &Reading::Key);
  return reading == readings.end() ? "none" : ReadingText(*reading);
}

TEST(ListOfFigures, TakesAPercentileFromTheSpansOfAllRuns) {
  Summary summary;
  summary.Add(RunWithDelays(1s, 995));
  summary.Add(RunWithDelays(50s, 5));
  EXPECT_THAT(TextOf(summary, "delay_acknowledged_p99_ns"), testing::AnyOf("1.00 s", "1.01 s"));
  EXPECT_EQ(TextOf(summary, "delay_acknowledged_longest_ns"), "50.0 s");
  EXPECT_EQ(TextOf(summary, "delay_everywhere_longest_ns"), "none");
}

TEST(ListOfFigures, CallsASpanInFlightNotLost) {
  sim::Report run = RunWithDelays(sim::Delays::kNever, 3);
  run.cut_short = "budget of 7 events";
  Summary early, complete;
  early.Add(run);
  EXPECT_EQ(TextOf(early, "delay_acknowledged_median_ns"), "not yet");
  run.spans->lost = 1;
  Summary one_lost;
  one_lost.Add(run);
  EXPECT_EQ(TextOf(one_lost, "delay_acknowledged_median_ns"), "not yet");
  EXPECT_EQ(TextOf(one_lost, "delay_acknowledged_longest_ns"), "never");
  run.cut_short.clear();
  complete.Add(run);
  EXPECT_EQ(TextOf(complete, "delay_acknowledged_median_ns"), "never");
  EXPECT_EQ(TextOf(complete, "spans_not_acknowledged"), "3");
}

TEST(ListOfFigures, RoundsToThreeDigitsAndNeverUpToAll) {
  const auto text = [](std::string_view name, std::uint64_t value) { return ReadingText({&Named(name), "", value}); };
  EXPECT_EQ(text("longest_outage_ns", 0), "0 s");
  EXPECT_EQ(text("longest_outage_ns", 40'372'000), "40.4 ms");
  EXPECT_EQ(text("longest_outage_ns", 999'600'000), "1.00 s");
  EXPECT_EQ(text("longest_outage_ns", 99'960'000'000), "100 s");
  EXPECT_EQ(text("longest_outage_ns", 7200 * kSecond), "7,200 s");
  EXPECT_EQ(text("stored_bytes", 999), "999 B");
  EXPECT_EQ(text("stored_bytes", 1'204'000), "1.20 MB");
  EXPECT_EQ(text("available_ppm", 999'999), "99.9 %");
}

// ---- the table ---------------------------------------------------------------------------------

TEST(FoldedTable, ShowsWhatDiffersOrAlarmsAndListsTheRest) {
  const Table table{{"a", "b"},
                    {{"differs", {{"1"}, {"2"}}},
                     {"same", {{"3"}, {"3"}}},
                     {.label = "lost", .cells = {{"4"}, {"4"}}, .is_alarming = true}}};
  EXPECT_EQ(TableText(table, {.width = 80}), "         a  b\ndiffers  1  2\nlost     4  4\nequal: same 3\n");
  EXPECT_THAT(TableText(table, {.width = 80, .verbose = true}),
              AllOf(HasSubstr("same     3  3\n"), Not(HasSubstr("equal"))));
}

TEST(FoldedTable, FillsTheScreenWithDetailsAndCountsTheOthers) {
  Table table{{"a", "b"}};
  for (int row = 0; row < 40; ++row)
    table.rows.push_back({absl::StrCat("detail ", row), {{"1"}, {"2"}}, Figure::Shown::kDetail});
  const std::string text = TableText(table, {.width = 40});
  EXPECT_EQ(LinesOf(text).size(), 23);
  EXPECT_THAT(text, AllOf(HasSubstr("detail 20  1  2\n"), HasSubstr("also differ: 19 more with --verbose\n")));
}

TEST(FoldedTable, FitsAnyWidthAndLosesNoCell) {
  Table table;
  for (std::size_t column = 0; column < 9; ++column)
    table.names.push_back("raft:heartbeat=" + std::string(10 * column, '9'));
  for (const std::string part : {"median", "longest"}) {
    TableRow& row = table.rows.emplace_back(TableRow{.label = part, .cells = {}, .heading = "delay", .part = part});
    row.short_label = "of a label that is longer than a narrow terminal is wide";
    for (int column = 0; column < 9; ++column) row.cells.push_back({absl::StrCat(part.substr(0, 1), column, " ms")});
  }
  for (const std::size_t width : {40, 61, 80, 132, 1000}) {
    const std::string text = TableText(table, {.width = width});
    EXPECT_LE(Widest(text), width) << text;
    for (const TableRow& row : table.rows) {
      for (const TableCell& cell : row.cells) EXPECT_THAT(text, HasSubstr(cell.text));
    }
  }
}

// ---- the commands ------------------------------------------------------------------------------

class FiguresOfCommands : public testing::Test, public harness::Workspace {
 protected:
  FiguresOfCommands() {
    Write("regions.txtpb", R"(
      cluster { protocol: "raft" nodes: 5 regions { name: "eu" nodes: 3 } regions { name: "ap" nodes: 2 }
                region_links { from: "eu" to: "ap" latency: "10ms..12ms" } }
      traces { generated { spans_per_second: 20 } exporter { regional: true like: "collector" } }
      faults { kind: "partition" at: "10s" lasts: "60s" targets: "zone:ap" params { key: "own_clients" value: "true" } }
      run { duration: "90s" })");
    Write("queue.txtpb", R"(
      traces { generated { spans_per_second: 100 }
        tiers { name: "gateway" nodes: 2 like: "collector" exporters { sending_queue { queue_size: 500 sizer: "items" } } } }
      faults { kind: "partition" at: "10s" lasts: "30s" targets: "backend" })");
  }
  [[nodiscard]] std::string Json(int code, const std::string& arguments) const {
    return Exits(code, arguments + " --format json");
  }
  [[nodiscard]] std::string InColumns(const std::string& columns, const std::string& arguments) const {
    return harness::Shell("cd " + Path("") + " && COLUMNS=" + columns + " " FAULTLINE_PROGRAM " " + arguments).out;
  }
};

TEST_F(FiguresOfCommands, ARunSaysHowLateItsSpansWereAndWhere) {
  for (const std::string seeds : {"", " --seeds 1..2"}) {
    EXPECT_THAT(Exits(0, "run regions.txtpb" + seeds),
                AllOf(ContainsRegex("\n  delay +median/p99/max: [^\n]*stored [0-9.]+/[5-9][0-9.]+/[5-9][0-9.]+ s, "
                                    "on all nodes [^\n]*; worst in ap\n"),
                      ContainsRegex("outage +in ap, no export was accepted for"), HasSubstr("expect.max_delay")));
  }
  const std::string json = Json(0, "run regions.txtpb");
  EXPECT_THAT(NumbersOf(json, "delay_acknowledged_p99_ns.region:ap"), ElementsAre(Gt(50 * kSecond)));
  EXPECT_THAT(NumbersOf(json, "delay_acknowledged_p99_ns.region:eu"), ElementsAre(Lt(10 * kSecond)));
  EXPECT_THAT(NumbersOf(json, "bytes_between_regions"), ElementsAre(Gt(0)));
}

TEST_F(FiguresOfCommands, AComparisonShowsWhatConsensusCostsARegionOnOneScreen) {
  const std::string compare = "compare regions.txtpb --seed 1 --protocols raft,gossip";
  const std::string json = Json(0, compare);
  EXPECT_THAT(NumbersOf(json, "delay_acknowledged_p99_ns.region:ap"), ElementsAre(Gt(50 * kSecond), Lt(10 * kSecond)));
  EXPECT_THAT(NumbersOf(json, "delay_everywhere_p99_ns"), ElementsAre(Gt(50 * kSecond), Gt(50 * kSecond)));
  EXPECT_THAT(NumbersOf(json, "available_ppm.region:ap"), ElementsAre(Lt(400'000), 1'000'000));
  const std::string text = InColumns("80", compare);
  EXPECT_LE(std::ranges::count(text, '\n'), 25) << text;
  EXPECT_LE(Widest(text), 80) << text;
  EXPECT_THAT(text,
              AllOf(HasSubstr("acknowledged, region ap"), HasSubstr("bytes between regions"), HasSubstr("equal: ")));
}

TEST_F(FiguresOfCommands, FiveProtocolsStandSideBySideInEightyColumns) {
  const std::string compare =
      "compare regions.txtpb --seed 1 --set 'faults[0].lasts=5s' --set run.duration=20s --protocols "
      "raft,multi_paxos,zab,gossip,causal_broadcast";
  const std::string text = InColumns("80", compare);
  EXPECT_LE(Widest(text), 80) << text;
  EXPECT_THAT(text, ContainsRegex("runs with a violation( +0 of 1){5}\n"));
  EXPECT_EQ(InColumns("wide", compare), text);
  EXPECT_GT(Widest(InColumns("200", compare)), 80);
}

TEST_F(FiguresOfCommands, ALostSpanNeverArrives) {
  const std::string run = "run queue.txtpb --set 'faults[0].lasts=1m' --set run.duration=71s";
  EXPECT_THAT(Exits(0, run), AllOf(ContainsRegex("stored [^,]*/never"), HasSubstr("spans that never arrived: ")));
  EXPECT_THAT(Json(0, run), HasSubstr(R"("delay_stored_longest_ns":null)"));
  EXPECT_THAT(Exits(2, run + " --set 'faults[0].lasts=1s' --set run.max_events=2000"), Not(HasSubstr("never")));
}

TEST_F(FiguresOfCommands, AMarginFirstSaysWhereSpansBeginToBeLost) {
  const std::string margin = "run queue.txtpb --seed 1 --margin 'faults[0].lasts=1s..1m'";
  EXPECT_THAT(
      Exits(0, margin),
      AllOf(StartsWith("spans begin to be lost at "), ContainsRegex("\noutages begin at .*hop to backend"),
            ContainsRegex("\n  [0-9]+ invariants +0 of 1 run violated up to 1m\n"), ContainsRegex("\nspans lost +0 ")));
  const std::string json = Json(0, margin), onset = json.substr(json.find(R"("figure":"spans_lost")"));
  const std::string begins = TextsOf(onset, "begins_at").at(0), none = TextsOf(onset, "none_at").at(0);
  EXPECT_LE(*core::ParseDuration(begins) - *core::ParseDuration(none), *core::ParseDuration(begins) / 100);
  EXPECT_THAT(NumbersOf(Json(0, "sweep queue.txtpb --seed 1 --vary 'faults[0].lasts=" + none + "," + begins + "'"),
                        "spans_lost"),
              ElementsAre(0, Gt(0)));
  EXPECT_THAT(Exits(0, "run queue.txtpb --seed 1 --margin 'faults[0].lasts=5s..10s'"),
              StartsWith("no span is lost up to 10s\n"));
  // These partitions cut no packet, so they prove nothing.
  EXPECT_THAT(Exits(2, "run queue.txtpb --seed 1 --margin 'faults[0].lasts=1ms..2ms'"), StartsWith("margin of "));
}

TEST_F(FiguresOfCommands, ASweepHasARowForChildrenThatStartBeforeTheirParents) {
  Write("skew.txtpb", "cluster { protocol: 'raft' } traces { generated { services: 4 } } run { duration: '5s' }");
  EXPECT_THAT(Exits(0, "sweep skew.txtpb --seed 1 --vary cluster.clock.offset=0s,500ms"),
              AllOf(ContainsRegex("\nchildren before their parent +0[ |]+[1-9]"), Not(HasSubstr("\nspans lost "))));
}

TEST_F(FiguresOfCommands, ASweepLengthensTheRunForItsFault) {
  const std::string sweep = "sweep queue.txtpb --seed 1 --vary ";
  const std::string json = Json(0, sweep + "'faults[0].lasts=5s,40s,1m'");
  EXPECT_THAT(NumbersOf(json, "spans_lost"), ElementsAre(0, testing::_, Gt(0)));
  EXPECT_THAT(NumbersOf(json, "longest_outage_ns.hop:backend"),
              ElementsAre(testing::_, Gt(39 * kSecond), Gt(59 * kSecond)));
  EXPECT_THAT(json,
              AllOf(HasSubstr("column 1m: run.duration was lengthened to 71s"), Not(HasSubstr("column 5s: run."))));
  EXPECT_THAT(NumbersOf(Json(0, sweep + "'faults[0].at=5s,50s'"), "longest_outage_ns.hop:backend"),
              ElementsAre(Gt(29 * kSecond), Gt(29 * kSecond)));
  Exits(3, sweep + "'faults[7].lasts=5m'");
}

TEST_F(FiguresOfCommands, AReadDoesNotHideAnOutageOfWrites) {
  const std::string file = Field("no-writes.txtpb") + " --seed 1 --set expect=";
  EXPECT_THAT(Exits(0, "run " + file),
              ContainsRegex("available +3[0-9].[0-9] %, no write succeeded for (19|2[01])[0-9.]* s from [45]"));
  for (const std::string& command :
       {"compare " + file + " --protocols gossip", "sweep " + file + " --vary workload.clients=20,21"}) {
    EXPECT_THAT(Exits(0, command), ContainsRegex("\n  writes +3[0-9].[0-9] % +(19|2[01]).[0-9] s")) << command;
    EXPECT_THAT(NumbersOf(Json(0, command), "longest_outage_ns.reads"), AllOf(Not(testing::IsEmpty()), Each(0)));
  }
}

TEST_F(FiguresOfCommands, AGatewayDoesNotHideItsBackend) {
  const std::string file = Field("behind-gateway.txtpb") + " --seed 1 --set traces.generated.spans_per_second=20";
  EXPECT_THAT(
      Exits(0, "run " + file),
      AllOf(ContainsRegex(
                "downstream +backend: available 1?[0-9].[0-9] %, no export was accepted for (9|1[0-9])[0-9]\\."),
            HasSubstr("expect.downstream_availability")));
  for (const std::string& command : {"compare " + file + " --protocols raft", "sweep " + file})
    EXPECT_THAT(Exits(0, command), ContainsRegex("\n  hop to backend +1?[0-9].[0-9] % ")) << command;
  EXPECT_THAT(Exits(0, "run " + file + " --set faults= --set run.duration=10s"),
              HasSubstr("backend: available 100.0 %, no outage"));
}

TEST_F(FiguresOfCommands, ARunListsAFigureWithoutASentenceAndAllOnRequest) {
  const std::string run = "run consistency --seed 1 --set cluster.config.reads=follower";
  EXPECT_THAT(Exits(0, run),
              AllOf(ContainsRegex("figures +stale reads [1-9]"), ContainsRegex("latency +median [0-9.]+ ms, 99 % ")));
  EXPECT_THAT(Exits(0, run + " --verbose"), ContainsRegex("\nstored bytes +[0-9.]+ [kM]B\n"));
}

}  // namespace
}  // namespace tools::figures_test
