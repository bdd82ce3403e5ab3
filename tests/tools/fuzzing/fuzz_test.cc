// Campaigns: the result is the same however a campaign is interrupted, sharded or distributed over workers.
#include "tools/fuzzing/fuzz.h"

#include <sys/resource.h>
#include <sys/wait.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "scenarios/format/file.h"
#include "tests/harness/golden.h"
#include "tests/harness/program.h"
#include "tests/harness/saved.h"
#include "tests/harness/temporary_folder.h"
#include "tests/paths.h"
#include "tools/commands/fuzz_command.h"
#include "tools/fuzzing/fuzz_report.h"
#include "tools/support/exit_code.h"

namespace tools::fuzz_test {
namespace {

namespace fs = std::filesystem;
using harness::Faultline;
using testing::HasSubstr;

constexpr char kCampaign[] =
    "fuzz volatile_votes sync_off --runs 60 --keep-going --shrink-events 50000 --progress never ";

// Maps each file of a corpus to a fingerprint of its bytes, except the files that depend on timing.
std::map<std::string, std::string> Contents(const std::string& folder) {
  std::map<std::string, std::string> contents;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder)) {
    const std::string path = fs::relative(entry.path(), folder).string();
    if (!entry.is_regular_file() || entry.is_symlink() || path == "stats.json") continue;
    contents[path] = core::ToHex(core::FingerprintOf(*scenarios::ReadFile(entry.path().string(), 1 << 26)));
  }
  return contents;
}

class Campaigns : public testing::Test {
 protected:
  std::string Path(const std::string& name) const { return folder_.Path(name); }
  harness::Result Fuzz(const std::string& corpus, const std::string& more = "") const {
    return Faultline(kCampaign + ("--corpus " + Path(corpus)) + " " + more);
  }
  // The corpus of the campaign when it runs in one piece.
  const std::map<std::string, std::string>& Whole() {
    if (whole_.empty()) {
      EXPECT_EQ(Fuzz("whole").code, kUnexpected);
      whole_ = Contents(Path("whole"));
    }
    return whole_;
  }

  harness::TemporaryFolder folder_;
  std::map<std::string, std::string> whole_;
};

// A disk that lies may violate another invariant before the expected one. Under `fuzz all` that counts as a known gap.
TEST_F(Campaigns, FuzzAllCountsKnownGapsWithoutFailing) {
  const std::string only = " --protocol raft --seeds 16..16 --keep-going --progress never --corpus ";
  const harness::Result result = Faultline("fuzz all" + only + Path("all"));
  EXPECT_EQ(result.code, kAsExpected) << result.out;
  EXPECT_THAT(result.out, HasSubstr("known gap   1 of them: a disk lied"));
  EXPECT_EQ(Faultline("fuzz lying_disk" + only + Path("one")).code, kUnexpected);
}

TEST_F(Campaigns, SaveEachViolationWithSeedFilesAndAnExplanation) {
  const harness::Result result = Fuzz("found");
  EXPECT_EQ(result.code, kUnexpected) << result.out;
  EXPECT_THAT(result.out, HasSubstr("VIOLATED  epoch-monotone  volatile_votes raft, seed 9"));
  EXPECT_THAT(result.out, HasSubstr("60 runs"));
  const auto causes = fs::directory_iterator(Path("found/violations"));
  std::size_t count = 0;
  for (const fs::directory_entry& cause : causes) {
    ++count;
    for (const char* name : {"first.seed", "smallest.seed"}) {
      const harness::Result replayed = Faultline("replay " + (cause.path() / name).string());
      EXPECT_EQ(replayed.code, kAsExpected) << replayed.out;
      EXPECT_THAT(replayed.out, HasSubstr("violated"));
    }
    const std::string told = *scenarios::ReadFile((cause.path() / "explain.txt").string(), 1 << 20);
    EXPECT_THAT(told, HasSubstr("VIOLATED"));
    EXPECT_THAT(told, HasSubstr("the faults, requests and settings of this file\n"));
    EXPECT_TRUE(fs::exists(cause.path() / "seen.txt"));
  }
  EXPECT_GE(count, 1u);
  EXPECT_TRUE(fs::is_directory(Path("found/latest")));
  EXPECT_EQ(Faultline("replay --expect violated " + Path("found/violations")).code, kAsExpected);
}

