// Verdicts that an operator would act on, from whole runs of realistic scenarios.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/program.h"
#include "tests/harness/temporary_folder.h"

namespace verdicts_test {
namespace {

using testing::HasSubstr;

harness::Result Play(const std::string& scenario, const std::string& more = "") {
  return harness::Faultline("run " FAULTLINE_SOURCE_DIR "/tests/testdata/verdicts/" + scenario + ".txtpb " + more);
}

// The leader keeps sending heartbeats, so the others start no election. It receives nothing, so it commits nothing.
TEST(Verdicts, ALeaderThatReceivesNothingBlocksTheMajorityWithoutCheckQuorum) {
  const harness::Result deaf = Play("deaf_leader");
  EXPECT_EQ(deaf.code, 1) << deaf.out;
  EXPECT_THAT(deaf.out, HasSubstr("VIOLATED  majority-serves"));
  const harness::Result careful = Play("deaf_leader", "--set cluster.config.check_quorum=on");
  EXPECT_EQ(careful.code, 0) << careful.out;
}

// Elections time out before the votes arrive.
TEST(Verdicts, ThreeRegionsOfWhichOneIsCutOffNeedTimeoutsAboveARoundTrip) {
  const harness::Result hasty = Play("three_regions", "--seed 1");
  EXPECT_EQ(hasty.code, 1) << hasty.out;
  EXPECT_THAT(hasty.out, HasSubstr("VIOLATED  majority-serves"));
  EXPECT_THAT(hasty.out, HasSubstr("longest outage"));
  EXPECT_THAT(hasty.out, HasSubstr("if the run continues to its end, no client is served for 22."));
  const std::string remedy = "--set cluster.config.election_timeout=1.2s..2.4s";
  EXPECT_THAT(hasty.out, HasSubstr("election_timeout is too short"));
  EXPECT_THAT(hasty.out, HasSubstr("try " + remedy));
  const harness::Result patient = Play("three_regions", "--seed 1 " + remedy);
  EXPECT_EQ(patient.code, 0) << patient.out;
}

TEST(Verdicts, MajorityClientsMustBeServedWhileARegionAndItsClientsAreCutOff) {
  const std::string own = "--seeds 1..10 --set 'faults[0].params.own_clients=true' ";
  const harness::Result hasty = Play("three_regions", own);
  EXPECT_EQ(hasty.code, 1) << hasty.out;
  EXPECT_THAT(hasty.out, HasSubstr("VIOLATED  majority-serves"));
  const harness::Result patient = Play("three_regions", own + "--set cluster.config.election_timeout=1s..2s");
  EXPECT_EQ(patient.code, 0) << patient.out;
}

TEST(Verdicts, AKnownGapFailsNeitherRunNorReplay) {
  const harness::TemporaryFolder folder;
  const std::string seed = folder.Path("gap.seed");
  const std::string gap =
      " --set 'expect.known_gaps[0].monitor=majority-serves' --set 'expect.known_gaps[0].reason=deaf'";
  EXPECT_EQ(Play("deaf_leader", "--save " + seed + gap).code, 0);
  EXPECT_EQ(harness::Faultline("replay --expect holds " + seed).code, 0);
  EXPECT_EQ(Play("deaf_leader", "--save " + seed).code, 1);
  EXPECT_EQ(harness::Faultline("replay --expect holds " + seed).code, 1);
}

TEST(Verdicts, ASwarmHasTheNodesThatItsFaultsName) {
  const harness::Result result = harness::Faultline(
      "run swarm --seeds 1..10 --set 'faults[0].kind=crash' --set 'faults[0].at=2s' --set 'faults[0].targets[0]=n4'");
  EXPECT_EQ(result.code, 0) << result.out;
}

TEST(Verdicts, TracesOnTheCommandLineReplaceASourceThatIsMissing) {
  for (const std::string source : {"gone.json", ""}) {
    const std::string run = "run leader_crash --set traces.generated= --set traces.source=" + source;
    EXPECT_EQ(harness::Faultline(run).code, 3);
    EXPECT_EQ(harness::Faultline(run + " --traces " FAULTLINE_SOURCE_DIR "/scenarios/data/sdk-shop-json").code, 0);
  }
}

// The bound derived from the timeouts is generous. An operator may want a tighter one.
TEST(Verdicts, AScenarioMaySetATighterServiceBound) {
  const harness::Result strict = Play("three_regions",
                                      "--seed 1 --set cluster.config.election_timeout=1.2s..2.4s "
                                      "--set run.serve_within=100ms");
  EXPECT_EQ(strict.code, 1) << strict.out;
  EXPECT_THAT(strict.out, HasSubstr("the bound is 100ms"));
}

// Applications wait for the replies to their exports, just as clients wait for theirs.
TEST(Verdicts, TheServiceBoundAlsoAppliesToExporters) {
  const std::string patient = "--set run.serve_within=20s ";
  const harness::Result deaf = Play("deaf_collector", patient);
  EXPECT_EQ(deaf.code, 1) << deaf.out;
  EXPECT_THAT(deaf.out, HasSubstr("VIOLATED  majority-serves"));
  const harness::Result careful = Play("deaf_collector", patient + "--set cluster.config.check_quorum=on");
  EXPECT_EQ(careful.code, 0) << careful.out;
}

TEST(Verdicts, AScenarioSetsTheBoundOfPendingEvents) {
  const harness::Result tight = Play("soak", "--set run.max_pending=2");
  EXPECT_EQ(tight.code, 1) << tight.out;
  EXPECT_THAT(tight.out, HasSubstr("events are pending; the bound is 2\n"));
}

TEST(Verdicts, ADayOfScheduledFaultsCausesNoViolation) {
  const harness::Result soak = Play("soak");
  EXPECT_EQ(soak.code, 0) << soak.out;
}

}  // namespace
}  // namespace verdicts_test
