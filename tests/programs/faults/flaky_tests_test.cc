// `fuzz -- COMMAND` finds, shrinks and replays a flaky test. The servers of a scenario share some of its rules.
#include <filesystem>
#include <fstream>
#include <string>

#include "gmock/gmock.h"
#include "tests/harness/workspace.h"
#include "tests/programs/guests.h"
#include "tools/programs/sanitizer_reports.h"

namespace flaky_tests_test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kOneInFour = "read id </proc/sys/kernel/random/uuid; case $id in [0-3]*) ";

class FlakyTests : public testing::Test, public harness::Workspace {
 protected:
  FlakyTests() { std::filesystem::copy_file(GUESTS "/races", Path("races")); }

  std::string Script(int code, const std::string& command, const std::string& script) {
    Write("t.sh", script);
    return Exits(code, command + " -- " + shell + " t.sh");
  }
  // The scripts stand in for runners from now on: their shell has the marks of some, and opens the modules of Python's.
  void PlayRunners() {
    Write("_pytest/main.py", "");
    Write("unittest/runner.py", "");
    Write("start.sh", ": <_pytest/main.py <unittest/runner.py; . ./t.sh");
    MakeShell("runners", "test.blockprofilerate TEST_PREMATURE_EXIT_FILE");
    shell = "./runners start.sh";
  }
  void MakeShell(const std::string& name, const std::string& marks) {
    std::filesystem::copy_file("/bin/sh", Path(name));
    std::ofstream(Path(name), std::ios::app) << marks;
  }
  std::string Server(int code, const std::string& command, const std::string& script) {
    Write("t.sh", script + "\necho ready; read never");
    Write("s.txtpb", R"(cluster { programs { nodes: 1 command: ")" + shell + R"( {{scenario}}/t.sh" } })");
    return Exits(code, command + " s.txtpb --allow-programs");
  }
  std::string Fuzz(const std::string& race) { return Exits(1, "fuzz --shrink-events 1000000 -- ./races " + race); }

  std::string shell = "sh";
};

TEST_F(FlakyTests, TheExitStatusIsTheVerdict) {
  Exits(0, "run -- true");
  Exits(0, "run -- A='{{b' sh -c 'test \"$A\" = {{b'");
  EXPECT_THAT(Script(1, "run", "exit 7"), AllOf(HasSubstr("exits with status 7"), HasSubstr(".seed -- sh t.sh")));
  Script(0, "run", "sleep 9999 & sh -c 'kill -SEGV $$'; cat");
  EXPECT_THAT(Exits(3, "run -- ./absent"), HasSubstr("no such program"));
  EXPECT_THAT(Exits(3, "run quiet -- true"), HasSubstr("not both"));
  EXPECT_THAT(Exits(0, "run --verbose -- quiet"), HasSubstr("election-safety"));
}

TEST_F(FlakyTests, AFailureByChanceAloneNamesNoSettingOfTheScheduler) {
  EXPECT_THAT(Script(1, "fuzz", std::string(kOneInFour) + "exit 1; esac"),
              AllOf(HasSubstr("it needs no stall"), Not(HasSubstr("cluster.threads"))));
}

TEST_F(FlakyTests, ATestThatDoesNothingOrNeverEndsDoesNotHold) {
  PlayRunners();
  EXPECT_THAT(Script(2, "run", "echo 'testing: warning: no tests to run'"), HasSubstr("ran no test"));
  for (const std::string option : {"--gtest_list_tests", "-test.list=."})
    EXPECT_THAT(Exits(2, "run -- ./runners -c : " + option), HasSubstr("only listed its tests"));
  EXPECT_THAT(Script(2, "fuzz --runs 2", "echo fine; sleep 9999"), HasSubstr("did not end within 10m"));
  Script(1, "run", "echo fine; sleep 100; exit 1");
  Script(0, "run", "sleep 500");
  EXPECT_THAT(Script(2, "run", "echo '[ RUN      ] A.B'"), HasSubstr("ended within the test A.B"));
  EXPECT_THAT(Script(1, "fuzz --no-shrink", std::string(kOneInFour) + "sleep 9999; esac"), HasSubstr("hangs for 2m"));
}