TEST_F(Campaigns, AnnounceASeedFileBeforeTheyShrinkIt) {
  const std::string out = Fuzz("found").out, words = "volatile_votes raft, seed 9; shrinking ";
  ASSERT_LT(out.find(words), out.find("VIOLATED"));
  const std::size_t path = out.find(words) + words.size();
  EXPECT_THAT(Faultline("replay " + out.substr(path, out.find('\n', path) - path)).out, HasSubstr("REPRODUCED"));
}

TEST_F(Campaigns, WithNoShrinkLeaveACorpusThatMergesAndReplays) {
  const harness::Result result = Faultline("fuzz volatile_votes --runs 10 --no-shrink --corpus " + Path("quick"));
  EXPECT_EQ(result.code, kUnexpected);
  EXPECT_THAT(result.out, HasSubstr(" shrink " + Path("quick/unshrunk/")));
  EXPECT_FALSE(fs::exists(Path("quick/latest/view.html")));
  EXPECT_EQ(Faultline("merge " + Path("all") + " " + Path("quick")).code, kUnexpected);
  EXPECT_EQ(Faultline("replay " + Path("all")).code, kAsExpected);
  EXPECT_EQ(Fuzz("both", "--no-shrink").code, kCouldNotRun);
}

TEST_F(Campaigns, CorpusDoesNotDependOnTheNumberOfThreads) {
  EXPECT_EQ(Fuzz("three", "--jobs 3").code, kUnexpected);
  EXPECT_EQ(Contents(Path("three")), Whole());
}

TEST_F(Campaigns, MergedShardsEqualTheUnshardedCampaign) {
  for (const char* shard : {"0", "1", "2"}) {
    EXPECT_LE(Fuzz(shard, "--shard " + std::string(shard) + "/3").code, kUnexpected);
  }
  EXPECT_EQ(Faultline("merge " + Path("all") + " " + Path("0") + " " + Path("1") + " " + Path("2")).code, kUnexpected);
  EXPECT_EQ(Contents(Path("all")), Whole());
  // In another order, in two steps, and twice.
  EXPECT_EQ(Faultline("merge " + Path("some") + " " + Path("2") + " " + Path("0")).code, kUnexpected);
  EXPECT_EQ(Faultline("merge " + Path("then") + " " + Path("some") + " " + Path("1")).code, kUnexpected);
  EXPECT_EQ(Contents(Path("then")), Whole());
  EXPECT_EQ(Faultline("merge " + Path("all") + " " + Path("all")).code, kUnexpected);
  EXPECT_EQ(Contents(Path("all")), Whole());
}

TEST_F(Campaigns, RotatingShardsAlsoEqualTheUnshardedCampaign) {
  for (const std::string shard : {"0", "1", "2", "3", "4", "5", "6", "7"})
    EXPECT_LE(Fuzz("shard-" + shard, "--shard " + shard + "/8").code, kUnexpected);
  EXPECT_EQ(Corpus::Read(Path("shard-0"))->AllResults()->front().second.canaries.size(), 2U);  // one for each target
  EXPECT_EQ(Faultline("merge " + Path("all") + " " + Path("shard-*")).code, kUnexpected);
  EXPECT_EQ(Contents(Path("all")), Whole());
}

