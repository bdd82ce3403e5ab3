// The recipe for CI is green on correct code, and red on a broken setup. tests/night/run does the same for long.
#include <algorithm>
#include <filesystem>
#include <string>

#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tools/running/experiment.h"

namespace night_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kInputs = "/tests/testdata/campaigns";

class Night : public testing::Test, public harness::Workspace {
 protected:
  Night() { std::filesystem::copy(std::string(FAULTLINE_SOURCE_DIR) + kInputs, path()); }

  [[nodiscard]] tools::Experiment Prepared(const std::string& name, const std::vector<std::string>& sets) const {
    return tools::Prepare(tools::Load(Path(name), sets).value(), "").value();
  }
  // The word after the last `before` in the text.
  static std::string After(const std::string& text, const std::string& before) {
    const std::size_t begin = text.rfind(before) + before.size();
    return text.substr(begin, text.find_first_of(" \n", begin) - begin);
  }
};

TEST_F(Night, ExploringFindsWhatTheScenarioFindsAsTyped) {
  Exits(1, "run outage.txtpb");
  Exits(1, "fuzz outage.txtpb --explore --runs 10 --seed 20270102 --no-shrink");
}

TEST_F(Night, OneSeedInTenRunsAsTypedAndTheOthersKeepTheFirstWindow) {
  const tools::Experiment typed = Prepared("outage.txtpb", {});
  const tools::Experiment explored = Prepared("outage.txtpb", {"swarm.explore=true"});
  int as_typed = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const sim::Plan plan = tools::ForSeed(explored, seed).value().scenario.plan;
    EXPECT_GE(plan.storm, std::chrono::seconds(27)) << seed;
    as_typed += tools::Run(explored, {.seed = seed})->digest == tools::Run(typed, {.seed = seed})->digest ? 1 : 0;
  }
  EXPECT_EQ(as_typed, 2);
}

TEST_F(Night, ALimitOnLossesIsJudgedWhereTheDrawsLeaveItInReach) {
  Exits(0, "fuzz lossless.txtpb --explore --runs 100");
  const auto judged = [this](const std::string& set) {
    const tools::Experiment explored = Prepared("lossless.txtpb", {"swarm.explore=true", set});
    int runs = 0;
    for (std::uint64_t seed = 1; seed <= 20; ++seed)
      runs += tools::ForSeed(explored, seed).value().scenario.plan.without.empty() ? 1 : 0;
    return runs;
  };
  EXPECT_GT(judged("traces.generated.every=1s"), 10);
  EXPECT_EQ(judged("traces.exporter.give_up=5s"), 2);
}

TEST_F(Night, ACrashAtATriggerMayRightlyLoseAnApplicationsSpans) {
  Write("a.txtpb", R"(traces { generated { services: 3 every: "300ms" } exporter { give_up: "never" } }
                      run { duration: "10s" } expect { max_dropped: "0%" })");
  EXPECT_THAT(Exits(0, "fuzz a.txtpb --explore --runs 100"), HasSubstr("expect.max_dropped: not checked"));
}

TEST_F(Night, LimitsOnServiceAreJudgedAsTyped) {
  Write("a.txtpb", R"(cluster { protocol: "raft" nodes: 3 } workload { clients: 2 timeout: "100ms" }
                      faults { kind: "crash" at: "1s" lasts: "1s" targets: "leader" }
                      run { duration: "4s" serve_within: "2s" } expect { availability: "50%" })");
  Exits(0, "fuzz a.txtpb --explore --runs 100");
  Exits(1, "fuzz a.txtpb --explore --runs 10 --no-shrink --set expect.availability=100%");
}

TEST_F(Night, DrawnParametersSuitTheTypedTimersAndLoad) {
  Exits(0, "run cross_region_gossip --explore --seed 20270102203356");
  Exits(0, "run minority_partition --explore --seed 20270102203272");
  Exits(0, "run operator --explore --seed 20270102204664");
}

TEST_F(Night, AScenarioWithoutARunIsNamed) {
  EXPECT_THAT(Exits(0, "fuzz collectors.txtpb outage.txtpb --runs 1"), HasSubstr("no run, first outage.txtpb"));
}

TEST_F(Night, AScenarioThatExpectsAViolationMayLieBesideTheOthers) {
  Exits(0, "fuzz collectors.txtpb frozen_lease volatile_votes --explore --runs 30");
  Exits(1, "fuzz collectors.txtpb leader_crash --explore --runs 6 --set expect.violates=vote-once");
}

TEST_F(Night, AFaultWithoutEffectShowsNothingOnAnyBackend) {
  for (const std::string backend : {"", " --set cluster.protocol=raft --set cluster.nodes=1"}) {
    EXPECT_THAT(Exits(2, "run idle.txtpb" + backend), HasSubstr("faults[0] (partition)"));
    EXPECT_THAT(Exits(2, "fuzz idle.txtpb --runs 4" + backend), HasSubstr("faults[0] (partition)"));
  }
}