TEST_F(FlakyTests, AStatusOfZeroDoesNotHoldIfTheRunnerDisagrees) {
  PlayRunners();
  for (const std::string failure :
       {"--- FAIL: TestA (0s)\nFAIL", "[  FAILED  ] 1 test, listed below:\n[  FAILED  ] A.B",
        "[  FAILED  ] 0 tests, listed below:", "FAILED a.py::b\n1 failed, 1 passed in 0.1s",
        "======\nFAIL: test_a (a.A)\nRan 1 test in 0.1s\n\nFAILED (failures=1)"})
    EXPECT_THAT(Script(2, "run", "echo '" + failure + "'"), HasSubstr("exited with 0, although its test"));
  Script(2, "fuzz --runs 16", std::string(kOneInFour) + "echo '--- FAIL: TestA (0s)\nFAIL'; esac");
  Script(2, "run",
         "echo '= test session starts =\na.py::a PASSED\na.py::b \n1 passed in 0.1s\n! _pytest.outcomes.Exit: !'");
  EXPECT_THAT(Exits(2, "run -- ./runners -c : -test.v"), HasSubstr("without the line PASS"));
  Script(0, "run", "echo '2 errors in 0.52s were retried\n1 failed in 0.1s\n5 passed in 0.2s'");
  Exits(0, "run -- ./runners -c 'echo PASS' -test.v");
}

TEST_F(FlakyTests, VariablesAreNoCommandAndNoOutputReplacesTheTest) {
  Exits(3, "run -- A=1");
  Exits(3, "run -- A=1 ./absent");
  Exits(0, "run -- PATH=. races lost_update twin");
  EXPECT_THAT(Exits(3, "run --save races -- A=1 ./races"), HasSubstr("that is the input"));
  EXPECT_THAT(Script(3, "run --save t.sh", "true"), HasSubstr("that is the input"));
}

TEST_F(FlakyTests, SkippedTestsDoNotHold) {
  PlayRunners();
  Script(2, "run", "echo '--- SKIP: TestA (0.00s)'");
  const std::string table = "echo '--- PASS: TestA (0s)\n    --- SKIP: TestA/db (0s)'";
  EXPECT_THAT(Script(2, "run", table), HasSubstr("whose subtests were all skipped"));
  Script(0, "run", table + "; echo '    --- PASS: TestA/memory (0s)'");
  Script(2, "run", "echo 'Ran 2 tests in 0.1s\n\nOK (skipped=2)'");
  Script(0, "run", "echo 'Ran 2 tests in 0.1s\n\nOK (skipped=1)'");
  Script(2, "run", "echo '==== 1 deselected in 0.01s ===='; exit 5");
  Script(2, "run", "echo '1 warning in 0.02s'; exit 5");
  Script(0, "run", "echo '==== 1 passed, 1 skipped in 0.01s ===='");
}

TEST_F(FlakyTests, WithoutARunnerNoLineChangesTheVerdict) {
  for (const std::string lines :
       {"2 errors in 0.52s were retried", "1 failed in 0.1s", "--- FAIL: TestA (0s)\nFAIL", "=== RUN   TestA",
        "[ RUN      ] A.B", "Ran 0 tests in 0.0s\n\nOK", "test result: FAILED. 0 passed", "--- SKIP: TestA (0s)",
        "script.lox:3:12: runtime error: division by zero", "==1==ERROR: AddressSanitizer: SEGV", "WARNING: DATA RACE"})
    EXPECT_THAT(Script(0, "run", "echo '" + lines + "'"), HasSubstr("only the exit status counts")) << lines;
  Script(1, "run", "echo 'no tests ran in 0.01s'; exit 5");
  EXPECT_THAT(Server(2, "run", "echo 'a.c:3:12: runtime error: division by zero'"), HasSubstr("no program sent"));
}