TEST_F(Campaigns, MergeReportsMissingShardsAndRefusesBadFolders) {
  EXPECT_LE(Fuzz("0", "--shard 0/3").code, kUnexpected);
  const harness::Result one = Faultline("merge " + Path("all") + " " + Path("0"));
  EXPECT_THAT(one.out, HasSubstr("shards        0/3  done up to run 60"));
  EXPECT_THAT(one.out, HasSubstr("2/3  missing"));
  // The first argument of merge is the destination. Naming a shard there is an easy mistake, and is refused.
  EXPECT_LE(Fuzz("1", "--shard 1/3").code, kUnexpected);
  const std::map<std::string, std::string> before = Contents(Path("0"));
  const harness::Result spoilt = Faultline("merge " + Path("0") + " " + Path("1"));
  EXPECT_EQ(spoilt.code, kCouldNotRun);
  EXPECT_THAT(spoilt.out, HasSubstr("give a new folder as OUT"));
  EXPECT_EQ(Contents(Path("0")), before);
  EXPECT_THAT(Faultline("merge " + Path("0")).out, HasSubstr("0/3  done up to run 60"));
  EXPECT_EQ(Faultline("merge " + Path("all") + " " + Path("nowhere")).code, kCouldNotRun);
}

TEST_F(Campaigns, AShardMaySucceedWithViolationsAndTheMergeStillFails) {
  for (const std::string shard : {"0", "1"}) {
    const harness::Result result = Fuzz(shard, "--violations-exit 0 --shard " + shard + "/2");
    EXPECT_EQ(result.code, kAsExpected) << result.out;
  }
  EXPECT_EQ(Faultline("merge --all-shards " + Path("all") + " " + Path("0") + " " + Path("1")).code, kUnexpected);
  EXPECT_EQ(Fuzz("0", "--violations-exit 1 --shard 0/2").code, kUnexpected);
  EXPECT_EQ(Fuzz("0", "--violations-exit 7").code, kCouldNotRun);
  const std::string cut = "fuzz leader_crash --runs 2 --set run.max_events=100 --violations-exit 0 --corpus ";
  EXPECT_EQ(Faultline(cut + Path("cut")).code, kInconclusive);
}

TEST_F(Campaigns, WithAllShardsAMissingShardComesBeforeAViolation) {
  EXPECT_EQ(Fuzz("0", "--shard 0/2").code, kUnexpected);
  EXPECT_EQ(Faultline("merge " + Path("0")).code, kUnexpected);
  const harness::Result result = Faultline("merge --all-shards " + Path("all") + " " + Path("0") + " " + Path("1"));
  EXPECT_EQ(result.code, kInconclusive);
  EXPECT_THAT(result.out, HasSubstr("1/2  missing"));
  EXPECT_EQ(Faultline("merge --all-shards " + Path("none") + " " + Path("1")).code, kInconclusive);
}

// Writes a corpus of clean runs for each share, and merges them all.
harness::Result MergeShares(const std::vector<ShardProgress>& shares, const std::string& options) {
  const harness::TemporaryFolder folder;
  for (const ShardProgress& share : shares) {
    FuzzResults results;
    results.shares = {share};
    results.runs = results.as_expected = 1;
    const std::string name = std::to_string(share.index);
    EXPECT_TRUE(Corpus::Open(folder.Path("shard-" + name))->WriteResults("c-" + name, results).ok());
  }
  harness::Result result = Faultline("merge " + folder.Path("all") + " " + folder.Path("shard-*") + " " + options);
  result.out = result.out.substr(0, result.out.find("fuzz  "));
  return result;
}

