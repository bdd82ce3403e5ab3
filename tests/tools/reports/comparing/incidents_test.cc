// `sweep` and `compare` show the measure that an incident is about, and `compare` blames no protocol unfairly.
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/harness/json.h"
#include "tests/harness/workspace.h"

namespace incidents_test {
namespace {

using harness::NumbersOf;
using harness::TextsOf;
using testing::AllOf;
using testing::Each;
using testing::ElementsAre;
using testing::Gt;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Lt;

class Incidents : public testing::Test, public harness::Workspace {
 protected:
  Incidents() {
    Write("crash.txtpb", R"(
      cluster { protocol: "raft" nodes: 5 }
      faults { kind: "crash" at: "2s" lasts: "8s" targets: "n1" }
      run { duration: "11s" })");
  }
  [[nodiscard]] std::string Json(int code, const std::string& arguments) const {
    return Exits(code, arguments + " --format json");
  }
};

TEST_F(Incidents, WithLifeguardADeafMemberDeclaresFewerHealthyOnesDead) {
  const std::string sweep =
      "sweep " + Field("deaf-member.txtpb") + " --vary cluster.config.max_health=none,8 --set 'faults[0].lasts=5s'";
  const std::string json = Json(0, sweep);
  EXPECT_GT(NumbersOf(json, "false_deaths").at(0), NumbersOf(json, "false_deaths").at(1));
  EXPECT_THAT(NumbersOf(json, "failures_detected"), ElementsAre(1, 1));
  EXPECT_THAT(NumbersOf(json, "elections"), IsEmpty());
  EXPECT_THAT(Exits(0, sweep + " --verbose"), AllOf(HasSubstr("false deaths"), HasSubstr("mean time to detect")));
}

TEST_F(Incidents, ACrashIsNoFalseDeath) {
  const std::string json = Json(0, "compare crash.txtpb --protocols swim,virtual_synchrony --seed 1");
  EXPECT_THAT(NumbersOf(json, "false_deaths"), ElementsAre(0, 0));
  EXPECT_THAT(NumbersOf(json, "failures_detected"), ElementsAre(1, 1));
  EXPECT_THAT(NumbersOf(json, "longest_time_to_detect_ns"), Each(AllOf(Gt(0), Lt(8'000'000'000))));
}

TEST_F(Incidents, ALeadersCrashCostsAnElection) {
  const std::string json = Json(0, "sweep crash.txtpb --vary 'faults[0].targets=follower,leader'");
  EXPECT_THAT(NumbersOf(json, "elections"), ElementsAre(1, 2));
  EXPECT_THAT(NumbersOf(json, "availability_ppm"), ElementsAre(Gt(900'000), Lt(1'000'000)));
  EXPECT_THAT(NumbersOf(json, "false_deaths"), IsEmpty());
}

TEST_F(Incidents, AReplicaThatIsBehindHasNotDiverged) {
  const std::string compare = "compare " + Field("slow-disks.txtpb") + " --protocols raft,raft:reads=index";
  EXPECT_THAT(TextsOf(Json(0, compare), "converged"), ElementsAre("yes", "yes"));
  EXPECT_THAT(NumbersOf(Json(2, compare + " --set run.settle=100ms"), "diverged"), ElementsAre(0, 0));
}

TEST_F(Incidents, ALostWriteStillCountsAsDivergence) {
  Write("lost.txtpb", R"(
    cluster { protocol: "raft" nodes: 3 disk { sync_latency: "1m" no_sync: true } }
    faults { kind: "crash" at: "2s" lasts: "1s" targets: "all" }
    run { duration: "3s" })");
  EXPECT_THAT(NumbersOf(Json(1, "compare lost.txtpb --protocols raft --seed 1"), "diverged"), ElementsAre(1));
  EXPECT_THAT(Exits(1, "compare lost.txtpb --protocols raft --seed 1"), HasSubstr("does not converge"));
}

TEST_F(Incidents, DefaultTimersAreFittedToTheLinks) {
  const std::string json =
      Json(0, "compare " + Field("continents.txtpb") + " --protocols raft,multi_paxos,zab --seed 1");
  EXPECT_THAT(TextsOf(json, "election_timeout"), ElementsAre("3s..6s"));
  EXPECT_THAT(TextsOf(json, "tick"), ElementsAre("800ms"));
}

TEST_F(Incidents, DefaultTimersThatWorkAreKept) {
  const std::string json = Json(0, "compare crash.txtpb --protocols raft --seed 1 --set cluster.network.latency=15ms");
  EXPECT_THAT(TextsOf(json, "election_timeout"), IsEmpty());
}

TEST_F(Incidents, OnlyTimersThatFailAreDoubledAndThenExcused) {
  Write("far.txtpb", R"(
    cluster { protocol: "raft" network { latency: "40ms..70ms" } config { key: "heartbeat" value: "50ms" } }
    faults { kind: "crash" at: "8s" lasts: "10s" targets: "leader" }
    run { serve_within: "2s" })");
  const std::string compare = "compare far.txtpb --protocols raft,multi_paxos --seed 1";
  EXPECT_THAT(TextsOf(Json(0, compare), "election_timeout"), IsEmpty());
  Exits(2, compare + " --set cluster.network.latency=150ms..250ms");
}

TEST_F(Incidents, AGracefulLeaveIsNoFailure) {
  const std::string json =
      Json(0, "sweep crash.txtpb --set cluster.protocol=swim --vary 'faults[0].kind=crash,shutdown'");
  EXPECT_THAT(NumbersOf(json, "failures_detected"), ElementsAre(1, 0));
  EXPECT_THAT(NumbersOf(json, "failures_undetected"), ElementsAre(0, 0));
}

TEST_F(Incidents, AMemberThatIsCutOffMissesALeave) {
  Write("leave.txtpb", R"(
    cluster { protocol: "swim" nodes: 5 }
    faults { kind: "shutdown" at: "2s" lasts: "5s" targets: "n1" }
    faults { kind: "partition" at: "1.9s" lasts: "1ms" targets: "n4" }
    run { duration: "30s" })");
  EXPECT_THAT(NumbersOf(Json(0, "sweep leave.txtpb --vary 'faults[1].lasts=1ms,20s'"), "missed_leaves"),
              ElementsAre(0, 1));
}

TEST_F(Incidents, AChosenTimerIsKeptAndItsAdviceWorks) {
  const std::string compare = "compare " + Field("continents.txtpb") + " --seed 1 --protocols raft,";
  const std::string advised = "multi_paxos:election_timeout=2.4s..4.8s";
  EXPECT_THAT(Json(1, compare + "multi_paxos:election_timeout=150ms..300ms"), HasSubstr("try " + advised));
  Exits(0, compare + advised);
}

TEST_F(Incidents, ALimitBlamesOnlyChosenTimers) {
  const std::string compare =
      "compare " + Field("continents.txtpb") +
      " --seed 1 --set expect.availability=100% --set 'faults[0].kind=crash' --set 'faults[0].at=20s' --set "
      "'faults[0].lasts=2s' --set 'faults[0].targets=leader' --protocols ";
  Exits(2, compare + "zab");
  Exits(1, compare + "zab:tick=800ms");
  Exits(1, compare + "multi_paxos");
}

}  // namespace
}  // namespace incidents_test
