// The review of a merge: canaries, baselines, suspects, sightings and the page.
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/golden.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"
#include "tools/fuzzing/corpus.h"
#include "tools/fuzzing/traits.h"
#include "tools/support/exit_code.h"

namespace tools::review_test {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr std::uint64_t kNewYear = 1'767'225'600, kDay = 86'400;  // 2026-01-01

// 100 runs, of which one has each of these causes.
FuzzResults Night(const std::vector<std::string>& causes, const std::string& version = "0.1.0") {
  FuzzResults results;
  results.version = version;
  results.targets = {"swarm raft 0123"};
  results.shares = {{0, 1, 100}};
  results.runs = 100;
  results.unexpected = causes.size();
  results.as_expected = results.runs - results.unexpected;
  for (std::uint64_t run = 0; run < causes.size(); ++run)
    results.findings[run] = {run, run + 1, "swarm raft", "vote-once", causes[run], "9 -> 1"};
  return results;
}

class Reviews : public testing::Test {
 protected:
  void Write(const std::string& name, const std::string& text) const {
    ASSERT_TRUE(scenarios::WriteFile(folder_.Path(name), text).ok());
  }
  // The corpus `name` has a campaign of that name, which took 30 s and ended at `time`.
  void Save(const std::string& name, const FuzzResults& results, std::uint64_t time = kNewYear) const {
    ASSERT_TRUE(Corpus::Open(folder_.Path(name))->WriteResults(name + "-0-of-1", results).ok());
    Write(name + "/stats.json",
          R"({"runs_of_this_sitting":"100","milliseconds":"30000","unix_time":")" + std::to_string(time) + "\"}");
  }
  harness::Result Run(const std::string& arguments) const {
    return harness::Shell("cd " + folder_.Path("") + " && " FAULTLINE_PROGRAM " " + arguments);
  }
  // The lines after the usual report.
  harness::Output Said(int code, const std::string& arguments) const {
    harness::Result result = Run("merge " + arguments);
    result.out.erase(0, result.out.find('\n', result.out.find("  digest  ")) + 1);
    return harness::Exited(code, result);
  }
  std::string Page(const std::string& arguments) const {
    const harness::Result result = Run("merge " + arguments + " --view page.html");
    EXPECT_LE(result.code, kInconclusive) << result.out;
    return scenarios::ReadFile(folder_.Path("page.html"), 1 << 20).value_or("");
  }

  harness::TemporaryFolder folder_;
};

TEST_F(Reviews, ACanaryFailsOnlyByItsAbsence) {
  Save("one", Night({"planted"}));
  Save("two", Night({"planted", "real"}));
  Save("none", Night({}));
  EXPECT_GOLDEN("review/canaries", {{"found", Said(kAsExpected, "one --canary planted")},
                                    {"found beside a real bug", Said(kUnexpected, "two --canary planted")},
                                    {"not found", Said(kUnexpected, "none --canary planted")}});
  EXPECT_THAT(Page("none --canary planted"), HasSubstr("A planted bug was not found: planted"));
  EXPECT_THAT(Run("merge none --canary planted --format json").out, HasSubstr(R"("alarms":["planted"])"));
}

TEST_F(Reviews, AScenarioThatExpectsAViolationIsACanary) {
  ASSERT_EQ(Run("fuzz sync_off --runs 2 --jobs 1 --corpus alive").code, kAsExpected);
  EXPECT_THAT(Page("alive"), testing::AllOf(HasSubstr("2 of 2 runs"), Not(HasSubstr("not found"))));
  ASSERT_EQ(Run("fuzz sync_off --runs 2 --jobs 1 --set cluster.disk.no_sync=false --set cluster.disk.sync_latency=1ms "
                "--corpus dead")
                .code,
            kUnexpected);
  EXPECT_GOLDEN("review/scenario", {{"sync_off with sync on", Said(kUnexpected, "dead")}});
}

