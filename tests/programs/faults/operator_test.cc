// The set-up of programs, their operations, test programs, and damage to synced files.
#include <csignal>

#include "absl/strings/str_cat.h"
#include "scenarios/format/seed_file.h"
#include "tests/programs/faults/register_store.h"
#include "tools/running/casting.h"

namespace operator_test {
namespace {

using namespace std::chrono_literals;
using register_store::Command;
using register_store::Fault;
using register_store::LogOf;
using register_store::Param;
using register_store::RunScenario;
using register_store::Scripted;
using register_store::Trial;
using register_store::Verdict;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

const std::string kStore = Command("server correct");

std::uint64_t EffectsOf(const sim::Report& report, const std::string& kind) {
  return std::ranges::find(report.faults, kind, &sim::FaultReport::kind)->effects;
}

TEST(SetUp, LoadAndFaultsCountFromTheFirstAcknowledgedWrite) {
  const sim::Report report = Trial{.server = kStore + " setup: 'sleep 5'", .more = Fault("crash")}.Run({.trail = true});
  EXPECT_EQ(Verdict(report), "holds");
  const core::Duration ready = report.programs->storm_began;
  EXPECT_TRUE(ready > 5s && ready < 6s);
  EXPECT_EQ(report.windows.at(0).begin, ready + 500ms);
  EXPECT_GT(report.sent.at(0).at, ready);
}

TEST(SetUp, ASeedFileHasTheTimesOfItsScenario) {
  scenarios::AllowPrograms(true);
  const absl::Cleanup forbid = [] { scenarios::AllowPrograms(false); };
  const Trial trial{.server = kStore + " setup: 'sleep 5'",
                    .more = Fault("crash", "", "when: 'Wrote @1s' lasts: '1s'")};
  const tools::Experiment experiment = trial.Prepare().value();
  const sim::Report report = tools::Run(experiment, {}).value();
  scenarios::SeedFile file = scenarios::SeedFileOf(experiment.scenario, report, {}, "");
  file.set_name("late");
  EXPECT_EQ(file.windows(0).when(), "Wrote @1s");
  EXPECT_EQ(tools::Run(tools::Prepare(scenarios::Resolve(file, {}, "").value()).value(), {})->digest, report.digest);
}

TEST(SetUp, CommandsRunInOrderAndAgainUntilTheySucceed) {
  const std::string steps = R"( setup: 'touch a' bootstrap: "sh -c 'test -e b || ! touch b'" join: 'ls a')"
                            " ready { logged: 'ready' }";
  const sim::Report report = Trial{.server = kStore + steps, .client = "", .sets = {"store.nodes=2"}}.Run();
  EXPECT_THAT(LogOf(report, 0), ContainsRegex("touch a.*starts.*test -e b.*status 1.*test -e b"));
  EXPECT_THAT(LogOf(report, 1), AllOf(ContainsRegex("touch a.*starts.*ls a.*reads: a"), Not(HasSubstr("test -e"))));
}

TEST(SetUp, AClusterThatIsNeverReadySaysWhy) {
  const auto error = [](const std::string& server) { return Trial{.server = server}.Error(); };
  EXPECT_THAT(error(kStore + " setup: 'mkdir /usr/data' ready { timeout: '1s' }"),
              AllOf(HasSubstr("is not ready after 1s"), HasSubstr("`mkdir /usr/data` exits with status 1"),
                    HasSubstr("add the folder to `volumes`")));
  EXPECT_THAT(error(kStore + " ready { logged: 'never' timeout: '1s' }"), HasSubstr("has not logged 'never'"));
  EXPECT_THAT(error(kStore + " ready { command: 'sleep 9' timeout: '1500ms' }"), HasSubstr("does not end within 1s"));
  EXPECT_THAT(error(Command("server refuses write 0") + " ready { timeout: '1s' }"), HasSubstr("read-only"));
}

TEST(SetUp, AnAttackOnTheFirstStartSparesTheSetUp) {
  const sim::Report report = Trial{.server = kStore + " setup: 'touch a'",
                                   .more = Fault("crash", "", "when: 'Started' lasts: '1s'") +
                                           Fault("crash", "", "at: '1900ms' lasts: '100ms'"),
                                   .sets = {"run.first_start=true"}}
                                 .Run();
  EXPECT_EQ(Verdict(report), "holds");
  EXPECT_THAT(LogOf(report, 0), ContainsRegex("touch a.*starts.*loses power, and 0 of 0.*starts"));
}

TEST(SetUp, AWipedNodeGetsItAgain) {
  const sim::Report report = Trial{.server = kStore + " setup: 'touch a'", .more = Fault("wipe")}.Run();
  EXPECT_THAT(LogOf(report, 0), ContainsRegex("touch a.*empty disk.*touch a.*starts"));
}

TEST(SetUp, EachCommandNeedsTrust) {
  const Trial trial{.server = kStore + " join: 'one' operations { name: 'x' end: 'two' }"};
  EXPECT_THAT(trial.Prepare().status().message(), AllOf(HasSubstr("and \"one\""), HasSubstr("and \"two\"")));
}

TEST(SetUp, NodesCanHavePrivateAddresses) {
  const sim::Report report =
      Trial{.server = kStore + " setup: 'getent hosts n0'", .sets = {"cluster.kernel.addresses=private"}}.Run();
  EXPECT_EQ(Verdict(report), "holds");
  EXPECT_THAT(LogOf(report, 0), HasSubstr("10.0.1.1"));
}

const std::string kVersions =
    Command("server {{version}}") + " variables { key: 'version' values: ['correct', 'aborts'] }";

TEST(Operation, TakesTheNodesInTurn) {
  const Trial trial{.server = kStore + " operations { name: 'move' begin: 'echo one' stops: true end: 'echo two' }",
                    .client = "",
                    .more = Fault("operation", Param("name", "move") + " targets: 'all'", "at: '1ms' lasts: '100ms'"),
                    .sets = {"store.nodes=2", "run.duration=4s"}};
  const sim::Report report = trial.Run();
  EXPECT_EQ(Verdict(report), "holds");
  EXPECT_EQ(EffectsOf(report, "operation"), 2U);
  EXPECT_THAT(LogOf(report, 0), ContainsRegex("reads: one.*SIGTERM.*reads: two.*starts.*has finished move"));
  EXPECT_THAT(LogOf(report, 1), ContainsRegex("1\\.[0-9]+s  -- operator: begins move"));
}

// The version "aborts" calls abort() after five requests. So a SIGABRT shows that the server runs the new version.
TEST(Operation, RestartsWithOtherVariablesAlsoThroughACrash) {
  const std::string scenario = R"(
    cluster {
      programs {
        nodes: 1
        recovery_timeout: "1s"
        command: "'$GUESTS/register_store' server {{version}}"
        variables { key: "version" values: ["correct", "aborts"] }
        operations { name: "upgrade" set: "version=aborts" }
      }
      kernel { tcp_splits: "0%" }
    }
    workload { think: "40ms..120ms" timeout: "300ms" client { command: "'$GUESTS/register_store' client correct" } }
    run { duration: "2s" }
  )";
  EXPECT_EQ(RunScenario(scenario).outcome, sim::Outcome::kHolds);

