// A run of programs holds only if they did their work.
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "tests/harness/workspace.h"
#include "tests/programs/faults/register_store.h"

namespace register_store {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::StartsWith;

const std::string kCrash = Fault("crash");

// Every combination: a server or client treats one kind of operation wrongly, from the start or from a later second on.
TEST(Evidence, NoUselessSubjectHolds) {
  for (const std::string& more : {std::string(), kCrash, kCrash + " expect { pooled: true }"}) {
    for (const std::string promise : {"workload.consistency=linearizable", "workload.consistency=none"}) {
      EXPECT_EQ(Verdict(Trial{.more = more, .sets = {promise}}.Run()), "holds");
      for (const char* flaw :
           {"refuses read", "refuses write", "ignores read", "ignores write", "fakes read", "fakes write"}) {
        for (const char* second : {" 0", " 1"}) {
          const std::string arguments = absl::StrCat(flaw, second);
          SCOPED_TRACE(absl::StrCat(arguments, more, promise));
          EXPECT_FALSE(
              (Trial{.server = Command("server " + arguments), .more = more, .sets = {promise}}.Run().as_expected));
          EXPECT_FALSE(
              (Trial{.client = Command("client " + arguments), .more = more, .sets = {promise}}.Run().as_expected));
        }
      }
    }
  }
}

TEST(Evidence, AServerThatRefusesEveryWriteLeavesTheRunInconclusive) {
  EXPECT_EQ(Verdict(Trial{.server = Command("server refuses write 0"), .more = kCrash}.Run()),
            "inconclusive: no write was acknowledged; the commonest error: read-only");
}

TEST(Evidence, ProgressNeedsAWriteAfterHealing) {
  for (const std::string reads : {"workload.reads=50%", "workload.reads=70%"}) {
    EXPECT_THAT(Verdict(Trial{.server = Command("server refuses write 1"), .more = kCrash, .sets = {reads}}.Run()),
                StartsWith("progress: "));
  }
  EXPECT_EQ(Verdict(Trial{.server = Command("server refuses write 0"), .sets = {"workload.reads=100%"}}.Run()),
            "holds");
}

TEST(Evidence, OnlyAServerCanAcknowledge) {
  EXPECT_THAT(Verdict(Trial{.client = Command("client fakes read 0"), .sets = {"workload.reads=100%"}}.Run()),
              HasSubstr("no server had sent it anything"));
}

// The server is correct. Before it starts, its script runs a child that ends in the given way.
TEST(Evidence, ACrashOfAnyProcessCounts) {
  const std::string scenario = R"(
    cluster {
      programs {
        nodes: 1
        recovery_timeout: "1s"
        command: "sh start.sh '$GUESTS/scripted' '$END' '$GUESTS/register_store'"
        files { path: "start.sh" text: '"$1" "$2"; exec "$3" server correct' }
      }
      kernel { tcp_splits: "0%" }
    }
    workload { think: "40ms..120ms" client { command: "'$GUESTS/register_store' client correct" } }
    run { duration: "2s" }
  )";
  const sim::Report aborted = RunScenario(absl::StrReplaceAll(scenario, {{"$END", "abort"}}));
  ASSERT_EQ(aborted.outcome, sim::Outcome::kViolated);
  EXPECT_EQ(aborted.violation->monitor, "no-crash");
  EXPECT_EQ(aborted.violation->node, core::NodeId{0});
  EXPECT_THAT(aborted.violation->explanation, AllOf(HasSubstr("scripted"), HasSubstr("SIGABRT")));

  EXPECT_EQ(RunScenario(absl::StrReplaceAll(scenario, {{"$END", "exit 1"}})).outcome, sim::Outcome::kHolds);
}

TEST(Evidence, AFaultBeforeTheFirstStartTestsNoProgram) {
  for (const std::string at : {"at: '0s' lasts: '1s'", "at: '500ms' lasts: '1s'"}) {
    EXPECT_THAT(Verdict(Trial{Scripted({"exit 0"}), "", Fault("crash", "", at)}.Run()),
                StartsWith("inconclusive: every program exited"));
  }
}