TEST(MergedShards, AreNamedIfMissingOrUnfinished) {
  std::vector<ShardProgress> many;
  for (std::uint64_t index = 0; index < 100; ++index) {
    if (index != 57) many.push_back({index, 200, 400, index == 98});
  }
  const std::vector<ShardProgress> uneven = {{0, 2, 10}, {1, 2, 90}}, killed = {{0, 2, 10}, {1, 2, 10, true}};
  const std::string all = "--all-shards";
  EXPECT_GOLDEN("fuzz/shards",
                {{"99 of 200", harness::Exited(kInconclusive, MergeShares(many, ""))},
                 {"finished at different runs", harness::Exited(kInconclusive, MergeShares(uneven, ""))},
                 {"likewise, --all-shards", harness::Exited(kAsExpected, MergeShares(uneven, all))},
                 {"equally far, one unfinished", harness::Exited(kInconclusive, MergeShares(killed, ""))},
                 {"likewise, with --all-shards", harness::Exited(kInconclusive, MergeShares(killed, all))}});
  EXPECT_THAT(MergeShares(many, "--format json").out,
              HasSubstr(R"("shards":{"of":"200","missing":[{"first":"57","last":"57"},)"
                        R"({"first":"100","last":"199"}],"unfinished":["98"]})"));
}

// Kills the campaign at arbitrary moments, again and again until it completes.
TEST_F(Campaigns, LoseNothingToAKill) {
  const std::string command = FAULTLINE_PROGRAM " " + std::string(kCampaign) + "--corpus " + Path("killed");
  int kills = 0;
  // The steps grow, or else a slow machine would repeat one unfinished shrink for minutes.
  for (int centiseconds = 5; centiseconds < 600; centiseconds += 11 + centiseconds / 8) {
    const std::string limited = "timeout -s KILL " + std::to_string(centiseconds / 100) + "." +
                                std::to_string(100 + centiseconds % 100).substr(1) + " " + command +
                                " > /dev/null 2>&1";
    const int status = std::system(limited.c_str());
    if (WIFEXITED(status) && WEXITSTATUS(status) == kUnexpected) break;
    ++kills;
  }
  EXPECT_GT(kills, 0);
  // A kill in the middle of a write leaves temporary files, which the next process removes.
  ASSERT_TRUE(scenarios::WriteFile(Path("killed/shards/.faultline-partial-a1B2c3"), "half").ok());
  fs::create_symlink("violations/x", Path("killed/latest.x"));
  EXPECT_EQ(Fuzz("killed").code, kUnexpected);
  EXPECT_EQ(Contents(Path("killed")), Whole());
}

// Leaves the corpus as a kill after the last run would.
void MarkAsInterrupted(const std::string& folder) {
  const Corpus corpus = Corpus::Open(folder).value();
  auto [name, results] = corpus.AllResults().value().at(0);
  results.shares.front().unfinished = true;
  ASSERT_TRUE(corpus.WriteResults(name, results).ok());
}

TEST_F(Campaigns, ResumeAfterTheLastFinishedRun) {
  EXPECT_LE(Faultline("fuzz volatile_votes sync_off --runs 10 --keep-going --shrink-events 50000 --progress never "
                      "--corpus " +
                      Path("later"))
                .code,
            kUnexpected);
  MarkAsInterrupted(Path("later"));
  const harness::Result rest = Fuzz("later");
  EXPECT_THAT(rest.out, HasSubstr("resuming after 10 runs"));
  EXPECT_EQ(Contents(Path("later")), Whole());
  const harness::Result again = Fuzz("later");
  EXPECT_THAT(again.out, testing::Not(HasSubstr("resuming")));
  EXPECT_EQ(again.code, kUnexpected);
  EXPECT_EQ(Contents(Path("later")), Whole());
}

// Results of an older build are not reused. They would report a fixed bug forever, and could hide a new one.
TEST_F(Campaigns, StartOverWithADifferentBuild) {
  const std::string program = Path("program"), said = Path("said");
  fs::copy_file(FAULTLINE_PROGRAM, program);
  const auto run = [&] {
    const std::string command = program + " fuzz volatile_votes --runs 20 --keep-going --shrink-events 1000 --corpus " +
                                Path("rebuilt") + " >" + said + " 2>&1";
    EXPECT_NE(std::system(command.c_str()), -1);
    MarkAsInterrupted(Path("rebuilt"));
    return *scenarios::ReadFile(said, 1 << 20);
  };
  run();
  EXPECT_THAT(run(), HasSubstr("resuming after 20 runs"));
  std::ofstream(program, std::ios::app) << "another";
  EXPECT_THAT(run(), HasSubstr("starting over: the program has changed since the interrupted campaign made 20 runs"));
  EXPECT_THAT(run(), HasSubstr("resuming after 20 runs"));
}