TEST_F(FlakyTests, AJUnitFileNamesTheTestsOfAnyRunner) {
  const auto writes = [](const std::string& cases, const std::string& file = "/tmp/out.xml") {
    return "echo '<testsuite>" + cases + "</testsuite>' >" + file + "; ";
  };
  const std::string passes = R"(<testcase name="ships"/>)", skips = R"(<testcase name="pays"><skipped/></testcase>)";
  const std::string fails = R"(<testcase name="pays"><failure message="too late"/></testcase>)";
  EXPECT_THAT(Script(0, "run", writes(passes + skips, "out.xml")), Not(HasSubstr("only the exit status")));
  for (const std::string& cases : {std::string(), skips})
    EXPECT_THAT(Script(2, "run", writes(cases)), HasSubstr("ran no test"));
  EXPECT_THAT(Script(2, "run", writes(fails)), HasSubstr("although its test pays failed"));
  EXPECT_THAT(Script(1, "run --save x.seed", writes(passes + fails) + "exit 1"),
              ContainsRegex("fails the test pays.*too late"));
  const std::string replay = "replay x.seed --allow-programs --expect holds --max-events 5000000";
  Write("t.sh", writes(passes + skips));
  EXPECT_THAT(Exits(2, replay), HasSubstr("no longer runs"));
  Write("t.sh", writes(R"(<testcase name="pays"/>)"));
  Exits(0, replay);

  // Neither a file from before the run, nor one that a test writes as data beside the runner's own.
  Write("old.xml", "<testsuite/>");
  Script(0, "run", "read line <old.xml; true");
  Write("t.sh", writes(fails, "data.xml") + writes(passes, "$1"));
  Exits(0, "run -- sh t.sh results.xml");
}

TEST_F(FlakyTests, ACheckThatNoLongerRunsIsNotFixed) {
  PlayRunners();
  const std::string replay = "replay x.seed --allow-programs --expect holds --max-events 1500000";
  Script(1, "run --save x.seed", "echo '--- FAIL: TestA (0s)'; exit 1");
  Write("t.sh", "echo '--- SKIP: TestA (0s)\n--- PASS: TestB (0s)'");
  EXPECT_THAT(Exits(2, replay), HasSubstr("no longer runs"));
  Script(1, "run --save x.seed", R"(echo '{"always":"right","condition":false}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT)");
  Write("t.sh", "true");
  EXPECT_THAT(Exits(2, replay), HasSubstr("no longer runs"));
}

TEST_F(FlakyTests, ABriefRunnerIsSaidToHideSkips) {
  PlayRunners();
  Script(1, "run --save x.seed", "echo '--- FAIL: TestA (0s)\nFAIL'; exit 1");
  EXPECT_THAT(Script(0, "run", "echo PASS"), HasSubstr("only with -test.v"));
  EXPECT_THAT(Exits(0, "replay x.seed --allow-programs --expect holds --max-events 5000000"),
              HasSubstr("check that TestA still runs"));
}

TEST_F(FlakyTests, ASleepDoesNotFixARace) {
  const std::string replay = "replay found/latest/smallest.seed --allow-programs --expect holds";
  Script(1, "fuzz --shrink-events 1000000", "exec ./races oversells");
  Write("t.sh", "exec ./races oversells_despite_pause");
  EXPECT_THAT(Exits(1, replay), HasSubstr("not fixed"));
  Write("t.sh", "exec ./races oversells twin");
  EXPECT_THAT(Exits(0, replay), HasSubstr("the search no longer finds it"));
}

TEST_F(FlakyTests, AnotherTestIsAnotherFailure) {
  const auto fails = [](const std::string& test) { return "echo '[  FAILED  ] Shop." + test + " (0 ms)'; "; };
  const std::string replay = "replay x.seed --allow-programs ";
  Script(1, "run --save x.seed", fails("Pay") + "exit 1");
  Write("t.sh", fails("Ship") + "exit 1");
  EXPECT_THAT(Exits(1, replay + "--expect violated"), ContainsRegex("CHANGED .*Shop.Ship.* now, .*Shop.Pay"));
  Exits(125, replay + "--bisect");
  Write("t.sh", fails("Add") + fails("Pay") + "exit 1");
  Exits(0, replay + "--expect violated");
}

TEST_F(FlakyTests, AnotherFlakyTestKeepsNoFileRed) {
  const auto flaky = [](const std::string& test, const std::string& ids) {
    return "case $id in " + ids + "*) echo '[  FAILED  ] " + test + " (0 ms)'; exit 1; esac\n" + "echo '[       OK ] " +
           test + " (0 ms)'\n";
  };
  const std::string draw = "read id </proc/sys/kernel/random/uuid\n";
  Script(1, "fuzz --shrink-events 1000000", draw + flaky("Shop.Pay", "[0-4]") + flaky("Shop.Ship", "[5-9]"));
  const bool is_of_pay = Read("found/latest/smallest.seed").find("failed_tests: \"Shop.Pay\"") != std::string::npos;
  Write("t.sh", draw + flaky("Shop.Pay", is_of_pay ? "x" : "[0-4]") + flaky("Shop.Ship", is_of_pay ? "[5-9]" : "x"));
  EXPECT_THAT(Exits(0, "replay found/latest/smallest.seed --allow-programs --expect holds"),
              ContainsRegex(is_of_pay ? "FIXED.*another failure.*Shop.Ship" : "FIXED.*another failure.*Shop.Pay"));
}

