// The lines of a test runner name the failed, skipped and unfinished tests.
#include "tools/programs/clients/runner_output.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_split.h"
#include "gmock/gmock.h"

namespace runner_output_test {
namespace {

using tools::programs::RunnerOutput;

const std::string kPytest = "==== test session starts ====\n";

RunnerOutput Of(const std::string& text) {
  RunnerOutput output;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) output.Read(std::string(line));
  return output;
}

bool TriesAgain(const std::string& failure, const std::string& later) {
  return std::ranges::all_of(Of(failure).Names().suspects, [&](const std::string& test) {
    return tools::programs::HasTried(Of(later).Names(), test);
  });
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
  EXPECT_TRUE(TriesAgain("=== RUN   TestA/seed=11417", "--- PASS: TestA/seed=982345"));
  EXPECT_FALSE(TriesAgain("=== RUN   TestA/case_1", "--- PASS: TestA/case_2"));
  const std::string other = "test_a (a.A.test_a) ... ok\n", fixture = other + "======\nERROR: setUpClass (a.B)";
  EXPECT_TRUE(TriesAgain(fixture, "test_b (a.B.test_b) ... ok"));
  EXPECT_FALSE(TriesAgain(fixture, other));
}

TEST(RunnerOutput, TheReasonIsQuotedAlthoughOtherLinesFollow) {
  EXPECT_THAT(Of("    a.go:1: wrong\n    a.go:2: cleans up\n--- FAIL: TestA (0s)").reason, testing::HasSubstr("wrong"));
  EXPECT_EQ(Of("======\nERROR: test_a (a.A)\nOSError: down\n------").reason, " | OSError: down");
}

TEST(RunnerOutput, TotalsTellThatNothingWasTried) {
  for (const char* total :
       {"1 skipped, 2 deselected in 0.01s", "== 1 xfailed in 0.01s ==", "== 2 tests collected in 0.01s ==",
        "test result: ok. 0 passed; 0 failed", "1 test, 0 benchmarks"})
    EXPECT_TRUE(Of(total).roll.HasTriedNone()) << total;
  for (const char* total : {"", "1 passed, 1 skipped in 0.01s", "3 files skipped in 0.1s",
                            "test result: ok. 2 passed;\ntest result: ok. 0 passed;"})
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