TEST_F(Campaigns, ReportAMissingExpectedViolation) {
  const std::string shape = "fuzz leader_crash --runs 2 --progress never --corpus " + Path("missed");
  const harness::Result missed = Faultline(shape + " --set expect.violates=vote-once");
  EXPECT_EQ(missed.code, kUnexpected) << missed.out;
  EXPECT_THAT(missed.out, HasSubstr("2 runs without the violation"));
  const harness::Result cut = Faultline(shape + " --set run.max_events=100");
  EXPECT_EQ(cut.code, kInconclusive) << cut.out;
}

TEST_F(Campaigns, TwoConcurrentCampaignsDoNotCorruptACorpus) {
  const std::string command = FAULTLINE_PROGRAM " " + std::string(kCampaign) + "--corpus " + Path("shared");
  const std::string both = command + " >/dev/null 2>&1 & " + command + " >/dev/null 2>&1; wait";
  EXPECT_NE(std::system(both.c_str()), -1);
  EXPECT_EQ(Fuzz("shared").code, kUnexpected);
  EXPECT_EQ(Contents(Path("shared")), Whole());
}

// A limit on file size makes writes fail as a full disk would.
TEST_F(Campaigns, AFullDiskIsReportedAndLeavesTheCorpusUsable) {
  const std::string command = "trap '' XFSZ; ulimit -f 20; " FAULTLINE_PROGRAM " " + std::string(kCampaign) +
                              "--corpus " + Path("full") + " > " + Path("out") + " 2>&1";
  const int status = std::system(("bash -c \"" + command + "\"").c_str());
  ASSERT_TRUE(WIFEXITED(status));
  EXPECT_EQ(WEXITSTATUS(status), kCouldNotRun);
  EXPECT_THAT(*scenarios::ReadFile(Path("out"), 1 << 20), HasSubstr("cannot write"));
  for (const auto& [path, bytes] : Contents(Path("full"))) EXPECT_EQ(path.find(".seed."), std::string::npos) << path;
  EXPECT_EQ(Fuzz("full").code, kUnexpected);
  EXPECT_EQ(Contents(Path("full")), Whole());
}

TEST_F(Campaigns, ACorpusPathThatIsAFileIsRefused) {
  ASSERT_TRUE(scenarios::WriteFile(Path("file"), "x").ok());
  EXPECT_GOLDEN("fuzz/corpus", {{"--corpus names a file", harness::Exited(kCouldNotRun, Fuzz("file"))}});
}

TEST_F(Campaigns, DamagedResultsAreRefused) {
  EXPECT_LE(Fuzz("bad").code, kUnexpected);
  for (const fs::directory_entry& entry : fs::directory_iterator(Path("bad/shards")))
    ASSERT_TRUE(scenarios::WriteFile(entry.path().string(), "format: 1 runs: \"many\"").ok());
  const harness::Result result = Fuzz("bad");
  EXPECT_EQ(result.code, kCouldNotRun);
  EXPECT_THAT(result.out, HasSubstr(".results:1"));
}

TEST_F(Campaigns, ReadResultFilesSavedOnWindows) {
  Whole();
  const harness::Result told = Faultline("merge " + Path("whole"));
  std::vector<fs::path> results;
  for (const fs::directory_entry& entry : fs::directory_iterator(Path("whole/shards"))) results.push_back(entry.path());
  ASSERT_FALSE(results.empty());
  for (const fs::path& path : results) {
    const std::string text = *scenarios::ReadFile(path.string(), 1 << 26);
    fs::path saved = path;
    if (path.extension() == ".results") saved.replace_extension(".RESULTS");
    fs::remove(path);
    ASSERT_TRUE(scenarios::WriteFile(saved.string(), harness::Saved(text)[1].second).ok());
  }
  EXPECT_EQ(Faultline("merge " + Path("whole")).out, told.out);
  EXPECT_EQ(Faultline("merge " + Path("joined") + " " + Path("whole")).code, kUnexpected);
  EXPECT_EQ(Contents(Path("joined")), Whole());
}