TEST_F(FlakyTests, ADeletedTestIsNotFixed) {
  PlayRunners();
  const std::string replay = "replay found/latest/smallest.seed --allow-programs --expect holds --max-events 500000";
  Script(1, "fuzz --shrink-events 300000",
         "echo '=== RUN   TestA/b\n--- FAIL: TestA (0s)\n    --- FAIL: TestA/b (0s)'; exit 1");
  Write("t.sh", "echo '--- PASS: TestA (0s)\n    --- PASS: TestA/bc (0s)'");
  EXPECT_THAT(Exits(2, replay), AllOf(HasSubstr("no longer runs"), testing::Not(HasSubstr("so far"))));
  Write("t.sh", "echo '--- PASS: TestA (0s)\n    --- PASS: TestA/b (0s)'");
  EXPECT_THAT(Exits(0, replay), HasSubstr("FIXED"));
}

TEST_F(FlakyTests, AParallelSubtestThatAlwaysSkipsNeedNotRunAfterAFix) {
  PlayRunners();
  Script(1, "fuzz --no-shrink",
         std::string("echo '=== CONT  TestA/db\n=== CONT  TestA/memory';") + kOneInFour +
             "exit 2; esac; echo '--- SKIP: TestA/db (0s)\n--- PASS: TestA/memory (0s)'");
  EXPECT_THAT(Read("found/latest/first.seed"),
              AllOf(HasSubstr(R"(tests: "TestA/memory")"), Not(HasSubstr(R"(tests: "TestA/db")"))));
}

TEST_F(FlakyTests, AFixMayBeANewFile) {
  Script(1, "run --save x.seed", "test -e fixture");
  Write("fixture", "");
  Exits(0, "replay x.seed --allow-programs --expect holds --max-events 1500000");
}

TEST_F(FlakyTests, ATestDoesNotSeeItsExports) {
  Script(1, "run --save x.seed --logs a --files b --junit a.xml", "echo * */*; false");
  Exits(0, "view x.seed --allow-programs");
  Exits(0, "replay x.seed --allow-programs --logs c/d");
  std::filesystem::create_directory(Path("own"));
  Write("own.xml", R"(<testsuite><testcase name="a"/></testsuite>)");
  Script(0, "run --logs own", "cp own.xml own/");
}

TEST_F(FlakyTests, AStuckTestIsNamedByAnUnfinishedLine) {
  PlayRunners();
  EXPECT_THAT(Script(1, "run", "printf 'test_a (a.A) ... '; kill -STOP $$"), HasSubstr("deadlocks in the test test_a"));
}

TEST_F(FlakyTests, AnInterruptedCheckOfAFixContinuesAsOne) {
  Script(1, "run --save x.seed", "false");
  Write("t.sh", "while :; do echo; done");
  const std::string replay = FAULTLINE_PROGRAM " replay --allow-programs --expect holds " + Path("x.seed");
  EXPECT_THAT(harness::Shell("timeout --foreground 3 " + replay + " 2>&1").out, HasSubstr("x.seed --expect holds"));
}

TEST_F(FlakyTests, ATestChangesOnlyItsOwnCopyOfTheFolder) {
  Write("data/a", "old\n");
  Write("data/b", "old\n");
  Script(0, "fuzz --runs 2", R"sh(set -e; if rmdir data; then exit 1; fi; echo new >>data/a; rm data/b; mv data/a data/c
    test "$(echo data/* $(cat data/c))" = "data/c old new"; test ! -e data/b; test ! -e found)sh");
  EXPECT_EQ(Read("data/a") + Read("data/b"), "old\nold\n");
}

