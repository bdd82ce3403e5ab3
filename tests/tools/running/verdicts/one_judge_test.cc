// A broken pipeline must not pass as bad luck, and a withheld fault must not fail a campaign.
#include <cstdint>
#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/results/service_levels.h"
#include "tests/harness/workspace.h"
#include "tools/running/casting.h"
#include "tools/running/verdicts/campaign_verdict.h"
#include "tools/running/verdicts/verdict.h"

namespace one_judge_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class OneJudge : public testing::Test, public harness::Workspace {};

TEST_F(OneJudge, ExploringDoesNotExcuseAPipelineThatStoresNothingAsTyped) {
  const std::string nothing = Field("nothing.txtpb");
  Exits(2, "run " + nothing + " --explore --seed 11");
  EXPECT_THAT(Exits(2, "fuzz " + nothing + " --explore --runs 30 --max-undecided 50%"),
              HasSubstr("more time cannot decide 3 runs"));
}

TEST_F(OneJudge, OneTypedSeedMustStoreASpanAlsoIfTheScenarioIsPooled) {
  const std::string pooled = Field("nothing.txtpb") + " --explore --set expect.pooled=true";
  Exits(0, "run " + pooled + " --seed 11");
  EXPECT_THAT(Exits(2, "fuzz " + pooled + " --runs 10"), HasSubstr("the scenario as typed stored no span"));
  EXPECT_THAT(Exits(2, "merge merged found"), HasSubstr("the scenario as typed stored no span"));
}

TEST_F(OneJudge, APooledRunWhoseSettingsLoseEverySpanIsUntested) {
  const std::string campaign = "fuzz " + Field("nothing.txtpb") + " --set expect.pooled=true --set faults= --runs 3";
  const std::string out = Exits(2, campaign);
  EXPECT_THAT(out, AllOf(HasSubstr("untested    3 runs"), Not(HasSubstr("undecided"))));
}

TEST_F(OneJudge, ADrawnRunMayShowTheEffectOfATypedFault) {
  Exits(0, "fuzz " + Field("rare.txtpb") + " --explore --runs 100");
}

TEST_F(OneJudge, AnotherProtocolKeepsTheScenariosOwnSwarmInItsTypedSeeds) {
  const std::string typed = Exits(0, "run swarm --protocol zab --seed 11 --format json");
  const std::string digest = typed.substr(typed.find("\"digest\""), 40);
  EXPECT_THAT(Exits(0, "run swarm --protocol zab --explore --seed 11 --format json"), HasSubstr(digest));
}

TEST(CampaignVerdict, DrawnRunsDoNotThinOutUndecidedRunsAsTyped) {
  constexpr sim::Ratio kTwoPercent{20'000'000};
  tools::TargetTotals total{.runs = 1000, .undecided = 10, .typed = 100, .typed_undecided = 2};
  EXPECT_EQ(tools::JudgeCampaign({{"", total}}, kTwoPercent).exit_code, 0);
  total.typed_undecided = 3;
  EXPECT_EQ(tools::JudgeCampaign({{"", total}}, kTwoPercent).exit_code, 2);
}

TEST_F(OneJudge, AStallForGoodIsNeverTolerated) {
  const auto names_it = AllOf(HasSubstr("more time cannot decide 2 runs"), HasSubstr("larger than its queue_size"));
  EXPECT_THAT(Exits(2, "fuzz " + Field("wedged.txtpb") + " --runs 300 --max-undecided 50%"), names_it);
  EXPECT_THAT(Exits(2, "merge merged found"), names_it);
  EXPECT_THAT(Exits(2, "run " + Field("wedged.txtpb") + " --seeds 1..300"), HasSubstr("more time cannot decide"));
}

TEST_F(OneJudge, WorkThatOnlyNeedsMoreTimeIsTolerated) {
  const std::string late = Field("wedged.txtpb") + " --seeds 1..300 --set traces.tiers= --set run.settle=1s " +
                           "--set run.duration=20s --set 'faults[0].targets[0]=backend'";
  Exits(0, "run " + late + " --max-undecided 50%");
  Exits(2, "run " + late + " --max-undecided 0");
}