TEST_F(Campaigns, StopAtTheFirstViolationOrTheTimeLimitAndRefuseBadLimits) {
  const harness::Result first = Faultline(
      "fuzz volatile_votes --runs 200 --shrink-events 50000 --progress never "
      "--corpus " +
      Path("first"));
  EXPECT_EQ(first.code, kUnexpected);
  EXPECT_THAT(first.out, HasSubstr("fuzz          9 runs"));  // up to the run that found the violation
  const harness::Result timed = Faultline("fuzz --protocol raft --for 1s --progress never --corpus " + Path("timed"));
  EXPECT_EQ(timed.code, kAsExpected) << timed.out;
  EXPECT_EQ(Faultline("fuzz --runs 0 --corpus " + Path("none")).code, kCouldNotRun);
  EXPECT_EQ(Faultline("fuzz --shard 3/3 --corpus " + Path("none")).code, kCouldNotRun);
  EXPECT_FALSE(fs::exists(Path("none")));
}

// The command that resumes a campaign must include every option that identifies the campaign.
TEST(FuzzCommandLine, IncludesEveryOptionNeededToResume) {
  FuzzOptions options;
  options.runs = 10;
  EXPECT_EQ(CommandLine(options), "faultline fuzz --runs 10 --corpus found");
  options.protocols = {"raft"};
  options.first_seed = 7;
  options.shard = 2;
  options.shards = 3;
  options.max_causes = 4;
  options.repeat_permille = 125;
  options.shrink_events = 9;
  EXPECT_EQ(CommandLine(options),
            "faultline fuzz --protocol raft --runs 10 --seed 7 --shard 2/3 --corpus found --max-violations 4 "
            "--recheck 12.5% --shrink-events 9");
  options.shrink_events = 0;
  EXPECT_THAT(CommandLine(options), testing::EndsWith("% --no-shrink"));
  options.shrink_events = FuzzOptions{}.shrink_events;
  options.default_shrink_events = false;
  EXPECT_THAT(CommandLine(options), testing::EndsWith("% --shrink-events 5000000"));
}

TEST(FuzzPlanTest, AShardResumesAtItsOwnNextRun) {
  ShardProgress share{2, 3, 0};
  EXPECT_EQ(share.First(), 2u);
  share.next = 3;
  EXPECT_EQ(share.First(), 5u);
  share.next = 5;
  EXPECT_EQ(share.First(), 5u);
  share.next = 6;
  EXPECT_EQ(share.First(), 8u);
}

TEST(FuzzPlanTest, ShardsDivideTheRunsAndEachMeetsEveryTarget) {
  for (std::uint64_t targets = 1; targets <= 16; ++targets) {
    for (std::uint64_t of = 1; of <= 20; ++of) {
      std::set<std::uint64_t> runs;
      for (std::uint64_t index = 0; index < of; ++index) {
        std::set<std::uint64_t> met;
        for (ShardProgress share{index, of, 0, false, targets}; share.First() < of * targets;
             share.next = share.First() + 1) {
          EXPECT_TRUE(runs.insert(share.First()).second);
          met.insert(share.First() % targets);
        }
        EXPECT_EQ(met.size(), targets) << index << "/" << of;
      }
      EXPECT_EQ(runs.size(), of * targets);
    }
  }
}

// A plan that repeats every run.
FuzzPlan PlanOf(const Protocol& protocol) {
  FuzzPlan plan;
  plan.repeat_permille = 1000;
  FuzzTarget& target = plan.targets.emplace_back();
  target.scenario = "story";
  target.protocol = protocol.name;
  target.experiment.scenario = *scenarios::ParseScenario("cluster { protocol: \"made-up\" }\n",
                                                         {.name = "story", .file = "story.txtpb", .folder = "."});
  target.experiment.protocol = &protocol;
  return plan;
}