  const std::string upgrade = Fault("operation", Param("name", "upgrade"), "at: '100ms' lasts: '300ms'");
  for (const std::string& faults : {upgrade, upgrade + Fault("crash", "", "at: '200ms' lasts: '500ms'"),
                                    Fault("change_parameter", Param("set", "version=aborts"))}) {
    SCOPED_TRACE(faults);
    const sim::Report report = RunScenario(scenario + faults);
    ASSERT_EQ(report.outcome, sim::Outcome::kViolated);
    EXPECT_EQ(report.violation->monitor, "restart");  // the server dies soon after each start
    EXPECT_EQ(report.violation->details.exit_status, -SIGABRT);
  }
}

TEST(Operation, OneThatNeverEndsDoesNotHold) {
  const auto run = [](const std::string& steps) {
    return Trial{.server = kStore + " operations { name: 'x' " + steps + " }",
                 .more = Fault("operation", Param("name", "x"))}
        .Run();
  };
  const sim::Report stuck = run("stops: true end: 'false'");
  EXPECT_THAT(Verdict(stuck), HasSubstr("inconclusive"));
  EXPECT_THAT(stuck.shortfalls,
              testing::Contains(testing::Field(&sim::Shortfall::text, HasSubstr("x of n0 did not end"))));
  const sim::Report given_up = run("begin: 'false'");
  EXPECT_THAT(LogOf(given_up, 0), HasSubstr("gives up x"));
  EXPECT_THAT(Verdict(given_up), HasSubstr("inconclusive"));
}

TEST(Operation, AFaultMayOnlyNameWhatIsDeclared) {
  EXPECT_THAT((Trial{.more = Fault("operation", Param("name", "x"))}.Error()),
              HasSubstr("no program has `operations`"));
  EXPECT_THAT((Trial{.server = kVersions, .more = Fault("change_parameter", Param("set", "version=rm"))}.Error()),
              HasSubstr("one of its `values`"));
  EXPECT_THAT(Trial{.server = kVersions + " operations { name: 'x' set: 'version=rm' }"}.Error(),
              HasSubstr("not among"));
}

TEST(TestProgram, ItsExitIsTheVerdictIfItHasMetAServer) {
  const auto verdict = [](const std::string& script, const std::string& faults = "") {
    const std::string test = "workload { test { command: \"bash -c '" + script + "'\" } }";
    return Verdict(Trial{.server = kStore + " ready { logged: 'ready' }", .client = "", .more = test + faults}.Run());
  };
  const std::string asks = "exec 3<>/dev/tcp/n0/7000; echo 1 >&3; read -n4 value <&3; ";
  EXPECT_EQ(verdict(asks + "test $value = null"), "holds");
  EXPECT_EQ(verdict(asks + "sleep 2; " + asks + "true", Fault("crash")), "holds");
  EXPECT_THAT(verdict(asks + "true", Fault("crash")), HasSubstr("inconclusive: the test passed before any fault"));
  EXPECT_THAT(verdict(asks + "echo wrong; exit 3"),
              AllOf(HasSubstr("assertions: c0 fails the test"), HasSubstr("wrong")));
  EXPECT_THAT(verdict(asks + "sleep 999"), HasSubstr("inconclusive: the test did not end"));
  EXPECT_THAT(verdict("true"), HasSubstr("inconclusive: the test passed, but no server"));
}

// The members do not replicate, so only the logs count here.
TEST(FileDamage, HitsOnlyTheDataOfAMinority) {
  const std::string writes = R"(command: "sh -c 'cat data; test -e old || echo 12345678 | tee data old; sleep 99'")"
                             " files { path: 'data.conf' text: 'x' }";
  for (const auto& [how, told] : {std::pair{"flip", "flipped bit in byte"},
                                  {"truncate", "loses all of data from"},
                                  {"remove", "loses the file data\n"}}) {
    const sim::Report report = Trial{.server = writes,
                                     .client = "",
                                     .more = Fault("file_damage", Param("how", how) + Param("files", "data")),
                                     .sets = {"store.nodes=3", "cluster.disk.budget=quorum"}}
                                   .Run();
    EXPECT_EQ(EffectsOf(report, "file_damage"), 1U);
    const std::string logs = LogOf(report, 0) + LogOf(report, 1) + LogOf(report, 2);
    ASSERT_THAT(logs, HasSubstr(told));
    const std::string after = logs.substr(logs.find("starts", logs.find(told)), 40);
    EXPECT_THAT(after, Not(HasSubstr(" 12345678\n"))) << how;
  }
}

TEST(FirstRun, AFailedStartNamesWhatWasRefused) {
  const Trial trial{.server = "command: 'fallocate -l 2M log'", .sets = {"cluster.kernel.disk_size_mib=1"}};
  EXPECT_THAT(trial.Error(),
              HasSubstr("fallocate: No space left on device (the limit is cluster.kernel.disk_size_mib)"));
}

TEST(FirstRun, ACrashIsToldByItsCause) {
  const std::string noise = "log errors:0;log a;log b;log c;log d;log e;";
  for (const std::string cause : {"==> db.c:7 len > 0 is not true", "Caused by: java.io.EOFException"}) {
    const Trial trial{.server = Scripted({absl::StrCat("sleep 1500;log === BUG ===;log ", cause, ";", noise, "abort")}),
                      .client = ""};
    EXPECT_THAT(Verdict(trial.Run()), HasSubstr(cause));
  }
}

TEST(FirstRun, AFullDiskShowsNoFreeBlocks) {
  const Trial trial{.server = R"(command: "sh -c 'sleep 1; stat -f -c free:%a .; sleep 99'")",
                    .client = "",
                    .more = Fault("disk_full")};
  EXPECT_THAT(LogOf(trial.Run(), 0), HasSubstr("free:0\n"));
}

}  // namespace
}  // namespace operator_test