TEST_F(Night, ACampaignNeedsAnEffectOfEachTypedFault) {
  Write("two.txtpb", Read("idle.txtpb") + "faults { kind: 'crash' at: '3s' targets: 'backend' }");
  Exits(0, "run two.txtpb");
  EXPECT_THAT(Exits(2, "run two.txtpb --seeds 1..4"), HasSubstr("faults[0] (partition)"));
}

TEST_F(Night, AnInvariantThatNoRunChecksFailsEveryCommand) {
  Exits(2, "run named.txtpb --seeds 1..8");
  Exits(2, "fuzz named.txtpb --runs 8 --shard 0/2 --corpus a");
  Exits(2, "fuzz named.txtpb --runs 8 --shard 1/2 --corpus b");
  EXPECT_THAT(Exits(2, "merge merged a b --all-shards"), HasSubstr("stored-once"));
}

TEST_F(Night, ANodeThatRestartsAndStopsAtOnceKeepsItsDisk) { Exits(0, "run restart.txtpb"); }

TEST_F(Night, SlowProgressIsNoStall) {
  Exits(0, "run collectors.txtpb --explore --seed 20270301005810");
  Exits(0, "run collectors.txtpb --explore --seed 20270108000063");
  Exits(0, "run late.txtpb --seeds 1..10 --max-undecided 0%");
}

TEST_F(Night, LostPacketsAreNoStall) {
  EXPECT_THAT(Exits(0, "run lossy.txtpb --seed 801 --format json"), HasSubstr(R"("lossless_phase":true)"));
  EXPECT_THAT(Exits(0, "run lossy.txtpb --seeds 795..805"), HasSubstr("1 stalled under loss"));
  Exits(1, "run lossy.txtpb --set cluster.network.loss=100% --set traces.exporter.give_up=never");
  Exits(0, "run lossy_tier.txtpb --seeds 60..70 --max-undecided 0%");
}

TEST_F(Night, ARunThatLosesAllSpansIsFineUnlessEveryRunDoes) {
  Exits(0, "fuzz unlucky.txtpb --max-undecided 0%");
  Exits(2, "fuzz unlucky.txtpb --runs 20 --set 'faults[0].lasts=2m'");
}

TEST_F(Night, TheAdvisedSettleTimeIsAccepted) {
  const std::string said = Exits(2, "run patient.txtpb");
  EXPECT_NE(
      Faultline("run patient.txtpb --set run.max_events=20000 --set run.settle=" + After(said, "run.settle=")).code, 3);
}

// With this settle time, about one run in ten is still catching up at its end.
TEST_F(Night, ACampaignToleratesAStatedShareOfUndecidedRuns) {
  const std::string campaign = " lossy.txtpb --seeds 1..100 --set run.settle=100s --max-undecided ";
  for (const std::string command : {"run", "fuzz"}) {
    Exits(2, command + campaign + "0%");
    Exits(0, command + campaign + "25%");
  }
  const std::string said = Exits(0, "fuzz" + campaign + "25%");
  EXPECT_THAT(said, HasSubstr("faultline run lossy.txtpb"));
  Exits(2, "run lossy.txtpb --set run.settle=100s --seed " + After(said, "--seed "));
  const std::filesystem::directory_iterator saved(Path("found/undecided"));
  ASSERT_NE(saved, std::filesystem::directory_iterator());
  Exits(2, "replay --expect holds " + saved->path().string());
}

TEST_F(Night, ARunThatUsesUpItsEventsIsNeverTolerated) {
  const std::string campaign = "fuzz collectors.txtpb --runs 20 --max-undecided 100% --set run.max_events=";
  Exits(0, campaign + "1000000");
  EXPECT_THAT(Exits(2, campaign + "5450"), HasSubstr("events"));
}

TEST_F(Night, ARunThatEndsEarlyBlamesNoSettingForTheMissingOccasion) {
  EXPECT_THAT(
      Exits(1, "run lossless.txtpb --verbose --set traces.exporter.max_queue=1 --set traces.exporter.max_batch=1"),
      AllOf(testing::ContainsRegex("the run ended at the violation: [^\n]*majority-serves"),
            Not(HasSubstr("workload.sticky"))));
}

TEST_F(Night, AFinishedCampaignRunsAgain) {
  Exits(0, "fuzz collectors.txtpb --runs 3");
  EXPECT_THAT(Exits(0, "fuzz collectors.txtpb --runs 2"), AllOf(HasSubstr("2 runs"), Not(HasSubstr("resuming"))));
}

TEST_F(Night, TheFindingThatIsPrintedIsTheOneThatIsWritten) {
  Write("quick.txtpb", absl::StrReplaceAll(Read("batch.txtpb"), {{"\"5s\"", "\"20ms\""}}));
  Exits(1, "fuzz batch.txtpb --shrink-events 100000");
  const std::string said = Exits(1, "fuzz quick.txtpb --shrink-events 100000");
  const std::string folder = std::filesystem::read_symlink(Path("found/latest"));
  EXPECT_THAT(said, HasSubstr(folder + "/smallest.seed"));
  for (const std::string file : {"first.seed", "smallest.seed", "view.html"})
    EXPECT_THAT(Read("found/latest/" + file), HasSubstr("quick")) << file;
}

}  // namespace
}  // namespace night_test