TEST(Fuzz, BeginsNoRunWhenTimeIsUp) {
  Protocol protocol;
  protocol.name = "made-up";
  protocol.run = [](const Job&) -> absl::StatusOr<sim::Report> { return sim::Report{}; };
  const harness::TemporaryFolder folder;
  const absl::StatusOr<Corpus> corpus = Corpus::Open(folder.Path("found"));
  const FuzzPlan plan = PlanOf(protocol);
  FuzzResults results = Nothing(plan, "0.1.0", "one");
  int asked = 0;
  const FuzzCallbacks callbacks{
      [&] { return ++asked > 5; }, [](std::uint64_t) {}, [](const Discovery&) { return true; }, {}};
  ASSERT_TRUE(FuzzPiece(plan, 30, 1, *corpus, "0.1.0", results, callbacks).ok());
  EXPECT_EQ(results.runs, 5u);
  EXPECT_EQ(results.shares.front().First(), 5u);
}

TEST(Fuzz, WithoutShrinkingAViolationCostsNoFurtherRun) {
  Protocol protocol;
  protocol.name = "made-up";
  int calls = 0;
  protocol.run = [&](const Job&) -> absl::StatusOr<sim::Report> {
    ++calls;
    sim::Report report;
    report.violation = {"vote-once", 1, {}, {}, "n0 voted twice"};
    report.as_expected = false;
    return report;
  };
  FuzzPlan plan = PlanOf(protocol);
  plan.shrink_events = plan.repeat_permille = 0;
  const harness::TemporaryFolder folder;
  FuzzResults results = Nothing(plan, "0.1.0", "one");
  const FuzzCallbacks callbacks{[] { return false; }, [](std::uint64_t) {}, [](const Discovery&) { return true; }, {}};
  ASSERT_TRUE(FuzzPiece(plan, 1, 1, *Corpus::Open(folder.Path("found")), "0.1.0", results, callbacks).ok());
  EXPECT_EQ(results.findings.size(), 1U);
  EXPECT_EQ(calls, 1);
}

// A fake protocol whose repeated runs give different digests.
TEST(Fuzz, ARepeatedRunWithADifferentDigestGivesADataLossError) {
  Protocol protocol;
  protocol.name = "made-up";
  std::atomic<std::uint64_t> calls = 0;
  protocol.run = [&](const Job& job) -> absl::StatusOr<sim::Report> {
    sim::Report report;
    report.seed = job.options.seed;
    report.digest = core::FingerprintOf(job.options.seed < 40 ? job.options.seed : ++calls);
    return report;
  };
  const FuzzPlan plan = PlanOf(protocol);
  const harness::TemporaryFolder folder;
  const absl::StatusOr<Corpus> corpus = Corpus::Open(folder.Path("found"));
  ASSERT_TRUE(corpus.ok());
  FuzzResults results = Nothing(plan, "0.1.0", "one");
  const FuzzCallbacks callbacks{[] { return false; }, [](std::uint64_t) {}, [](const Discovery&) { return true; }, {}};
  EXPECT_TRUE(FuzzPiece(plan, 30, 2, *corpus, "0.1.0", results, callbacks).ok());
  EXPECT_EQ(results.runs, 30u);
  EXPECT_EQ(results.repeated, 30u);
  const absl::Status broken = FuzzPiece(plan, 60, 2, *corpus, "0.1.0", results, callbacks);
  EXPECT_TRUE(absl::IsDataLoss(broken));
  EXPECT_THAT(std::string(broken.message()), HasSubstr("seed 40 of story made-up gave digest"));
  EXPECT_EQ(results.runs, 30u);
}

