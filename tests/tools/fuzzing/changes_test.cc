// The changes between two builds, from the counters in their corpora to the report of `merge --baseline`.
#include "tools/fuzzing/changes.h"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"
#include "tools/fuzzing/changes_report.h"

namespace tools::changes_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

using ValueOfSeed = std::function<std::uint64_t(std::uint64_t)>;

CampaignCounters Campaign(const ValueOfSeed& value, const std::string& counter = "requests.timed_out",
                          std::uint64_t first_seed = 1) {
  CampaignCounters counters;
  counters.targets = {{"swarm raft", "swarm", "raft"}};
  for (std::uint64_t run = 0; run < 2000; ++run) {
    const std::uint64_t seed = first_seed + run;
    counters.runs[run] = {seed, value(seed)};
    if (value(seed) > 0) counters.runs[run].values = {{counters.NumberOf(counter), value(seed)}};
  }
  return counters;
}

ValueOfSeed Always(std::uint64_t value) {
  return [value](std::uint64_t /*seed*/) { return value; };
}

// The chances were calculated with exact fractions.
TEST(SignTest, AgreesWithTheBinomialDistribution) {
  EXPECT_FALSE(IsBeyondChance(0, 0, 1));
  EXPECT_FALSE(IsBeyondChance(10, 0, 1));  // 1/512
  EXPECT_TRUE(IsBeyondChance(0, 11, 1));   // 1/1024
  EXPECT_FALSE(IsBeyondChance(11, 0, 2));
  EXPECT_FALSE(IsBeyondChance(1074, 926, 1));  // 0.001008
  EXPECT_TRUE(IsBeyondChance(1075, 925, 1));   // 0.000859
  EXPECT_FALSE(IsBeyondChance(20'000, 20'000, 1));
  EXPECT_TRUE(IsBeyondChance(40'000, 0, 1'000'000));
}

TEST(Changes, ARareHarmIsReportedWithItsBestSeed) {
  const BuildChanges found = ChangesBetween(
      Campaign(Always(100)), Campaign([](std::uint64_t seed) { return seed % 100 == 7 ? 100 + seed : 100; }));
  ASSERT_EQ(found.changes.size(), 1);
  const CounterChange& change = found.changes.front();
  EXPECT_EQ(std::tuple(change.counter, change.rose, change.fell), std::tuple("requests.timed_out", 20, 0));
  EXPECT_EQ(std::tuple(change.seed, change.before, change.now), std::tuple(1907, 100, 2007));
  EXPECT_EQ(found.other_digests, 20);
}

TEST(Changes, ACounterThatVanishesHasFallen) {
  const BuildChanges found = ChangesBetween(Campaign(Always(3)), Campaign(Always(0)));
  ASSERT_EQ(found.changes.size(), 1);
  EXPECT_EQ(EffectWords(found.changes.front()), "-100 %");
}

TEST(Changes, TheSizeIsAShareOfTheEarlierValue) {
  const auto words = [](std::uint64_t before, std::uint64_t now) {
    return EffectWords(ChangesBetween(Campaign(Always(before)), Campaign(Always(now))).changes.at(0));
  };
  EXPECT_EQ(words(1, 4), "+300 %");
  EXPECT_EQ(words(4, 1), "-75 %");
  EXPECT_EQ(words(0, 1), "up from 0");
}

TEST(Changes, TooFewRunsAndOtherSettingsAreNamed) {
  CampaignCounters few = Campaign(Always(2), "halted", 1991);
  few.targets.front().sets = {"workload.clients=4"};
  const BuildChanges found = ChangesBetween(Campaign(Always(1), "halted"), few);
  EXPECT_TRUE(found.HasTooFewRuns());
  EXPECT_THAT(ChangesText(found, false), AllOf(HasSubstr("too few runs"), HasSubstr("other --set options")));
}

TEST(Changes, NeitherNoiseNorATinyShiftIsOne) {
  const CampaignCounters before = Campaign(Always(1000));
  EXPECT_THAT(ChangesBetween(before, Campaign([](std::uint64_t seed) { return seed % 2 * 5000; })).changes, IsEmpty());
  EXPECT_THAT(ChangesBetween(before, Campaign(Always(981))).changes, IsEmpty());
  EXPECT_EQ(ChangesBetween(before, Campaign(Always(980))).changes.size(), 1);
}

TEST(Changes, ActivityIsListedApart) {
  const BuildChanges found = ChangesBetween(Campaign(Always(1), "messages.sent"), Campaign(Always(2), "messages.sent"));
  EXPECT_THAT(found.changes, IsEmpty());
  EXPECT_EQ(found.activity.size(), 1);
}

TEST(Changes, RunsArePairedByTheirSeeds) {
  const ValueOfSeed growing = [](std::uint64_t seed) { return seed; };
  const BuildChanges found = ChangesBetween(Campaign(growing, "halted"), Campaign(growing, "halted", 501));
  EXPECT_EQ(found.pairs, 1500);
  EXPECT_THAT(found.changes, IsEmpty());
}

TEST(Changes, ANameCannotLeaveTheCodeOfASummary) {
  const std::string name = "a\n# <b>";
  EXPECT_THAT(ChangesSummary(ChangesBetween(Campaign(Always(1), name), Campaign(Always(2), name))),
              AllOf(HasSubstr("# <b>"), Not(HasSubstr("\n# <b>"))));
}

// Every run has these counters.
CampaignCounters CampaignWith(const std::vector<std::pair<std::string, std::uint64_t>>& values) {
  CampaignCounters counters = Campaign(Always(0));
  for (auto& [number, run] : counters.runs) {
    for (const auto& [name, value] : values) run.values.emplace_back(counters.NumberOf(name), value);
  }
  return counters;
}

TEST(Changes, FeltHarmComesFirstThenCostsThenGainsThenRawCounters) {
  const auto campaign = [](std::uint64_t value) {
    return CampaignWith({{"announced.Other", value},
                         {"announced.UpdateRepeated", value},
                         {"figures.available_ppm.region:ap", value},
                         {"announced.LeaderElected", value},
                         {"figures.latency_p99_ns.writes", value}});
  };
  std::vector<std::string> words;
  for (const CounterChange& change : ChangesBetween(campaign(100), campaign(200)).changes)
    words.push_back(VerdictWord(change) + " " + SubjectWords(change));
  EXPECT_THAT(words, testing::ElementsAre("worse 99th percentile of the latency of requests (writes)",
                                          "worse elections", "worse updates received again",
                                          "better available (region ap)", "changed announced.Other"));
}

TEST(Changes, AFigureThatTheBaselineLacksIsNoChangeButOneThatWasZeroIs) {
  const CampaignCounters now = CampaignWith({{"figures.stale_reads", 7}});
  const BuildChanges old_release = ChangesBetween(CampaignWith({}), now);
  EXPECT_THAT(old_release.changes, IsEmpty());
  EXPECT_THAT(ChangesText(old_release, false), HasSubstr("new figures were not compared"));
  EXPECT_THAT(ChangesText(ChangesBetween(CampaignWith({{"figures.stale_reads", 0}}), now), false),
              ContainsRegex("worse +swarm raft: stale reads up from 0"));
}

TEST(Changes, ManyDelaysDoNotCrowdOutAnotherFigure) {
  const auto campaign = [](std::uint64_t value) {
    std::vector<std::pair<std::string, std::uint64_t>> values{{"announced.LeaderElected", value}};
    for (const Figure& figure : Figures()) {
      if (figure.name.starts_with("delay_")) values.emplace_back("figures." + std::string(figure.name), value);
    }
    return CampaignWith(values);
  };
  EXPECT_THAT(ChangesText(ChangesBetween(campaign(100), campaign(200)), false),
              AllOf(HasSubstr("elections +100 %"), HasSubstr("and 7 more")));
}

TEST(Changes, NeverIsWorseThanAnyTime) {
  const std::string name = "figures.delay_stored_longest_ns";
  const BuildChanges found =
      ChangesBetween(CampaignWith({{name, 5'000'000'000}}), CampaignWith({{name, Reading::kNever}}));
  EXPECT_THAT(ChangesText(found, false),
              AllOf(ContainsRegex("worse .* until stored up to never"), HasSubstr("5.00 s before, never now")));
  FieldWriter out;
  out.BeginObject();
  WriteChanges(out, found);
  out.EndObject();
  EXPECT_THAT(out.Take(), HasSubstr(R"("before":"5000000000","now":null)"));
}

class TwoBuilds : public testing::Test, public harness::Workspace {
 protected:
  // The latency stands for a change of the code.
  void Fuzz(const std::string& corpus, const std::string& latency, const std::string& more = "") const {
    Write("s.txtpb", R"(cluster { protocol: "raft" nodes: 3 network { latency: ")" + latency +
                         R"(" } } workload { clients: 2 } run { duration: "3s" })");
    Exits(0, "fuzz s.txtpb --runs 40 --jobs 1 --corpus " + corpus + " " + more);
  }
  [[nodiscard]] std::string CountersFile(const std::string& corpus) const {
    for (const auto& entry : std::filesystem::directory_iterator(Path(corpus + "/shards"))) {
      if (entry.path().extension() == ".counters") return corpus + "/shards/" + entry.path().filename().string();
    }
    return "";
  }
};

TEST_F(TwoBuilds, AnUnchangedBuildReportsNothing) {
  Fuzz("main", "1ms..2ms");
  Fuzz("same", "1ms..2ms");
  EXPECT_THAT(Exits(0, "merge same --baseline main --fail-on-changes"),
              HasSubstr("none in 40 runs with the baseline's seeds, of which 0 have another digest"));
}

TEST_F(TwoBuilds, AChangeIsShownEverywhereAndFailsOnlyOnRequest) {
  Fuzz("main", "1ms..2ms");
  Fuzz("slow", "20ms..30ms");
  EXPECT_THAT(Exits(0, "merge slow --baseline main --view page.html --verbose"),
              AllOf(ContainsRegex("worse +s.txtpb raft: requests answered -[0-9]+ %; it rose in 0 runs and fell in 40"),
                    ContainsRegex("now: faultline run s.txtpb --seed [0-9]+\n"),
                    ContainsRegex("activity +s.txtpb raft: events")));
  EXPECT_THAT(Read("page.html"), AllOf(HasSubstr("changed counters"), HasSubstr("<td>requests answered")));
  EXPECT_THAT(Exits(1, "merge slow --baseline main --fail-on-changes --format json"),
              HasSubstr(R"({"target":"s.txtpb raft","counter":"requests.answered","direction":"down")"));
  Write("summary", "earlier\n");
  harness::Shell("cd " + Path("") + " && GITHUB_STEP_SUMMARY=summary " FAULTLINE_PROGRAM " merge slow --baseline main");
  EXPECT_THAT(Read("summary"), AllOf(testing::StartsWith("earlier\n"), HasSubstr("requests answered")));
}

TEST_F(TwoBuilds, SlowerGossipIsWorseAlthoughItRepeatsLess) {
  Write("gossip.txtpb", R"(
    cluster { protocol: "gossip" nodes: 10 network { loss: "2%" } }
    traces { generated { services: 4 every: "500ms" } }
    faults { kind: "partition" every: "2s..4s" lasts: "1s" targets: "minority" }
    run { duration: "10s" })");
  Exits(0, "fuzz gossip.txtpb --runs 30 --corpus main");
  Exits(
      0,
      "fuzz gossip.txtpb --runs 30 --corpus slow --set cluster.config.rumours=none --set cluster.config.pause=1s..2s");
  const std::string json = Exits(0, "merge slow --baseline main --format json");
  EXPECT_EQ(harness::TextsOf(json, "verdict").at(0), "worse");
  EXPECT_THAT(harness::TextsOf(json, "label").at(0), HasSubstr("delay of spans until on all nodes"));
  EXPECT_THAT(Exits(0, "merge slow --baseline main"),
              ContainsRegex("better +gossip.txtpb gossip: updates received again"));
  EXPECT_THAT(Exits(0, "merge main --baseline slow"), ContainsRegex("better .*delay of spans"));
}

TEST_F(TwoBuilds, BuildsThatWereNotComparedDoNotPass) {
  Fuzz("main", "1ms..2ms");
  Fuzz("later", "1ms..2ms", "--seed 1000");
  EXPECT_THAT(Exits(2, "merge later --baseline main --fail-on-changes"), HasSubstr("has no run with the same"));
  std::filesystem::remove(Path(CountersFile("main")));
  EXPECT_THAT(Exits(0, "merge later --baseline main"), HasSubstr("the baseline lacks the counters"));
  EXPECT_THAT(Exits(2, "merge main --baseline later --fail-on-changes"), HasSubstr("this corpus lacks the counters"));
  EXPECT_THAT(Exits(3, "merge main --fail-on-changes"), HasSubstr("want --baseline"));
}

TEST_F(TwoBuilds, OtherDrawnParametersGiveAWarning) {
  Exits(0, "fuzz --protocol raft --runs 8 --jobs 1 --corpus main");
  Exits(0, "fuzz --protocol raft --runs 8 --jobs 1 --corpus set --set cluster.config.pre_vote=off");
  EXPECT_THAT(Exits(0, "merge main --baseline main"), Not(HasSubstr("other parameters")));
  EXPECT_THAT(Exits(0, "merge set --baseline main"), HasSubstr("drew other parameters"));
}

TEST_F(TwoBuilds, MergedShardsHaveTheCountersOfOneProcess) {
  Fuzz("whole", "1ms..2ms");
  Fuzz("even", "1ms..2ms", "--shard 0/2 --violations-exit 0");
  Fuzz("odd", "1ms..2ms", "--shard 1/2 --violations-exit 0");
  Exits(0, "merge both odd even");
  EXPECT_THAT(Read(CountersFile("whole")), HasSubstr("\nrun\t39\t40\t"));
  EXPECT_EQ(Read(CountersFile("both")), Read(CountersFile("whole")));
}

TEST_F(TwoBuilds, ACutLineIsLeftOutAndADamagedOneIsAnError) {
  Fuzz("main", "1ms..2ms");
  const std::string file = CountersFile("main"), text = Read(file);
  Write(file, absl::StrReplaceAll(text, {{"\n", "\r\n"}}));
  EXPECT_THAT(Exits(0, "merge main --baseline main"), HasSubstr("none in 40 runs"));
  Write(file, text.substr(0, text.size() - 5));
  EXPECT_THAT(Exits(0, "merge main --baseline main"), HasSubstr("none in 39 runs"));
  for (const char* line : {"run\t1\n", "run\t1\t2\t0\t0\t9999=1\n", "run\t99999\t2\t0\t0\n", "name\tx\n", "other\n"}) {
    Write(file, text + line);
    EXPECT_THAT(Exits(3, "merge main --baseline main"), ContainsRegex("counters:[0-9]+: want counters of format 1"));
  }
}

}  // namespace
}  // namespace tools::changes_test
