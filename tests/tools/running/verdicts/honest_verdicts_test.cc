// A verdict needs evidence: no success while work is pending, and no violation before its time.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/workspace.h"
#include "tools/properties/drawn_run.h"

namespace honest_verdicts_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class HonestVerdicts : public testing::Test, public harness::Workspace {
 protected:
  // The run is inconclusive, and holds with the settle time of the command that it suggests.
  void ExpectTheAdviceToHelp(const std::string& run) const {
    const std::string said = Exits(2, run);
    const std::size_t at = said.rfind(" --set run.settle=");
    ASSERT_NE(at, std::string::npos) << said;
    Exits(0, run + said.substr(at, said.find('\n', at) - at));
  }
};

TEST_F(HonestVerdicts, AnExcuseHidesNoOtherViolation) {
  EXPECT_THAT(
      Exits(1, "run swarm --set cluster.protocol=saga --set cluster.config.busy=1 --set workload.timeout=1ms --seed 2"),
      HasSubstr("VIOLATED  sagas-end"));
  const std::string unsafe =
      "paused_holder:no_fence --set expect= --set workload.timeout=50ms --set run.serve_within=100ms "
      "--set 'faults[0].when=LockEntered @2s +20ms'";
  EXPECT_THAT(Exits(1, "run --keep-going " + unsafe), HasSubstr("VIOLATED  mutual-exclusion"));
  EXPECT_THAT(Exits(1, "fuzz --runs 1 --shrink-events 1 " + unsafe), HasSubstr("1 violated"));
}

TEST_F(HonestVerdicts, AKnownGapHidesNoViolationAtTheSameEvent) {
  const std::string run =
      "run slow_heartbeat --set expect= --set run.duration=1ms --set run.settle=5s "
      "--set 'expect.known_gaps[0].monitor=one-leader-followed' --set 'expect.known_gaps[0].reason=known'";
  EXPECT_THAT(Exits(1, run), HasSubstr("VIOLATED  progress"));
}

TEST_F(HonestVerdicts, HastyClientsMakeARunInconclusive) {
  const std::string hasty = " paused_holder --set workload.timeout=50ms";
  EXPECT_THAT(Exits(2, "run --set run.duration=3s" + hasty), HasSubstr("(workload.timeout)"));
  EXPECT_THAT(Exits(2, "fuzz --runs 2 --set run.duration=3s" + hasty), HasSubstr("(workload.timeout)"));
  EXPECT_THAT(Exits(2, "run --set run.serve_within=100ms" + hasty), HasSubstr("available   0.0 %"));
  Exits(2, "run --set run.serve_within=100ms --set run.duration=60s --keep-going --verbose" + hasty);
}

TEST_F(HonestVerdicts, SpansInFlightAreNotDelivered) {
  const std::string held = " agent_gateway_lossy --set gateway.batch.timeout=1h";
  EXPECT_THAT(Exits(2, "run --set 'expect.holds[0]=end-to-end-delivery'" + held),
              ContainsRegex("end-to-end-delivery +inconclusive"));
  EXPECT_THAT(Exits(2, "run --set 'expect.holds[0]=election-safety'" + held), HasSubstr("no span was stored"));
  EXPECT_THAT(Exits(2, "sweep --seeds 1..1 --vary gateway.nodes=2" + held), HasSubstr("1 of 1 run inconclusive"));
}

TEST_F(HonestVerdicts, PooledExcusesAMissingOccasionButNotPendingWork) {
  const std::string held =
      " tier_swarm --set 'traces.tiers[0].name=g' --set 'traces.tiers[0].batch.timeout=1h' --set run.settle=30s";
  Exits(2, "run" + held);
  Exits(2, "fuzz --runs 1" + held);
  Exits(0, "run tier_swarm --seeds 1..20");
  for (const std::string seed : {"27", "36", "67"})
    EXPECT_THAT(Exits(0, "run tier_swarm --verbose --seed " + seed), HasSubstr("block_on_overflow: true")) << seed;
  Exits(0, "run swarm --seeds 1..60");
  const std::string none = " --set 'traces.tiers[0].name=g' --set g.tail_sampling.policies.probabilistic=0%";
  EXPECT_THAT(Exits(0, "run tier_swarm --seed 5" + none), HasSubstr("backend: 0 stored"));  // sampled out or lost
}

TEST_F(HonestVerdicts, PooledNeedsANamedInvariantInSomeRun) {
  const std::string absent = " minority_partition --set expect.pooled=true --set 'expect.holds[0]=end-to-end-delivery'";
  EXPECT_THAT(Exits(0, "run" + absent), HasSubstr("but end-to-end-delivery was not checked"));
  EXPECT_THAT(Exits(2, "run --seeds 1..3" + absent), HasSubstr("no run checked end-to-end-delivery"));
  EXPECT_THAT(Exits(2, "fuzz --runs 3" + absent), HasSubstr("no run checked end-to-end-delivery"));
}