FuzzResults Part(std::uint64_t index, std::uint64_t of) {
  FuzzResults part;
  part.version = "0.1.0";
  part.first_seed = 1;
  part.targets = {"swarm raft 0123"};
  part.shares = {{index, of, 12}};
  part.runs = part.demands["swarm raft"].runs = 12 / of;
  part.monitors["vote-once"] = {.violated = 1, .judged = 100};
  part.cells = {{"raft crash leader writing", 1 + index}};
  part.known_gaps = {{"the disk lied", 1 + index}};
  part.digests = core::FingerprintOf(index);
  for (std::uint64_t run = index; run < 12; run += of)
    part.findings[run] = {run, run + 1, "swarm raft", "vote-once", "vote-once-0123", "9 -> 1"};
  return part;
}

TEST(FuzzResultsTest, JoinInAnyOrder) {
  const FuzzResults a = *Join(*Join(Part(0, 3), Part(1, 3)), Part(2, 3));
  const FuzzResults b = *Join(Part(2, 3), *Join(Part(1, 3), Part(0, 3)));
  EXPECT_EQ(PrintFuzzResults(a), PrintFuzzResults(b));
  EXPECT_EQ(a.shares, (std::vector<ShardProgress>{{0, 1, 12}}));
  EXPECT_EQ(a.runs, 12u);
  EXPECT_EQ(a.findings.size(), kShrunkOfAKind);  // the first of their kind
  EXPECT_EQ(a.findings.begin()->first, 0u);
  EXPECT_EQ(a.further.at({"swarm raft", "vote-once"}), 12 - kShrunkOfAKind);
  EXPECT_EQ(a.known_gaps.at("the disk lied"), 6u);
  EXPECT_EQ(PrintFuzzResults(*ParseFuzzResults(PrintFuzzResults(a), "x")), PrintFuzzResults(a));
}

TEST(FuzzResultsTest, IncompatibleResultsDoNotJoin) {
  EXPECT_FALSE(Join(Part(0, 3), Part(0, 3)).ok());
  EXPECT_FALSE(Join(Part(0, 3), Part(1, 4)).ok());
  FuzzResults other = Part(1, 3);
  other.first_seed = 2;
  EXPECT_GOLDEN("fuzz/join", {{"different first seeds", harness::Refusal(Join(Part(0, 3), other))}});
  other = Part(1, 3);
  other.targets = {"swarm zab 0123"};
  EXPECT_FALSE(Join(Part(0, 3), other).ok());
  other = Part(1, 3);
  other.shares.front().targets = 3;
  EXPECT_FALSE(Join(Part(0, 3), other).ok());
  other = Part(1, 3);
  other.version = "0.2.0";
  EXPECT_FALSE(Join(Part(0, 3), other).ok());
}

TEST(FuzzResultsTest, RefuseResultsWithoutAShareOrWithACauseOutsideTheCorpus) {
  FuzzResults outside = Part(0, 1);
  outside.findings.at(0).cause = "../elsewhere";
  EXPECT_GOLDEN("fuzz/results", {{"no share", harness::Refusal(ParseFuzzResults(PrintFuzzResults({}), "x"))},
                                 {"../elsewhere", harness::Refusal(ParseFuzzResults(PrintFuzzResults(outside), "x"))}});
}

TEST(FuzzResultsTest, CountCoverageCellsThatWereHitOnce) {
  FuzzResults results;
  results.runs = 50;
  results.cells = {{"a", 1}, {"b", 7}, {"c", 1}};
  EXPECT_EQ(results.MetOnce(), 2u);
  EXPECT_THAT(FuzzText(results, {}, true), HasSubstr("reaches about 0.04 new cells"));
  EXPECT_THAT(FuzzText(results, {}, false), testing::Not(HasSubstr("cells")));
}

TEST(FuzzReport, AnnotationsAreEscaped) { EXPECT_EQ(Escaped("a\n50 %\r"), "a%0A50 %25%0D"); }

}  // namespace
}  // namespace tools::fuzz_test