TEST_F(FlakyTests, FindingsAreGroupedByTheFailedTest) {
  for (const std::string form : {"--- FAIL: $t (0.0${id%%-*}s)", "[  FAILED  ] Shop.$t (3 ms)", "FAILED a.py::$t - $id",
                                 "======\nFAIL: $t (a.A)"}) {
    std::filesystem::remove_all(Path("found"));
    Script(1, "fuzz --runs 16 --keep-going --no-shrink --junit a.xml",
           std::string("t=T1;") + kOneInFour + "t=T2; esac; echo \"" + form + "\"; exit 1");
    EXPECT_EQ(std::distance(std::filesystem::directory_iterator(Path("found/violations")), {}), 2) << form;
    EXPECT_THAT(Read("a.xml"), AllOf(HasSubstr("T1"), HasSubstr("T2")));
  }
}

TEST_F(FlakyTests, ARepeatedCommandJudgesTheEditedTest) {
  Script(0, "fuzz --runs 2", "true");
  Script(1, "fuzz --runs 2", "false");
}

TEST_F(FlakyTests, EachRaceShrinksToThreeStallsAtMostAndItsTwinHolds) {
  for (const std::string race : {"lost_update", "lost_wake_up", "double_release", "early_publication"}) {
    EXPECT_THAT(Fuzz(race),
                AllOf(ContainsRegex("-> [123] stalls?,"), HasSubstr("(races.cc:"), HasSubstr("probably a race")))
        << race;
    Exits(0, "replay found/latest/smallest.seed --allow-programs");
    Exits(0, "fuzz --runs 30 -- ./races " + race + " twin");
  }
}

TEST_F(FlakyTests, ADeadlockSaysWhatEachThreadWaitsFor) {
  EXPECT_THAT(
      Fuzz("lock_order"),
      AllOf(HasSubstr("thread 100 waits for the end of thread 101; thread 101 waits for a mutex that thread 102 holds"),
            ContainsRegex("in thread 102: .*Transfer .races.cc:")));
  EXPECT_THAT(Exits(0, "explain found/latest/smallest.seed --allow-programs"),
              ContainsRegex("stalls thread 10. for .*Transfer"));
}

TEST_F(FlakyTests, ATightTimeoutIsToldFromARace) {
  EXPECT_THAT(Fuzz("tight_timeout"), HasSubstr("a stall of 50ms is enough, and 20ms is not: look for a timeout"));
}

TEST_F(FlakyTests, ShortStallsThatAddUpToATimeoutBecomeOne) {
  EXPECT_THAT(
      Exits(1, "fuzz --shrink-events 100000 --set cluster.threads.stall_time=1ms..2ms -- ./races many_locks_in_time"),
      HasSubstr("a stall of 20ms is enough, and 10ms is not: look for a timeout"));
}

// A rebuild moves the listed stalls, as the dynamic loader does here.
TEST_F(FlakyTests, OnlyARealFixIsOne) {
  Script(1, "fuzz --shrink-events 1000000", "exec ./races lost_update");
  const std::string replay = "replay found/latest/smallest.seed --allow-programs --expect holds --max-events 3000000";
  Write("t.sh", "exec /lib64/ld-linux-x86-64.so.2 ./races lost_update");
  EXPECT_THAT(Exits(1, replay), HasSubstr("DIVERGED"));
  Write("t.sh", "sleep 9999");
  EXPECT_THAT(Exits(2, replay), HasSubstr("UNDECIDED"));
  Write("t.sh", "exec ./races lost_update twin");
  EXPECT_THAT(Exits(0, replay), HasSubstr("FIXED"));
}

TEST_F(FlakyTests, SpinsEndAndRepeatAndAComputationIsNoSpin) {
  Exits(0, "fuzz --runs 10 --recheck 100% -- ./races spins");
  Exits(0, "run -- ./races counts_in_memory");
}

TEST_F(FlakyTests, ShortSleepsTakeAboutAsLongAsOnLinux) {
  Exits(0, "run --set cluster.threads.stall=0% -- ./races short_sleeps");
}

// Without its rests, such a thread would make over 30,000 calls in each second.
TEST_F(FlakyTests, AThreadThatWaitsBusilyRestsWhileAnotherStalls) {
  Exits(0,
        "run --seeds 1..5 --set cluster.threads.stall_at_locks=100% --set cluster.threads.stall_time=900ms..1s "
        "--set run.max_calls=5000 -- ./races waits_busily");
}

