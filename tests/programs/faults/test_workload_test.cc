// A test program as the workload: which faults it has met, when it starts, and how its failures are told apart.
#include "absl/strings/str_cat.h"
#include "tests/harness/workspace.h"
#include "tests/programs/faults/register_store.h"
#include "tools/programs/console.h"
#include "tools/programs/runners/failed_tests.h"

namespace test_workload_test {
namespace {

using register_store::Fault;
using testing::HasSubstr;

class TestAsWorkload : public testing::Test, public harness::Workspace {
 protected:
  // The script's `ask` reads the key 1 into $value, and waits for a server that is down.
  void Describe(const std::string& script, const std::string& more, const std::string& set_up = "") const {
    constexpr const char* kScenario = R"(
      cluster {
        programs { name: "s" nodes: 1 command: "sh -c 'sleep 1; exec \"$0\" server correct' '$GUESTS/register_store'" $SET_UP }
        kernel { tcp_splits: "0%" }
      }
      workload { test { command: "bash test.sh" files { from: "test.sh" } } }
      run { duration: "6s" }
    )";
    Write(
        "test.sh",
        "ask() { until { echo 1 >&3; read -t1 -n4 value <&3; } 3<>/dev/tcp/n0/7000; do sleep 0.6; done; }\n" + script);
    Write("a.txtpb", absl::StrReplaceAll(kScenario, {{"$GUESTS", GUESTS}, {"$SET_UP", set_up}}) + more);
  }

