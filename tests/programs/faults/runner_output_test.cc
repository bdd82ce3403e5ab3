// The lines of a test runner name the failed, skipped and unfinished tests.
#include "tools/programs/runners/runner_output.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "tools/findings/awaited_tests.h"

namespace runner_output_test {
namespace {

using tools::programs::RunnerOutput;

const std::string kPytest = "==== test session starts ====\n";

RunnerOutput Of(const std::string& text) {
  RunnerOutput output;
  tools::programs::Components components;
  for (const tools::programs::Component runner : tools::programs::kKnownRunners) components.Add(runner);
  for (const absl::string_view line : absl::StrSplit(text, '\n')) output.Read(std::string(line), components);
  return output;
}

bool TriesAgain(const std::string& failure, const std::string& later, const std::string& still_later = "") {
  tools::programs::AwaitedTests awaited(Of(failure).Names().suspects);
  for (const std::string& run : {later, later, still_later}) awaited.Add(Of(run).Names());
  return awaited.First().empty();
}

TEST(RunnerOutput, AFailedTestIsTriedAgainIfItPassesAndNotIfItIsSkipped) {
  struct Case {
    std::string begins, fails, passes, skips;
  };
  for (const Case& one :
       {Case{"=== RUN   TestA\n=== RUN   TestA/b_\n", "--- FAIL: TestA (0s)\n    --- FAIL: TestA/b_ (0s)",
             "done--- PASS: TestA (0s)\n    --- PASS: TestA/b_ (0s)",
             "--- PASS: TestA (0s)\n    --- SKIP: TestA/b_ (0s)"},
        Case{"[ RUN      ] A.B_\n", "[  FAILED  ] A.B_, where GetParam() = 1", "[       OK ] A.B_ (0 ms)",
             "[  SKIPPED ] A.B_ (0 ms)"},
        Case{kPytest + "a.py::b[c[0] PASSED] ", "\nFAILED a.py::b[c[0] PASSED] - no", "SKIPPED a step\nPASSED",
             "output\nXFAIL"},
        Case{kPytest + "a.py::c \na.py::b \n", "FAILED a.py::b", "[gw0] [ 50%] PASSED a.py::b",
             "[gw0] [ 50%] SKIPPED a.py::b"},
        Case{"test_b (a.A.test_b)\nA docstring. ... ", "FAIL\n======\nFAIL: test_b (a.A.test_b)", "ok",
             "skipped 'flaky'"},
        Case{kPytest + "a.py::b[3 - 2] PASSED\na.py::b[3 - 1] ", "FAILED\nFAILED a.py::b[3 - 1] - no", "PASSED",
             "SKIPPED"},
        Case{kPytest + "a.py::b[[1, 2] ", "FAILED\nFAILED a.py::b[[1, 2] - no", "PASSED [100%]", "SKIPPED"},
        Case{std::string(R"({"Output":"=== RUN   TestA\n"})") + "\n", R"({"Output":"--- FAIL: TestA (0s)\n"})",
             R"({"Output":"--- PASS: TestA (0s)\n"})", R"({"Output":"--- SKIP: TestA (0s)\n"})"},
        Case{"running 1 test\ntest a::b ... ", "FAILED", "ok", "ignored"}}) {
    EXPECT_THAT(Of(one.begins + one.passes).roll.unfinished(), testing::IsEmpty());
    for (const std::string& failure : {one.begins + one.fails, one.begins}) {
      EXPECT_TRUE(TriesAgain(failure, one.begins + one.passes)) << failure;
      EXPECT_FALSE(TriesAgain(failure, one.begins + one.skips)) << failure;
      EXPECT_FALSE(TriesAgain(failure, "--- PASS: TestOther")) << failure;
    }
  }
}

TEST(RunnerOutput, ANameThatAPassingRunLacksIsNotRequired) {
  const std::string brief = kPytest + "a.py ..\n==== warnings summary ====\na.py::old\n";
  EXPECT_TRUE(TriesAgain(brief + "FAILED a.py::b", brief));
  EXPECT_TRUE(TriesAgain("--- PASS: TestA\n--- FAIL: BenchmarkB", "--- PASS: TestA"));
  const std::string other = "test_a (a.A.test_a) ... ok\n", fixture = other + "======\nERROR: setUpClass (a.B)";
  EXPECT_TRUE(TriesAgain(fixture, "test_b (a.B.test_b) ... ok"));
  EXPECT_FALSE(TriesAgain(fixture, other));
}

TEST(RunnerOutput, OnlyANameThatChangesFromRunToRunStandsForAnother) {
  EXPECT_TRUE(TriesAgain("=== RUN   TestA/seed=11417", "--- PASS: TestA/seed=982345", "--- PASS: TestA/seed=7"));
  EXPECT_TRUE(TriesAgain("=== RUN   TestA/6efd10", "--- PASS: TestA/c4afad", "--- PASS: TestA/01b2e3"));
  EXPECT_FALSE(TriesAgain("=== RUN   TestA/size=4096", "--- PASS: TestA/size=1024"));
  EXPECT_FALSE(TriesAgain("=== RUN   TestA/size=4096", "--- PASS: TestA/seed=1", "--- PASS: TestA/seed=2"));
  EXPECT_FALSE(
      TriesAgain("=== RUN   TestA/case_1", "--- PASS: TestA/case_2", "--- PASS: TestA/case_2\n--- PASS: TestA/case_3"));
}

TEST(RunnerOutput, ASubtestOfUnittestIsTriedAgainUnlessItIsSkipped) {
  for (const std::string dots : {" ... ", "\nA docstring. ... "}) {
    const std::string test = "test_a (a.A.test_a)" + dots;
    const auto with = [&](int i, const char* verdict) {
      return absl::StrCat(test, "\n  test_a (a.A.test_a) (i=", i, ")", dots, verdict);
    };
    EXPECT_TRUE(TriesAgain(with(1, "FAIL"), test + "ok"));
    EXPECT_TRUE(TriesAgain(with(1, "FAIL"), with(2, "skipped 'slow'")));
    EXPECT_FALSE(TriesAgain(with(1, "FAIL"), with(1, "skipped 'flaky'")));
  }
}

TEST(RunnerOutput, TheReasonIsQuotedAlthoughOtherLinesFollow) {
  EXPECT_THAT(Of("    a.go:1: wrong\n    a.go:2: cleans up\n--- FAIL: TestA (0s)").reason, testing::HasSubstr("wrong"));
  EXPECT_EQ(Of("======\nERROR: test_a (a.A)\nOSError: down\n------").reason, " | OSError: down");
}

TEST(RunnerOutput, TotalsTellThatNothingWasTried) {
  for (const char* total :
       {"1 skipped, 2 deselected in 0.01s", "== 1 xfailed in 0.01s ==", "== 2 tests collected in 0.01s ==",
        "1 warning in 0.02s", "test result: ok. 0 passed; 0 failed", "1 test, 0 benchmarks",
        "This program contains tests written using Google Test. You can use the",
        "[----------] Global test environment set-up.\n[  PASSED  ] 6 tests.",
        "--- PASS: TestA (0s)\ntesting: warning: no tests to run\nPASS",
        "== test session starts ==\na.py::b \n== no tests ran in 0.01s ==", "ss\nRan 1 test in 0.1s\nOK (skipped=2)",
        "sx\nRan 2 tests in 0.1s\nOK (skipped=1, expected failures=1)"})
    EXPECT_TRUE(Of(total).roll.HasTriedNone()) << total;
  for (const char* total :
       {"", "1 passed, 1 skipped in 0.01s", "3 files skipped in 0.1s", "2 skipped in 0.52s were retried",
        "test result: ok. 2 passed;\ntest result: ok. 0 passed;", "[  PASSED  ] 6 tests.", "OK (3 tests)",
        "--- PASS: TestA (0s)\nPASS\ntesting: warning: no tests to run\nPASS",
        "s.\nRan 1 test in 0.1s\nOK (skipped=1)"})
    EXPECT_FALSE(Of(total).roll.HasTriedNone()) << total;
}

TEST(RunnerOutput, AParallelTestIsNotBlamedForAnother) {
  const std::string both = "=== RUN   TestA\n=== PAUSE TestA\n=== RUN   TestB\n=== PAUSE TestB\n=== CONT  TestA\n";
  EXPECT_EQ(Of(both).Culprit(), "TestA");
  EXPECT_EQ(Of(both + "panic: Fail in goroutine after TestC has completed").Culprit(), "TestC");
  EXPECT_EQ(Of(both + "=== CONT  TestB").Culprit(), "");
  EXPECT_EQ(Of("fatal error: deadlock\ngoroutine 7 [chan receive]:\ntesting.(*T).Parallel(0x1)\nshop.TestB(0x1)\n"
               "goroutine 8 [select]:\nshop.TestA(0x2)")
                .Culprit(),
            "TestA");
}

}  // namespace
}  // namespace runner_output_test