TEST_F(Reviews, WithABaselineOnlyNewCausesFail) {
  FuzzResults frequent = Night({"old", "old", "old"}), missed = Night({});
  frequent.further[{"swarm raft", "vote-once"}] = 7;
  missed.missed = 1;
  Save("main", Night({"old"}));
  Save("same", frequent);
  Save("change", Night({"old", "brought"}));
  Save("missed", missed);
  EXPECT_GOLDEN("review/baseline", {{"only known causes", Said(kAsExpected, "same --baseline main")},
                                    {"a new cause", Said(kUnexpected, "change --baseline main")}});
  EXPECT_EQ(Run("merge missed --baseline main").code, kUnexpected);
  EXPECT_EQ(Run("merge missed --baseline missed").code, kAsExpected);
  const std::string page = Page("change --baseline main");
  EXPECT_THAT(page, HasSubstr("faultline replay change/violations/brought/smallest.seed"));
  EXPECT_THAT(page, Not(HasSubstr("violations/old")));
  EXPECT_THAT(Run("merge change --baseline main --format json").out,
              HasSubstr(R"({"cause":"old","status":"in_baseline","runs":"1","not_shrunk":"0"})"));
}

TEST_F(Reviews, SightingsSpanNightsInAnyOrderAndCountEachOnce) {
  Save("first", Night({"steady", "fixed"}, "0.1.0+aaa"), kNewYear);
  Save("second", Night({"steady", "steady"}, "0.1.0+bbb"), kNewYear + kDay);
  Save("third", Night({"steady", "fresh"}, "0.1.0+ccc"), kNewYear + 2 * kDay);
  for (const std::string night : {"second", "first", "third", "second"})
    EXPECT_EQ(Run("merge " + night + " --sightings seen").code, kUnexpected);
  const std::string page = Page("third --sightings seen");
  EXPECT_THAT(page, HasSubstr("<td>4 runs<small>in 3 of 3 campaigns</small></td>"
                              "<td><time>2026-01-01 00:00 UTC</time><small>0.1.0+aaa</small></td>"
                              "<td><time>2026-01-03 00:00 UTC</time><small>0.1.0+ccc</small></td>"));
  EXPECT_THAT(page, HasSubstr(R"(<b>fresh</b> <span class="tag bad">new</span>)"));
  EXPECT_THAT(page, Not(HasSubstr("<b>steady</b> <span")));
  EXPECT_THAT(page.substr(page.find("Not seen this time")), HasSubstr("<td>fixed</td>"));
  EXPECT_THAT(page, HasSubstr("200 runs a minute"));
}

TEST_F(Reviews, ACauseGetsASentenceFromItsSeedFile) {
  Save("night", Night({"a"}));
  std::filesystem::create_directory(folder_.Path("night/violations/a"));
  Write("night/violations/a/smallest.seed",
        "windows { kind: 'pause' } windows { kind: 'crash' } windows { kind: 'pause' } "
        "expected { explanation: 'n1 voted <twice>' }");
  EXPECT_THAT(Page("night"), HasSubstr("<p>After pause and crash, n1 voted &lt;twice&gt;.</p>"));
}

TEST_F(Reviews, ADamagedStatsFileCostsOnlyTheSpeed) {
  Save("night", Night({"a"}));
  Write("night/stats.json", "{\"milliseconds\":");
  EXPECT_THAT(Page("night"), testing::AllOf(HasSubstr("The speed is unknown"), HasSubstr("<b>a</b>")));
}

TEST_F(Reviews, NothingFromAFileBecomesMarkup) {
  const std::string hostile = "\"'><img src=x>&";
  FuzzResults results = Night({}, hostile);
  results.findings[0] = {0, 1, hostile, hostile, hostile, hostile};
  results.traits[{hostile, hostile}] = {9, {{hostile, 9}}};
  results.traits[{hostile, ""}] = {90, {}};
  results.canaries[{hostile, hostile}] = {1, 0};
  Save("javascript:<img>", results);
  Save("other", Night({hostile + "2"}, hostile));
  Run("merge other --sightings seen");
  const std::string page = Page("'javascript:<img>' --sightings seen --canary '<img>'");
  EXPECT_THAT(page, Not(HasSubstr("<img")));
  EXPECT_THAT(page, HasSubstr("<td>&quot;'&gt;&lt;img src=x&gt;&amp;</td><td>9 of 9"));
  EXPECT_THAT(page, HasSubstr("href=\"./javascript%3a%3cimg%3e/violations/%22%27%3e%3cimg%20src%3dx%3e%26/explain"));
}