TEST_F(FlakyTests, ALongWatchOfTheClockCostsFewCalls) {
  Exits(0, "run --set run.max_calls=30000 -- ./races awaits_deadline");
  Exits(0, "run --set run.max_calls=2000 -- ./races reads_raw_clock");
}

TEST_F(FlakyTests, AServerThatFailsEarlyUnderSomeSeedsIsAFinding) {
  EXPECT_THAT(Server(1, "fuzz --no-shrink", std::string(kOneInFour) + "exit 1; esac"), HasSubstr("VIOLATED  no-crash"));
  EXPECT_THAT(Server(3, "fuzz --no-shrink", "exit 1"), HasSubstr("at its first start"));
}

TEST_F(FlakyTests, AReportOfARaceIsAViolationAlthoughTheProgramGoesOn) {
  const std::string report =
      "echo 'WARNING: DATA RACE\nRead at 0x01 by goroutine 7:\n  main.f()\n    a.go:3\n=================='";
  MakeShell("racy", "report_atomic_races");
  shell = "./racy";
  EXPECT_THAT(Server(1, "run", report), HasSubstr("| main.f() | a.go:3"));
  EXPECT_THAT(Script(1, "run", report), HasSubstr("| main.f() | a.go:3"));
  tools::programs::Components components;
  components.Add(tools::programs::Component::kUndefinedBehaviorSanitizer);
  for (const std::string place : {"test add: u.c:2:72", "<stdin>:1:9", "u.c:2", "<unknown>", "(a.out+0x1f)"})
    EXPECT_TRUE(tools::programs::SanitizerReports().Read(place + ": runtime error: overflow", components)) << place;
  EXPECT_FALSE(
      tools::programs::SanitizerReports().Read("12:00:01 recovered: runtime error: index out of range", components));
}

TEST_F(FlakyTests, ProgramsWithSanitizersRunAndTheirReportsAreViolations) {
  Write("a.c", R"(#include <pthread.h>
    #include <stdlib.h>
    int x = 2147483647;
    void* Add(void* unused) { ++x; return unused; }
    int main(int count, char** words) {
      if (count == 1) return 0;
      pthread_t other;
      pthread_create(&other, 0, Add, 0);
      ++x;
      pthread_join(other, 0);
      ((volatile char*)malloc(1))[1] = 0;
    })");
  for (const std::string name : {"address", "thread", "undefined"}) {
    ASSERT_EQ(harness::Shell("gcc -pthread -fsanitize=" + name + " " + Path("a.c") + " -o " + Path(name)).code, 0);
    Exits(0, "run -- ./" + name);
    Exits(1,
          "run -- ./" + name + " wrong >report");  // the harness would take the quotation for a report about faultline
    EXPECT_THAT(Read("report"), HasSubstr("prints a sanitizer's report")) << name;
  }
  Exits(1, "run -- UBSAN_OPTIONS=color=always ./undefined wrong >report");
  Server(1, "run >report", "UBSAN_OPTIONS=color=always /scenario/undefined wrong");
  // A stripped program with its own copy of the sanitizer, which runs from the node's disk.
  ASSERT_EQ(
      harness::Shell("gcc -s -pthread -fsanitize=undefined -static-libubsan " + Path("a.c") + " -o " + Path("own"))
          .code,
      0);
  Server(1, "run >report", "cp /scenario/own .; ./own wrong");
}

TEST_F(FlakyTests, AssertionsReachJUnitAndACampaignCanRequireThem) {
  const auto sometimes = [](const std::string& condition) {
    return R"(echo '{"sometimes":"retries","condition":)" + condition + "}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT";
  };
  Server(0, "fuzz --runs 2 --junit a.xml", sometimes("false"));
  EXPECT_THAT(Read("a.xml"), ContainsRegex("sometimes: retries[^<]*<skipped message=.never true"));
  Exits(2, "merge found --require-assertions");
  Server(2, "fuzz --runs 2 --junit a.xml --require-assertions", sometimes("false"));
  EXPECT_THAT(Read("a.xml"), HasSubstr("<failure message=\"never true"));
  Server(2, "fuzz --runs 2 --require-assertions", "");
  Server(0, "fuzz --runs 2 --junit a.xml --require-assertions", sometimes("true"));
  EXPECT_THAT(Read("a.xml"), Not(HasSubstr("never true")));
}

}  // namespace
}  // namespace flaky_tests_test
