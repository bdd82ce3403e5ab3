// The evidence and the excuses of operations, wipes, signals and output. Each case has a correct twin.
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "tests/harness/workspace.h"
#include "tests/programs/faults/register_store.h"

namespace operator_rules_test {
namespace {

using register_store::Fault;
using register_store::LogOf;
using register_store::Param;
using register_store::RunScenario;
using register_store::Verdict;
using sim::Outcome;
using testing::AllOf;
using testing::HasSubstr;

constexpr const char* kCompaction = R"(
  cluster {
    programs {
      name: "s" nodes: 2 command: "sh -c 'echo up; exec sleep 999'"
      operations { name: "compact" begin: "sh -c 'echo unknown option; $END'" }
    }
  }
  faults { kind: "operation" at: "1s" lasts: "100ms" targets: "all" params { key: "name" value: "compact" } }
  faults { kind: "crash" at: "3s" lasts: "100ms" }
  run { duration: "4s" }
)";

std::string Compaction(const char* end) { return absl::StrReplaceAll(kCompaction, {{"$END", end}}); }

TEST(OperationEvidence, AFailedCommandIsQuoted) {
  EXPECT_EQ(RunScenario(Compaction("true")).outcome, Outcome::kHolds);
  const sim::Report never = RunScenario(Compaction("false"));
  ASSERT_EQ(never.shortfalls.size(), 1U);
  EXPECT_TRUE(never.shortfalls[0].untested);
  EXPECT_THAT(never.shortfalls[0].text, AllOf(HasSubstr("compact never succeeded"), HasSubstr("| unknown option")));
  EXPECT_THAT(Verdict(RunScenario(Compaction("test {{name}} = n0"))), HasSubstr("compact left out n1: "));
}

TEST(OperationEvidence, ASkippedVictimIsNamed) {
  const std::string scenario = R"(
    cluster { programs { command: "sh -c 'echo up; exec sleep 999'" operations { name: "restart" stops: true } } }
    faults { kind: "operation" at: "1s" lasts: "1s" targets: "all" params { key: "name" value: "restart" } }
  )";
  EXPECT_EQ(RunScenario(scenario + "run { duration: '6s' }").outcome, Outcome::kHolds);
  EXPECT_THAT(Verdict(RunScenario(scenario + "run { duration: '4s' }")),
              HasSubstr("restart left out n2: the fault phase"));
}

class OperationCommands : public testing::Test, public harness::Workspace {};

TEST_F(OperationCommands, ACampaignNeedsOneSuccess) {
  const std::string swarm = " --allow-programs --jobs 1 --set faults= --set s.nodes=1 --set swarm.explore=true";
  Write("bad.txtpb", Compaction("false"));
  Write("good.txtpb", Compaction("true"));
  EXPECT_THAT(Exits(2, "run bad.txtpb --seeds 1..4" + swarm), HasSubstr("succeeded in no run"));
  EXPECT_THAT(Exits(2, "fuzz bad.txtpb --runs 4 --corpus bad" + swarm), HasSubstr("succeeded in no run"));
  EXPECT_THAT(Exits(2, "merge bad --allow-programs"), HasSubstr("succeeded in no run"));
  Exits(0, "fuzz good.txtpb --runs 4 --corpus good" + swarm);
}

TEST_F(OperationCommands, AnUpgradeFindsAProgramWhereAFirstStartWould) {
  const std::string scenario = R"(
    cluster {
      programs {
        nodes: 1 command: "{{version}}/tail -f /etc/hosts"
        variables { key: "version" values: ["/usr/bin", "$NEW"] }
        operations { name: "upgrade" set: "version=$NEW" }
      }
    }
    faults { kind: "operation" at: "1s" lasts: "1s" params { key: "name" value: "upgrade" } }
    run { duration: "3s" }
  )";
  std::filesystem::create_directory(path() / "new");
  std::filesystem::copy_file("/usr/bin/tail", path() / "new/tail");
  for (const std::string& folder : {std::string("new"), Path("new")}) {
    Write("a.txtpb", absl::StrReplaceAll(scenario, {{"$NEW", folder}}));
    Exits(0, "run a.txtpb --allow-programs");
  }
}

TEST(OperatorsSync, CoversOnlyItsOwnChanges) {
  const std::string scenario = R"(
    cluster {
      programs {
        nodes: 1 command: "sh run.sh"
        files { path: "run.sh" text: "trap 'echo saved >>state; exit' TERM; echo HAS $(cat state a b/c conf).; sleep 99 & wait" }
        files { path: "conf" text: "{{version}}" }
        variables { key: "version" values: ["old", "new"] }
        operations { name: "x" begin: "sh -c 'echo begun >a'" end: "sh -c 'mkdir b; echo ended >b/c'" set: "version=new" }
      }
      kernel { file_system: "$MODEL" }
    }
    faults { kind: "operation" at: "1s" lasts: "100ms" params { key: "name" value: "x" } }
    faults { kind: "crash" at: "3s" lasts: "1s" params { key: "keeps" value: "synced" } }
    run { duration: "5s" }
  )";
  for (const char* model : {"ordered", "ext4", "xfs", "posix"}) {
    EXPECT_THAT(LogOf(RunScenario(absl::StrReplaceAll(scenario, {{"$MODEL", model}})), 0),
                testing::ContainsRegex("HAS saved begun ended new.*loses power.*HAS begun ended new"))
        << model;
  }
}

