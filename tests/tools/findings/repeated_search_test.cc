// A file is FIXED only if the search that found it stays clean too.
#include "tools/findings/repeated_search.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/stored_search.h"
#include "tests/harness/workspace.h"

namespace tools::repeated_search_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

// With `no_sync`, a crash loses acknowledged entries. With `write_back`, it loses those of the last moments.
constexpr const char* kCrashes = R"(
  cluster { protocol: "raft" nodes: 1 disk { no_sync: true } }
  workload { clients: 4 think: "1ms" }
  faults { kind: "crash" every: "400ms..500ms" lasts: "50ms" params { key: "keeps" value: "synced" } }
  run { duration: "600ms" settle: "2s" })";
constexpr const char* kRightFix = " --set cluster.disk.no_sync=";

class SearchOfFix : public testing::Test, public harness::Workspace {
 protected:
  // A file without faults holds under every seed, as a narrow one does after a wrong fix.
  void WriteNarrowFile(const std::string& name, const std::string& invariant = "acknowledged-is-durable") {
    Write("s.txtpb", kCrashes);
    Exits(1, "run s.txtpb --save " + name);
    scenarios::SeedFile file = *scenarios::ReadSeedFile(Path(name));
    file.clear_windows();
    file.mutable_scenario()->clear_faults();
    file.mutable_expected()->set_monitor(invariant);
    Write(name, scenarios::PrintSeedFile(scenarios::WithSearch(file, file.search())));
  }
  std::string Replay(int code, const std::string& options = "") {
    return Exits(code, "replay x.seed --expect holds --format json " + options);
  }
};

TEST(RepeatedSearch, IsTwentyTimesAsLongAndHasAtLeast200Runs) {
  EXPECT_EQ(RunsToRepeat(1), 200U);
  EXPECT_EQ(RunsToRepeat(30), 600U);
  EXPECT_GT(RunsToRepeat(UINT64_MAX), UINT64_MAX / 2);
}

TEST_F(SearchOfFix, AFailureThatReturnsIsSavedAndNamed) {
  WriteNarrowFile("x.seed");
  Write("again-1.seed", "mine");
  EXPECT_THAT(Replay(1), AllOf(HasSubstr(R"("outcome":"DIVERGED")"), HasSubstr(R"("new_finding":"again-1-2.seed")")));
  EXPECT_EQ(Read("again-1.seed"), "mine");
  EXPECT_THAT(Replay(1), HasSubstr("again-1-2.seed"));
  Exits(0, "replay again-1-2.seed");
  Exits(0, "replay x.seed --expect violated");
  Exits(1, "replay x.seed --bisect");
}

TEST_F(SearchOfFix, ASettingChangesTheSearchToo) {
  WriteNarrowFile("x.seed");
  EXPECT_THAT(Replay(0, kRightFix), HasSubstr(R"("search_runs":"200","search_runs_needed":"200")"));
  Replay(1, kRightFix + std::string(" --set cluster.disk.write_back=20ms"));
}

TEST_F(SearchOfFix, AnotherBugKeepsNoFileRed) {
  WriteNarrowFile("x.seed", "election-safety");
  EXPECT_THAT(Replay(0), AllOf(HasSubstr("FIXED"), HasSubstr("another failure, first acknowledged-is-durable")));
}

TEST_F(SearchOfFix, AnotherRuleThatFailsFirstDoesNotHideTheRecordedOne) {
  WriteNarrowFile("x.seed", "committed-by-majority");
  EXPECT_THAT(Replay(1), HasSubstr("DIVERGED"));
  Replay(0, kRightFix);
}

TEST_F(SearchOfFix, EveryWriterKeepsTheSearchAndItsRuns) {
  Write("s.txtpb", kCrashes);
  Exits(1, "fuzz s.txtpb --explore --seed 7 --shrink-events 100000");
  Exits(0, "shrink found/latest/first.seed --max-events 100000 --quiet -o small.seed");
  for (const char* name : {"found/latest/first.seed", "found/latest/smallest.seed", "small.seed"}) {
    const scenarios::LoadedSeed seed = *scenarios::LoadSeedFile(Path(name));
    ASSERT_TRUE(seed.search) << name;
    EXPECT_FALSE(seed.search->lacks_an_edit) << name;
    EXPECT_TRUE(seed.search->stored.scenario().swarm().explore()) << name;
    EXPECT_EQ(std::to_string(seed.search->first_seed + seed.search->runs - 1),
              scenarios::ReadSeedFile(Path("found/latest/first.seed"))->seed());
  }
}

TEST_F(SearchOfFix, AFileEditedByHandPassesWithoutItsSearch) {
  Write("s.txtpb", kCrashes);
  Exits(1, "run s.txtpb --save x.seed");
  scenarios::SeedFile file = *scenarios::ReadSeedFile(Path("x.seed"));
  file.mutable_scenario()->mutable_cluster()->mutable_disk()->clear_no_sync();
  Write("x.seed", scenarios::PrintSeedFile(file));
  EXPECT_THAT(Replay(0), AllOf(HasSubstr("was edited"), Not(HasSubstr("search_runs"))));
  file.mutable_search()->mutable_scenario()->mutable_cluster()->mutable_disk()->clear_no_sync();
  Write("x.seed", scenarios::PrintSeedFile(file));
  EXPECT_THAT(Replay(0), HasSubstr(R"("search_runs":"200")"));
  file.clear_search();
  Write("x.seed", scenarios::PrintSeedFile(file));
  EXPECT_THAT(Replay(0), HasSubstr("only this file's own faults and load were tested"));
}

TEST_F(SearchOfFix, FilesShareTheRunsAndABudgetEndsThem) {
  WriteNarrowFile("x.seed", "election-safety");
  WriteNarrowFile("y.seed", "log-matching");
  RepeatedSearches searches;
  const auto check = [&](const std::string& name, std::uint64_t events, std::uint32_t jobs) {
    return *searches.Check(*scenarios::LoadSeedFile(Path(name)), {events, jobs}, [](const SearchCheck&) {});
  };
  const SearchCheck brief = check("x.seed", 20'000, 1);
  EXPECT_EQ(brief.result, SearchCheck::Result::kOutOfBudget);
  EXPECT_THAT(brief.runs, AllOf(testing::Gt(0U), testing::Lt(200U)));
  EXPECT_EQ(check("x.seed", UINT64_MAX, 2).result, SearchCheck::Result::kClean);
  EXPECT_EQ(check("y.seed", UINT64_MAX, 1).runs, 200U);
  EXPECT_EQ(searches.runs_made(), 200U);
  EXPECT_EQ(check("x.seed", 20'000, 3).runs, brief.runs);
  EXPECT_EQ(check("x.seed", 0, 1).runs, 1U);
}

TEST_F(SearchOfFix, AFileWhoseSearchOutlastsTheBudgetPasses) {
  WriteNarrowFile("x.seed");
  scenarios::SeedFile file = *scenarios::ReadSeedFile(Path("x.seed"));
  file.mutable_search()->set_runs("1000000");
  Write("x.seed", scenarios::PrintSeedFile(file));
  EXPECT_THAT(Replay(0, kRightFix + std::string(" --max-events 3000000")), HasSubstr("of 20,000,000 runs"));
  file.mutable_search()->set_runs("0");
  Write("x.seed", scenarios::PrintSeedFile(file));
  EXPECT_THAT(Replay(3), HasSubstr("search.runs"));
}

}  // namespace
}  // namespace tools::repeated_search_test