TEST_F(HonestVerdicts, ChangedTracesStartANewCampaign) {
  Write("a.txtpb", R"(cluster { protocol: "raft" nodes: 3 }
                      traces { source: "t.jsonl" tiers { name: "g" max_span_size: 200 } }
                      run { duration: "5s" settle: "20s" } expect { max_dropped: "0%" })");
  for (const std::size_t letters : {1, 300}) {
    Write("t.jsonl", R"({"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"00000000000000000000000000000001",)"
                     R"("spanId":"0000000000000001","name":")" +
                         std::string(letters, 'x') + "\"}]}]}]}\n");
    EXPECT_THAT(Exits(letters == 1 ? 0 : 1, "fuzz a.txtpb --runs 5"), Not(HasSubstr("resuming")));
  }
}

TEST_F(HonestVerdicts, ServiceWithoutABoundIsNotChecked) {
  EXPECT_THAT(Exits(0, "run slow_heartbeat --set workload.sticky=true --set run.duration=60s --keep-going --verbose"),
              HasSubstr("majority-serves: they need callers without workload.sticky"));
}

TEST_F(HonestVerdicts, StickyClientsAtARemovedMemberShowNoLivelock) {
  EXPECT_THAT(Exits(0, "run " FAULTLINE_SOURCE_DIR
                       "/tests/testdata/verdicts/sticky_at_removed_member.txtpb --seed 283 --verbose"),
              AllOf(ContainsRegex("livelock-freedom +holds"),
                    ContainsRegex("sent, [0-9]{1,2} answered, [1-9],[0-9]{3} refused")));
}

TEST_F(HonestVerdicts, TimeBoundsAllowForRetryAfter) {
  const std::string refusal =
      " --set faults= --set 'faults[0].kind=export_refusal' --set 'faults[0].at=19s' --set 'faults[0].lasts=1s'";
  ExpectTheAdviceToHelp("run agent_gateway_lossy" + refusal + " --set 'faults[0].targets[0]=tier:gateway'");
  ExpectTheAdviceToHelp("run quiet" + refusal);
}

TEST_F(HonestVerdicts, AShortSettleConvictsNoCorrectProtocol) {
  for (const std::string settle : {"100ms", "200ms"}) {
    EXPECT_THAT(Exits(2, "run leader_crash --seeds 1..30 --set run.settle=" + settle), HasSubstr(" 0 violated"));
  }
  ExpectTheAdviceToHelp("run " + Field("slow-election.txtpb") + " --set run.settle=10s");
  Exits(0, "run " + Field("slow-election.txtpb"));
}

TEST_F(HonestVerdicts, AnsweredRequestsAndHeldPacketsAreNoBacklog) {
  Exits(0, "run " + Field("busy-lan.txtpb"));
  Write("held.txtpb", R"(cluster { protocol: "raft" nodes: 3 } workload { clients: 1 think: "10s" }
                         faults { kind: "pause" at: "1s" lasts: "1h" targets: "follower" } run { duration: "61m" settle: "1m" })");
  Exits(0, "run held.txtpb");
  Exits(0, "run held.txtpb --set 'faults[0].kind=clog'");
}

TEST_F(HonestVerdicts, ATriggerThatNeverFiresDoesNotChangeTheReplay) {
  Write("d.txtpb", R"(cluster { protocol: "raft" nodes: 3 } workload {} run { duration: "3s" }
                      faults { kind: "crash" when: "LeaderElected #50" lasts: "1s" targets: "leader" }
                      faults { kind: "crash" at: "1s" lasts: "1s" targets: "n0" })");
  EXPECT_THAT(Exits(0, "run d.txtpb --save d.seed"), HasSubstr("faults[0].when: crash never began"));
  EXPECT_THAT(Exits(0, "replay d.seed"), HasSubstr("REPRODUCED"));
}

TEST_F(HonestVerdicts, TheReportNamesTheNodeThatWasBehindLongest) {
  EXPECT_THAT(
      Exits(0, "run " + Field("snapshot-loop.txtpb")),
      ContainsRegex("behind +n2 lagged behind the other nodes for (9|1[01])[0-9]\\.[0-9]+ s, starting at 25\\."));
  EXPECT_THAT(Exits(0, "run quiet"), Not(HasSubstr("behind")));
}

TEST_F(HonestVerdicts, JUnitFailsExactlyIfTheRunDoes) {
  const std::string run = "run volatile_votes --seed 1 --junit r.xml --set expect.violates=";
  Exits(1, run);
  EXPECT_THAT(Read("r.xml"), HasSubstr("<failure"));
  Exits(0, run + " --set 'expect.known_gaps[0].monitor=vote-once' --set 'expect.known_gaps[0].reason=known'");
  EXPECT_THAT(Read("r.xml"), Not(HasSubstr("<failure")));
  Exits(2, "run quiet --junit r.xml --set run.max_events=3000");
  EXPECT_THAT(Read("r.xml"), HasSubstr("budget of 3000 events"));
}

TEST(ViolatedBy, PassesOnlyARunThatStartsAndFinishes) {
  scenarios::SeedFile run = tools::DrawRun("raft", 1, "minority_partition");
  EXPECT_EQ(tools::ViolatedBy(run), "");
  run.mutable_scenario()->mutable_run()->set_max_events(10);
  EXPECT_EQ(tools::ViolatedBy(run), "inconclusive: budget of 10 events");
  run.mutable_scenario()->mutable_cluster()->set_protocol("none");
  EXPECT_THAT(tools::ViolatedBy(run), testing::StartsWith("could not run: "));
}

}  // namespace
}  // namespace honest_verdicts_test
