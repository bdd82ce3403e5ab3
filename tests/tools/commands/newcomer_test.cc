// A newcomer's first hour: each wrong guess leads to the right input, and a seed file leads to its fix.
#include <algorithm>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"

namespace newcomer_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class Newcomer : public testing::Test, public harness::Workspace {
 protected:
  Newcomer() {
    Write("s.txtpb",
          "cluster { protocol: 'gossip' nodes: 3 } traces { generated { services: 3 every: '100ms' } } "
          "faults { kind: 'crash' when: 'SpanAcknowledged' lasts: '1s' targets: 'all' }");
  }
  // The error for a scenario with this text.
  [[nodiscard]] std::string ErrorOf(const std::string& text) const {
    Write("wrong.txtpb", text);
    return Exits(3, "run wrong.txtpb --protocol raft");
  }
  void SaveLoss() const { Exits(1, "run s.txtpb --set cluster.disk.write_back=30s --save lost.seed"); }
};

// --- wrong guesses ---

TEST_F(Newcomer, AWrongFieldNamesTheNearestMeaningAndTheFieldsOfItsBlock) {
  EXPECT_THAT(ErrorOf("cluster { clock { skew: '500ms' } }"),
              AllOf(HasSubstr("cluster.clock has no field \"skew\"; did you mean \"offset\""),
                    ContainsRegex("offset: .* clock skew.*drift: .*uncertainty: .*timer_slack: ")));
  EXPECT_THAT(ErrorOf("cluster { nodse: 3 }"), HasSubstr("did you mean \"nodes\"?"));
}

TEST_F(Newcomer, ASuggestionIsWholeEnoughToBeAccepted) {
  EXPECT_THAT(ErrorOf("cluster { protocol: 'raft' heartbeat_period: '1s' }"), HasSubstr("config { key: \"heartbeat"));
  EXPECT_THAT(ErrorOf("cluster { protocol: 'raft' flavour: 'x' }"), Not(HasSubstr("key: \"flavour")));
  EXPECT_THAT(ErrorOf("traces { sampling_rate: '10%' }"),
              HasSubstr("as in: traces { tiers { name: \"gateway\" probabilistic_sampler {"));
  EXPECT_THAT(ErrorOf("cluster { regions: 3 }"), ContainsRegex("one block for each.*name: .*nodes: "));
  EXPECT_THAT(ErrorOf("faults { kind: 'crash' at: '1s' probability: '10%' }"), Not(HasSubstr("traces.")));
  EXPECT_THAT(ErrorOf("faults { kind: 'disk_corruption' at: '1s' }"), ContainsRegex("did you mean [^?]*bit_rot"));
}

TEST_F(Newcomer, AGuessOfSeveralWordsMayNameAParameterOrATarget) {
  EXPECT_THAT(ErrorOf("faults { kind: 'asymmetric_partition' at: '1s' }"), HasSubstr("params { key: \"direction\""));
  EXPECT_THAT(ErrorOf("faults { kind: 'leader_failover' at: '1s' }"),
              AllOf(HasSubstr("did you mean \"crash"), HasSubstr("targets: \"leader\"")));
  EXPECT_THAT(ErrorOf("time_limit: '1s'"), ContainsRegex("did you mean [^?]*run.duration"));
  EXPECT_THAT(ErrorOf("faults { kind: 'crash' every: '2s' recover_after: '1s' }"),
              AllOf(ContainsRegex("did you mean [^?]*lasts"), Not(HasSubstr("want one of"))));
}

TEST_F(Newcomer, AFieldInTheWrongPlaceNamesItsPath) {
  EXPECT_THAT(ErrorOf("network { loss: '1%' }"), HasSubstr("did you mean cluster.network"));
  EXPECT_THAT(ErrorOf("seed: '1'"), HasSubstr("did you mean run.seed"));
  EXPECT_THAT(ErrorOf("duration: '1s'"), HasSubstr("did you mean run.duration"));
  EXPECT_THAT(Exits(3, "run s.txtpb --set nodes=50"), HasSubstr("did you mean cluster.nodes"));
  EXPECT_THAT(Exits(3, "run s.txtpb --nodes 50"), HasSubstr("--set cluster.nodes="));
}