  // The run must also replay with its verdict.
  [[nodiscard]] std::string RunAndReplay(int code, const std::string& options = "") const {
    std::string out = Exits(code, "run a.txtpb --allow-programs --save a.seed " + options);
    EXPECT_THAT(Faultline("replay a.seed --allow-programs").out, HasSubstr("as recorded, digest equal"));
    return out;
  }
};

TEST_F(TestAsWorkload, MustMeetTheScenariosOwnFaults) {
  const auto crash = [this](const std::string& when) {
    Describe("ask; sleep 2; ask",
             Fault("pause", "", "at: '2s' lasts: '100ms'") + Fault("crash", "", when + " lasts: '100ms'"));
  };
  crash("at: '5s'");
  EXPECT_THAT(RunAndReplay(2), HasSubstr("the fault crash at 5.000000s began after the test had ended"));
  crash("at: '300ms'");
  EXPECT_THAT(RunAndReplay(2), HasSubstr("the fault crash at 0.300000s came before any server had answered"));
  crash("every: '2500ms'");
  EXPECT_THAT(RunAndReplay(0), HasSubstr("test: passed"));
}

TEST_F(TestAsWorkload, NeedsAnAnswerAfterTheFault) {
  Describe("ask; sleep 2", Fault("crash", "", "at: '2s' lasts: '100ms'"));
  EXPECT_THAT(RunAndReplay(2), HasSubstr("no server answered the test after the fault crash"));
}

TEST_F(TestAsWorkload, NeedNotMeetAllFaultsOfASwarm) {
  Describe("ask; sleep 2; ask", "swarm {}" + Fault("crash", "", "at: '1s' lasts: '100ms'"),
           "ready { logged: 'ready' }");
  for (const char* seed : {"--seed 1", "--seed 2", "--seed 3"})
    EXPECT_THAT(RunAndReplay(0, seed), HasSubstr("test: passed"));
}

TEST_F(TestAsWorkload, NeedsAConditionOfReadiness) {
  Describe("ask", "", "ready {}");
  EXPECT_THAT(Exits(3, "run a.txtpb --allow-programs"), HasSubstr("want ready.command or ready.logged"));
  Exits(0, "run a.txtpb --allow-programs --set s.ready.logged=ready");
}

TEST_F(TestAsWorkload, WaitsForTheSetUpWhileFaultsDoNot) {
  Describe("ask; test $value = mine", Fault("crash"), R"(bootstrap: "sh -c 'sleep 3; printf mine >1'")");
  Exits(0, "run a.txtpb --allow-programs --set run.first_start=true");
}

TEST_F(TestAsWorkload, IsAMistakeIfItFailsWithoutAServer) {
  for (const char* script : {"./tset", "sleep 2; ./tset", "echo 1 >/dev/tcp/n0/7000"}) {
    Describe(script, Fault("crash"));
    EXPECT_THAT(Exits(3, "run a.txtpb --allow-programs"), HasSubstr("before it has reached a server")) << script;
  }
  for (const char* script : {"ask; false", "sleep 1; echo 1 >/dev/tcp/n0/7000"}) {
    Describe(script, Fault("crash", register_store::Param("keeps", "all")));
    Exits(1, "run a.txtpb --allow-programs");
  }
}

TEST_F(TestAsWorkload, TheFailedTestNamesTheCause) {
  for (const char* name : {"orders", "money"}) {
    Describe(absl::StrCat("ask; echo ======; echo 'FAIL: ", name, " (Shop)'; echo 'FAILED (failures=1)'; false"), "",
             "ready { logged: 'ready' }");
    Exits(1, absl::StrCat("run a.txtpb --allow-programs --save ", name));
    EXPECT_THAT(Read(name), HasSubstr(absl::StrCat("signature: \"fails the test: ", name, " (Shop)")));
  }
}

std::string SignatureOf(const std::string& output) {
  tools::programs::Console console;
  tools::programs::FailedTests failed;
  console.Print(1, output + "\n", {}, [&](const std::string& line) { failed.Read(line); });
  return failed.Signature(console.LastLines(4));
}

TEST(FailedTests, AreNamedForEachRunner) {
  const std::vector<std::pair<const char*, const char*>> cases{
      {"ERROR: down (n0)\n=======\nFAIL: test_2 (a.B) (i=7)\n=======\nERROR: test_1 (a.B)\nFAILED (failures=1)",
       "test_1 (a.B), test_2 (a.B)"},
      {"____ test_1 ____\nFAILED a.py::test_1 - assert 7\nERROR a.py::test_2\n== 1 failed in 0.1s ==",
       "a.py::test_1, a.py::test_2"},
      {"____ test_1 ____\nE  assert 7\n== 1 failed in 0.1s ==", "test_1"},
      {"--- FAIL: TestA (0.01s)\n    --- FAIL: TestA/b (0.00s)\nFAIL\nFAIL\tshop\t0.1s", "TestA, TestA/b"},
      {"\033[0;31m[  FAILED  ] \033[mA.B (3 ms)\n[  FAILED  ] 1 test, listed below:\n[  FAILED  ] A.B\n 1 FAILED TEST",
       "A.B"},
      {"test a::b ... FAILED\nfailures:\n\n---- a::b stdout ----\n  left: 1\nfailures:\n    a::b\n\ntest result: "
       "FAILED.",
       "a::b"},
      {"There was 1 failure:\n1) money(Shop)\nFAILURES!!!\nTests run: 2,  Failures: 1", "money(Shop)"},
      {"Failures (1):\n  JUnit Jupiter:Shop:money()\n[ 1 tests failed ]", "Jupiter:Shop:money()"},
      {"[ERROR] Tests run: 2, Time elapsed: 1 s <<< FAILURE!\n[ERROR] Shop.money -- Time elapsed: 1 s <<< ERROR!",
       "Shop.money"},
      {"Shop > money() FAILED\n> Task :test FAILED\nBUILD FAILED in 2s", "Shop > money()"},
      {"1) Shop::testMoney\nFAILURES!", "Shop::testMoney"},
      {"The following tests FAILED:\n\t  2 - money (Failed)\nErrors while running CTest", "money"},
      {"ok 1 - orders\nnot ok 2 - money\n# fail 1", "money"},
      {"order 17 was lost\n1 of 2 checks failed", "order * was lost"},
      {"Traceback (most recent call last):\n  File a.py\nAssertionError: lost", "AssertionError: lost"}};
  for (const auto& [output, signature] : cases) EXPECT_EQ(SignatureOf(output), signature);
}

TEST(FailedTests, TheEndOfALongListStillCounts) {
  std::string known;
  for (int test = 0; test < 100; ++test) absl::StrAppend(&known, "--- FAIL: Test", test, " (0s)\n");
  EXPECT_LT(SignatureOf(known).size(), 250U);
  EXPECT_NE(SignatureOf(known), SignatureOf(known + "--- FAIL: TestZ (0s)"));
}

}  // namespace
}  // namespace test_workload_test