TEST(Evidence, WithoutClientsAProgramMustStillDoSomething) {
  for (const std::string& faults : {std::string(), Fault("crash")}) {
    for (const std::string setup : {"", "setup: 'touch file'"}) {
      EXPECT_THAT(Verdict(Trial{"command: 'sleep 999' " + setup, "", faults}.Run()),
                  StartsWith("inconclusive: no program sent, wrote or asserted anything"));
    }
    for (const std::string writes : {"printf x", "echo x >>file"})
      EXPECT_EQ(Verdict(Trial{"command: \"sh -c '" + writes + "; exec sleep 999'\"", "", faults}.Run()), "holds");
  }
}

TEST(Evidence, ServersThatNeedNoPacketWithstandAPartition) {
  Trial trial{.more = Fault("partition"), .before = "programs { name: 'idle' nodes: 2 command: 'sleep 99' }"};
  trial.sets = {"workload.served_by=store"};
  const sim::Report report = trial.Run();
  EXPECT_EQ(report.faults.front().effects, 0U);
  EXPECT_EQ(Verdict(report), "holds");
  trial.sets.emplace_back("workload.reads=100%");
  EXPECT_THAT(Verdict(trial.Run()), StartsWith("inconclusive: the faults tested no acknowledged write"));
}

TEST(Evidence, AnAssertionMayHaveNumbersThatJsonLacks) {
  EXPECT_EQ(
      Verdict(
          Trial{Scripted({R"(assert {"always":"NaN \" NaN","condition":false,"details":[NaN,-Infinity]})"}), ""}.Run()),
      R"(assertions: n0 fails its assertion "NaN " NaN"; details: ["NaN","-Infinity"])");
}

class EvidenceReports : public testing::Test, public harness::Workspace {
 protected:
  void Describe(const std::string& server) const {
    Write("a.txtpb", "cluster { programs { nodes: 1 recovery_timeout: '1s' " + Command("server " + server) +
                         " } } workload { client { " + Command("client correct") + " } } run { duration: '2s' }");
  }
};

TEST_F(EvidenceReports, ShowTheEvidenceAndTheIdleInvariants) {
  Describe("correct");
  EXPECT_THAT(Exits(0, "run a.txtpb --allow-programs --verbose"),
              AllOf(ContainsRegex("write after healing: [1-9]"), HasSubstr("answers from 1 member"),
                    ContainsRegex("restart +not exercised")));
  Describe("refuses write 0");
  EXPECT_THAT(Exits(2, "run a.txtpb --allow-programs --save a.seed --verbose"),
              AllOf(ContainsRegex("write: 0 of [0-9]+ acknowledged; [0-9]+ got: read-only"), HasSubstr("durability")));
  EXPECT_THAT(Exits(2, "run a.txtpb --allow-programs --format json"),
              ContainsRegex(R"("subject":"write","tried":"[0-9]+","shown":"0","commonest_error":"read-only")"));
  EXPECT_THAT(Exits(2, "fuzz a.txtpb --allow-programs --runs 2"), HasSubstr("no write was acknowledged"));
  EXPECT_NE(Faultline("replay a.seed --allow-programs --expect holds").code, 0);
}

TEST_F(EvidenceReports, AnInterruptedRunLeavesItsLogs) {
  Describe("correct");
  // The folder exists once the run is prepared.
  harness::Shell("cd " + path().string() +
                 " && { " FAULTLINE_PROGRAM
                 " run a.txtpb --allow-programs --set run.duration=10h --logs logs & "
                 "until [ -d logs ]; do sleep 0.1; done; sleep 2; kill -TERM $!; wait $!; }");
  EXPECT_THAT(Read("logs/n0.log"), HasSubstr("starts"));
}

}  // namespace
}  // namespace register_store