// The test's only question comes after the wipe, while the slow `join` still runs.
TEST(Rejoining, NoClientReachesAWipedMemberBeforeIt) {
  const std::string scenario = R"(
    cluster {
      programs {
        command: "'$GUESTS/register_store' server correct"
        join: "sh -c 'sleep 2; printf mine >1'"
      }
      disk { budget: "unrestricted" }
      kernel { tcp_splits: "0%" }
    }
    workload {
      test { command: "bash -c 'sleep 2; exec 3<>/dev/tcp/n1/7000; echo 1 >&3; read -n4 v <&3; test $v = mine'" }
    }
    run { duration: "2s" }
  )";
  EXPECT_EQ(Verdict(RunScenario(scenario + Fault("wipe", "targets: 'n1'"))), "holds");
  const sim::Report of_first = RunScenario(scenario + Fault("wipe", "targets: 'n0'"));
  EXPECT_EQ(of_first.outcome, Outcome::kInconclusive);
  EXPECT_THAT(of_first.cut_short, HasSubstr("`join` was not repeated"));
  EXPECT_TRUE(of_first.shortfalls.front().untested) << "a campaign goes on";
}

sim::Report RunScript(const std::string& script, const std::string& faults) {
  const std::string scenario = R"(
    cluster {
      programs { nodes: 2 command: "sh run.sh" files { path: "run.sh" text: "$SCRIPT" } }
      disk { budget: "unrestricted" }
    }
    run { duration: "2s" settle: "3s" }
  )";
  return RunScenario(absl::StrReplaceAll(scenario, {{"$SCRIPT", script}}) + faults);
}

TEST(FatalSignals, OnlyADeliberateEndIsExcused) {
  struct Case {
    const char* end;
    bool is_bug_in_shutdown;
    bool is_bug_on_bad_disk;
  };
  for (const Case& one : {Case{"kill -SEGV $$", true, true},
                          {"kill -BUS $$", true, true},
                          {"kill -ILL $$", true, true},
                          {"sh -c 'kill -FPE $$'; exit 1", true, true},
                          {"kill -ABRT $$", true, false},
                          {"echo bad checksum; kill -ILL $$", true, false},
                          {"echo panic: no; exit 2", false, false}}) {
    SCOPED_TRACE(one.end);
    const auto crashes = [&](const char* script, const std::string& fault) {
      const sim::Report report =
          RunScript(absl::StrCat("end() { ", one.end, "; }; echo up; ", script, "; sleep 99 & wait"), fault);
      return report.violation && report.violation->monitor == "no-crash";
    };
    EXPECT_EQ(crashes("trap end TERM", Fault("shutdown")), one.is_bug_in_shutdown);
    EXPECT_EQ(crashes("sleep 1; echo x 2>&- >>data || end", Fault("disk_full")), one.is_bug_on_bad_disk);
    EXPECT_EQ(crashes("test -e old && ! test -e data && end; echo x >old; echo x >data",
                      Fault("file_damage", Param("how", "remove") + Param("files", "data"))),
              one.is_bug_on_bad_disk);
  }
}

TEST(FatalSignals, ALostPeerDoesNotExcuseThatOfAChild) {
  EXPECT_EQ(RunScript("test -e old && exec sleep 99; : >old; sleep 1; sh -c 'kill -SEGV $$'; exit 1",
                      Fault("crash", "targets: 'n0'"))
                .outcome,
            Outcome::kViolated);
}

TEST(OutputEvidence, AnErrorMessageIsNone) {
  const std::string crash = Fault("crash", "targets: 'n0'", "at: '0s' lasts: '1s'");
  for (const char* script : {"./missing | cat", "./missing 2>&1; sleep 99", "ls --typo; sleep 99", "echo kaputt >&2",
                             "./missing >out 2>log; sleep 99", "./missing 2>&1 | tee log; sleep 99",
                             "./missing >out; sleep 99", "(echo; ./missing) >log 2>&1; sleep 99"})
    EXPECT_EQ(RunScript(script, crash).outcome, Outcome::kInconclusive) << script;
  for (const char* script :
       {"echo up >&2; sleep 99", "./missing; echo up; sleep 99", "echo 5 passed, 0 failed; sleep 99",
        "touch data; sleep 99", "./missing 2>log; printf 1 >data; sleep 99"})
    EXPECT_EQ(RunScript(script, crash).outcome, Outcome::kHolds) << script;
}

}  // namespace
}  // namespace operator_rules_test