TEST_F(Reviews, BadArgumentsAreRefusedBeforeAnythingIsWritten) {
  Save("night", Night({}));
  std::filesystem::create_directories(folder_.Path("empty/shards"));
  Write("notes.txt", "some notes\nof mine\n");
  Write("future.txtpb", "format: 2");
  const std::size_t files = folder_.FileCount();
  EXPECT_GOLDEN("review/arguments", [&](const std::string& line) { return harness::Exited(kCouldNotRun, Run(line)); });
  EXPECT_EQ(folder_.FileCount(), files);
}

TEST_F(Reviews, ACorpusOfTheFirstReleaseHasAPage) {
  const std::string page = Page("copy " FAULTLINE_SOURCE_DIR "/tests/stored/corpus");
  EXPECT_THAT(page, HasSubstr("faultline replay copy/violations/epoch-monotone-b70f30c1/smallest.seed"));
  EXPECT_THAT(page, Not(HasSubstr("view.html")));
}

TEST_F(Reviews, ASuspectIsInEveryFailingRunAndClearlyRarerInPassingOnes) {
  FuzzResults results = Night({"a"});
  results.traits[{"swarm raft", "vote-once"}] = {
      10, {{"fault crash", 10}, {"setting reads=lease", 10}, {"fault common", 10}, {"fault not_in_all", 9}}};
  results.traits[{"swarm raft", ""}] = {90, {{"fault crash", 20}, {"setting reads=lease", 3}, {"fault common", 60}}};
  Save("night", results);
  EXPECT_GOLDEN("review/suspects", {{"two of four traits", Said(kUnexpected, "night")}});
  EXPECT_THAT(Run("merge night --format json").out,
              HasSubstr(R"("trait":"fault crash","failing":{"count":"10","runs":"10","low_permille":"601")"));
  EXPECT_THAT(SuspectsOf({2, {{"fault crash", 2}}}, {1000, {}}), testing::IsEmpty());
  EXPECT_THAT(SuspectsOf({50, {{"fault crash", 50}}}, {}), testing::IsEmpty());
}

// The roots of (k/n - p)^2 = z^2 p (1 - p) / n, for z = 2.576.
TEST(Proportions, HaveWilsonsInterval) {
  const auto bounds = [](std::uint64_t count, std::uint64_t runs) {
    return std::vector{ProportionOf(count, runs).low, ProportionOf(count, runs).high};
  };
  EXPECT_THAT(bounds(50, 100), testing::ElementsAre(375, 625));
  EXPECT_THAT(bounds(0, 100), testing::ElementsAre(0, 63));
  EXPECT_THAT(bounds(10, 10), testing::ElementsAre(601, 1000));
  EXPECT_THAT(bounds(0, 0), testing::ElementsAre(0, 1000));
}

TEST(TraitsOfARun, AreItsFaultsTheirEffectsAndVictimsAndItsSettings) {
  sim::Report report;
  report.faults = {{"crash", 2, 2}, {"pause", 1, 0}};
  report.coverage = {{"crash", "leader", "idle", 1}, {"crash", "leader", "writing", 1}};
  report.drawn = {{"reads", "lease"}, {"voters", "3"}, {"timeout", "5ms"}};
  report.disk.failed = 1;
  Traits traits;
  traits.Add(report);
  using testing::Pair;
  EXPECT_THAT(traits.with, testing::ElementsAre(Pair("effect sync failed", 1), Pair("fault crash", 1),
                                                Pair("role crash on leader", 1), Pair("setting reads=lease", 1),
                                                Pair("setting voters=2..9", 1)));
}

}  // namespace
}  // namespace tools::review_test