TEST_F(OneJudge, AnExcusedStallIsToleratedOnlyIfItsClientsNeedMoreTime) {
  const auto run = [this](const std::string& text) {
    Write("stall.txtpb", text + R"( run { duration: "2s" })");
    return tools::Run(tools::PrepareOn("", Path("stall.txtpb"), {}, "").value(), {.seed = 1}).value();
  };
  const sim::Report impatient =
      run(R"(cluster { protocol: "raft" network { latency: "20ms" } } workload { clients: 1 timeout: "10ms" })");
  EXPECT_TRUE(tools::IsUndecided(impatient));
  EXPECT_FALSE(tools::IsHopeless(impatient));
  EXPECT_TRUE(tools::IsHopeless(run(
      R"(cluster { protocol: "raft" config { key: "sessions" value: "1" } } workload { clients: 30 think: "1ms" })")));
}

TEST_F(OneJudge, AStoreThatAnswersOnlyReadsPassesNoCampaign) {
  Write("store.txtpb", R"(cluster { protocol: "raft" } workload { clients: 2 } run { duration: "2s" })");
  const tools::Experiment experiment = tools::PrepareOn("", Path("store.txtpb"), {}, "").value();
  const auto code_of = [&](bool answers_writes) {
    tools::TargetTotals totals;
    for (const std::uint64_t seed : {1, 2}) {
      sim::Report report = tools::Run(experiment, {.seed = seed}).value();
      for (sim::ServiceLevel& level : report.levels->services) {
        if (level.kind == sim::RequestKind::kWrite && !answers_writes) level.failed += std::exchange(level.answered, 0);
      }
      tools::Judge(experiment.scenario.plan, report);
      totals.Add(seed, report);
    }
    return tools::JudgeCampaign({{"", totals}}, {}).exit_code;
  };
  EXPECT_EQ(code_of(true), 0);
  EXPECT_EQ(code_of(false), 2);
}

TEST_F(OneJudge, AWithheldFaultIsNoDemand) {
  for (const std::string protocol : {"gossip", "causal_broadcast"}) {
    EXPECT_THAT(Exits(0, "run flagship --set cluster.protocol=" + protocol + " --seeds 1..8"),
                AllOf(HasSubstr("withheld faults[35] (wipe)"), Not(HasSubstr("in no run"))));
  }
  EXPECT_THAT(Exits(0, "fuzz flagship --protocol gossip --runs 8"), HasSubstr("withheld faults[35] (wipe)"));
}

TEST_F(OneJudge, AFaultThatKeepQuorumWithholdsIsNoDemand) {
  EXPECT_THAT(Exits(0, "run rolling_restart --protocol gossip --seeds 1..2"),
              HasSubstr("run.keep_quorum: withheld faults[0] (shutdown)"));
}

TEST_F(OneJudge, AScenarioWithOnlyWithheldFaultsTestsNothing) {
  Write("wipe.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 } workload { clients: 1 } run { duration: "2s" }
    faults { kind: "wipe" at: "1s" lasts: "100ms" targets: "all" })");
  Exits(0, "run wipe.txtpb --seeds 1..4");
  EXPECT_THAT(Exits(2, "run wipe.txtpb --protocol gossip --seeds 1..4"), HasSubstr("withholds every fault"));
}

TEST_F(OneJudge, ABugThatAnotherInvariantNowReportsIsNotFixed) {
  Exits(1, "run " + Field("renamed.txtpb") + " --seeds 1..30 --save a.seed");
  EXPECT_THAT(Exits(2, "replay a.seed --set edge.durable=false --set edge.batch.timeout=20ms --expect holds"),
              AllOf(HasSubstr("UNDECIDED"), HasSubstr("first end-to-end-delivery")));
}

TEST_F(OneJudge, ABugWhoseInvariantIsNoLongerJudgedIsNotFixed) {
  Exits(1, "run " + Field("renamed.txtpb") + " --set expect= --seeds 1..30 --save a.seed");
  EXPECT_THAT(Exits(2, "replay a.seed --set expect.without=acknowledged-is-delivered --expect holds"),
              HasSubstr("expect.without turns off acknowledged-is-delivered"));
  EXPECT_THAT(Exits(2, "replay a.seed --set edge.durable=false --expect holds"),
              HasSubstr("acknowledged-is-delivered no longer applies"));
}

}  // namespace
}  // namespace one_judge_test