TEST_F(Newcomer, AWrongWordInAFaultNamesTheRightOne) {
  EXPECT_THAT(ErrorOf("faults { type: 'crash' }"), HasSubstr("did you mean \"kind\""));
  EXPECT_THAT(ErrorOf("faults { kind: 'crash' interval: '1s' }"), HasSubstr("did you mean \"every\""));
  EXPECT_THAT(ErrorOf("faults { kind: 'crash' duration: '1s' }"), HasSubstr("did you mean \"lasts\""));
  EXPECT_THAT(ErrorOf("faults { kind: 'clock_step' by: '1s' }"), HasSubstr("did you mean params { key: \"by\""));
  EXPECT_THAT(ErrorOf("faults { kind: 'message_loss' at: '1s' lasts: '1s' }"),
              HasSubstr("did you mean \"packet_loss\""));
  EXPECT_THAT(ErrorOf("faults { kind: 'kill' at: '1s' lasts: '1s' }"), HasSubstr("did you mean \"crash\""));
}

TEST_F(Newcomer, AFaultIsOfferedOnlyItsOwnParameters) {
  EXPECT_THAT(ErrorOf("faults { kind: 'partition' stop_after: '8s' }"),
              AllOf(HasSubstr("key: \"direction\""), Not(HasSubstr("key: \"after\""))));
}

TEST_F(Newcomer, ASuggestionFromAnotherBlockFitsTheWholeGuess) {
  EXPECT_THAT(ErrorOf("max_steps: 9"), HasSubstr("did you mean run.max_events"));
  EXPECT_THAT(ErrorOf("cluster { clock { ntp_interval: '1s' } }"), HasSubstr("clock_discipline"));
  EXPECT_THAT(ErrorOf("cluster { disk { size: 9 } }"), Not(HasSubstr("span_size")));
  EXPECT_THAT(Exits(3, "fuzz s.txtpb --fail-fast"), Not(HasSubstr("failed_traces")));
}

TEST_F(Newcomer, AnUncertainSuggestionSaysWhatEachChoiceMeans) {
  EXPECT_THAT(ErrorOf("workload { ops_per_second: 9 }"), ContainsRegex("\n +think: [^\n]*sets the rate"));
  EXPECT_THAT(Exits(3, "run s.txtpb --set workload.qps=9"), ContainsRegex("\n +think: [^\n]*sets the rate"));
  EXPECT_THAT(ErrorOf("faults { kind: 'latency_spike' at: '1s' }"), ContainsRegex("\n +packet_delay +packets"));
  EXPECT_THAT(Exits(3, "fuzz s.txtpb --fail-fast"), ContainsRegex("--max-violations N +stop after"));
  EXPECT_THAT(Exits(3, "fuzz s.txtpb --rns 3"), Not(HasSubstr("--max-violations")));
}

TEST_F(Newcomer, NonsenseGetsNoSuggestion) {
  EXPECT_THAT(ErrorOf("cluster { clock { banana: '1s' } }"),
              AllOf(Not(HasSubstr("did you mean")), HasSubstr("offset")));
}

TEST_F(Newcomer, ABareNumberGetsItsUnit) {
  EXPECT_THAT(ErrorOf("cluster { network { loss: 0.01 } }"), HasSubstr("loss: \"1%\""));
  EXPECT_THAT(ErrorOf("run { duration: 30 }"), HasSubstr("duration: \"30s\""));
}

TEST_F(Newcomer, AWrongCommandPointsToTheRightOne) {
  EXPECT_THAT(Exits(3, "replay s.txtpb --seed 42"), HasSubstr("faultline run --seed"));
  EXPECT_THAT(Exits(3, "run raft"), HasSubstr("--protocol raft"));
  EXPECT_THAT(Exits(3, "fuzz /bin/true"), HasSubstr("fuzz -- /bin/true"));
  EXPECT_THAT(Exits(3, "reproduce a.seed"), HasSubstr("did you mean \"replay\""));
}

TEST_F(Newcomer, ListShowsItsListsTheFieldsAndTheAllowedValues) {
  EXPECT_THAT(Exits(0, "list"), AllOf(HasSubstr("protocols"), HasSubstr("fields")));
  EXPECT_THAT(Exits(0, "list fields cluster.clock"), AllOf(HasSubstr("offset: \"0s\""), Not(HasSubstr("protocol"))));
  EXPECT_THAT(Exits(0, "list fields run"), AllOf(HasSubstr("duration"), Not(HasSubstr("cluster {"))));
  EXPECT_THAT(Exits(3, "list fields cluster.clocks"), HasSubstr("did you mean \"clock\""));
  EXPECT_THAT(Exits(0, "list partition"),
              AllOf(ContainsRegex("parameter +default +meaning"), HasSubstr("allowed: both, ")));
}

TEST_F(Newcomer, EveryFieldHasADescription) {
  const std::string json = Exits(0, "list fields --format json");
  EXPECT_GT(harness::TextsOf(json, "name").size(), 300U);
  EXPECT_THAT(json, Not(HasSubstr("\"summary\":\"\",\"default\":\"\"")));
}

// --- reports ---

TEST_F(Newcomer, AReportInAPipeIsBrief) {
  const std::string report = Exits(0, "run s.txtpb");
  EXPECT_THAT(report, AllOf(HasSubstr("gossip, 3 collectors"), HasSubstr("of them of causality"), HasSubstr("digest"),
                            ContainsRegex("[0-9],[0-9]{3} events"), Not(HasSubstr("announced"))));
  EXPECT_LT(std::ranges::count(report, '\n'), 13);
}

TEST_F(Newcomer, InvariantsThatAViolationCutOffAreNamedOnce) {
  EXPECT_THAT(
      Exits(1, "run s.txtpb --set cluster.disk.write_back=30s --verbose"),
      AllOf(HasSubstr("not checked, since the run ended at the violation: "), Not(HasSubstr("workload.sticky"))));
}

TEST_F(Newcomer, AClosedPipeLosesNoSeedFile) {
  harness::Shell("cd " + path().string() + " && " FAULTLINE_PROGRAM " run s.txtpb --save s.seed 2>&1 | true");
  Exits(0, "replay s.seed");
}

// --- from a seed file to the fix ---

TEST_F(Newcomer, ASettingFixesASeedFileWithoutAnEditor) {
  SaveLoss();
  const std::string saved = Read("lost.seed");
  EXPECT_THAT(Exits(0, "replay lost.seed --set cluster.disk.write_back= --expect holds"),
              ContainsRegex("FIXED +lost.seed  this run and [0-9]+ others hold, and the search no longer finds it\n"));
  EXPECT_THAT(Exits(1, "replay lost.seed --set cluster.disk.write_back=20s --expect holds"), Not(HasSubstr("FIXED")));
  EXPECT_THAT(Exits(3, "replay lost.seed --set faults="), HasSubstr("as they happened"));
  EXPECT_THAT(Exits(3, "replay lost.seed --set cluster.nodes=0x"), HasSubstr("--set cluster.nodes=0x"));
  EXPECT_EQ(Read("lost.seed"), saved);
}

TEST_F(Newcomer, TheDebugLineSaysHowToGetSourceLines) {
  SaveLoss();
  EXPECT_THAT(Exits(0, "replay lost.seed"), AllOf(HasSubstr("--break-at"), HasSubstr("-DCMAKE_BUILD_TYPE=Debug")));
}

TEST_F(Newcomer, ExplainTakesAFolderAndARunThatHolds) {
  Exits(1, "fuzz s.txtpb --set cluster.disk.write_back=30s --runs 1 --shrink-events 20000");
  EXPECT_THAT(Exits(0, "explain found/latest --no-odds"), HasSubstr("trace-completeness"));
  Exits(0, "view found/latest --as svg -o a.svg");
  Exits(0, "run s.txtpb --save holds.seed");
  EXPECT_THAT(Exits(0, "explain holds.seed"), AllOf(HasSubstr("the span was stored"), HasSubstr("touched by")));
}

}  // namespace
}  // namespace newcomer_test
