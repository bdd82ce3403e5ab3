#include "tools/programs/runners/runner_readers.h"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "protocols/core/check.h"
#include "sim/faults/pattern.h"
#include "tools/programs/runners/failed_tests.h"

namespace tools::programs {
namespace runner_readers {
namespace {

using Marks = std::initializer_list<const char*>;

bool HasAny(const std::string& line, Marks marks) {
  return std::ranges::any_of(marks, [&](const char* mark) { return absl::StrContains(line, mark); });
}

// The word after one of the marks. A test's output may lack its last line break, so a mark may stand anywhere.
std::string WordAfter(const std::string& line, Marks marks) {
  for (const std::string_view mark : marks) {
    if (const std::size_t at = line.find(mark); at != std::string::npos) {
      const std::string rest = line.substr(at + mark.size());
      return rest.substr(0, std::min(rest.find(' '), mark.starts_with('[') ? rest.find(',') : rest.size()));
    }
  }
  return "";
}

// Go prints the verdicts of subtests only after that of their test. Without -test.v, it names only the failures.
class GoReader final : public RunnerReader {
 public:
  void Read(const std::string& line, TestRoll& roll) override {
    if (const std::string name = WordAfter(line, {"=== RUN   "}); !name.empty()) return roll.Begin(name);
    if (const std::string name = WordAfter(line, {"=== CONT  "}); !name.empty()) return roll.Continue(name);
    if (const std::string name = WordAfter(line, {"--- PASS: "}); !name.empty()) return EndTest(name, false, roll);
    if (const std::string name = WordAfter(line, {"--- SKIP: "}); !name.empty()) return EndTest(name, true, roll);
    if (const std::string name = WordAfter(line, {"--- FAIL: ", "=== PAUSE "}); !name.empty()) return roll.Stop(name);
    // If a filter matches none of its subtests, a test passes before this warning.
    if (line.starts_with("testing: warning: no tests to run")) {
      if (!roll.has_totals()) roll.ForgetTried();
      names_its_tests_ = true;
      roll.Close({});
    }
    // The last output of a test may precede the total on its line.
    if (line == "FAIL" || line == "PASS" || (line.ends_with("PASS") && roll.unfinished().empty()))
      roll.Close({.has_pass = !std::exchange(names_its_tests_, false), .has_failure = line == "FAIL"});
  }

 private:
  void EndTest(const std::string& name, bool is_skipped, TestRoll& roll) {
    names_its_tests_ = true;
    roll.End(name, is_skipped);
  }

  bool names_its_tests_ = false;  // then PASS does not show that one has run
};

class GoogleTestReader final : public RunnerReader {
 public:
  void Read(const std::string& line, TestRoll& roll) override {
    if (const std::string name = WordAfter(line, {"[ RUN      ] "}); !name.empty()) return roll.Begin(name);
    if (const std::string name = WordAfter(line, {"[       OK ] "}); !name.empty()) return roll.End(name, false);
    // The summary counts before it names: "[  SKIPPED ] 1 test, listed below:"
    if (const std::string name = WordAfter(line, {"[  SKIPPED ] "}); absl::StrContains(name, '.'))
      return roll.End(name, true);
    if (const std::string name = WordAfter(line, {"[  FAILED  ] "}); !name.empty())
      return line.ends_with(", listed below:") ? roll.Close({.has_failure = true}) : roll.Stop(name);
    // It counts the tests as passed if their environment has skipped them all. A brief output lacks this line.
    if (line.ends_with("] Global test environment set-up.")) names_each_test_ = true;
    if (const std::string passes = WordAfter(line, {"[  PASSED  ] "}); !passes.empty())
      roll.Close({.has_pass = passes != "0" && !names_each_test_});
    if (line.starts_with("This program contains tests written using Google Test.")) roll.Close({});  // a wrong option
  }

 private:
  bool names_each_test_ = false;
};

// Rust and unittest print "NAME ... VERDICT". The test's own output may push the verdict to a later line.
// True: the test was skipped. Nothing: the text has no verdict.
std::optional<bool> VerdictAfterDots(const std::string& text) {
  const std::string dotted = "... " + text + "\n";
  if (HasAny(dotted, {"... skipped '", "... skipped \"", "... expected failure", "... ignored"})) return true;
  if (HasAny(dotted, {"... ok\n", "... FAIL\n", "... FAILED\n", "... ERROR\n"})) return false;
  return std::nullopt;
}

// Begins the test in the place of the last one, and returns the rest of its line.
std::string BeginNext(const std::string& name, const std::string& line, std::string& last, TestRoll& roll) {
  roll.Stop(last);
  roll.Begin(last = name);
  return line.substr(line.find(name) + name.size());
}

class RustReader final : public RunnerReader {
 public:
  void Read(const std::string& line, TestRoll& roll) override {
    if (line.starts_with("test result: ")) {
      const std::string passes = WordAfter(line, {"test result: ok. "});
      return roll.Close({.has_pass = !passes.empty() && passes != "0", .has_failure = passes.empty()});
    }
    // --list ends with "2 tests, 0 benchmarks".
    if (std::ranges::count(line, ' ') == 3 && HasAny(line, {" test, ", " tests, "}) &&
        (line.ends_with(" benchmark") || line.ends_with(" benchmarks")))
      return roll.Close({});
    const std::string name = line.starts_with("test ") && HasAny(line, {" ... "}) ? WordAfter(line, {"test "}) : "";
    const std::optional<bool> is_skipped = VerdictAfterDots(name.empty() ? line : BeginNext(name, line, last_, roll));
    if (is_skipped && !last_.empty()) roll.End(std::exchange(last_, ""), *is_skipped);
  }

 private:
  std::string last_;  // its verdict comes next
};

class PytestReader final : public RunnerReader {
 public:
  void Read(const std::string& line, TestRoll& roll) override {
    if (HasAny(line, {"= test session starts ="})) is_in_list_ = true;
    if (line.starts_with("==") && HasAny(line, {" summary ", "= FAILURES =", "= ERRORS =", "= PASSES ="}))
      is_in_list_ = false;
    if (line.starts_with("!") && HasAny(line, {" _pytest.outcomes.Exit"})) was_stopped_ = !last_.empty();
    if (IsTotal(line)) {
      const TestRoll::Totals totals{HasAny(line, {" passed"}), HasAny(line, {" failed", " error"})};
      if (!totals.has_pass && !totals.has_failure) roll.ForgetTried();  // --setup-plan names each test, and runs none
      if (HasAny(line, {" rerun", " retried"})) roll.Retry(rerun_);
      roll.Close(totals);
    } else if (sim::MatchesPattern(" failed (* runs remaining out of *).", line)) {  // the plugin `flaky`
      roll.Retry(roll.NameEndingIn("::" + line.substr(0, line.find(" failed ("))));
    } else if (is_in_list_) {
      ReadList(line, roll);
    }
    if (was_stopped_ && roll.unfinished().empty()) roll.Begin(last_);
  }

 private:
  // "==== 1 passed, 1 skipped in 0.01s ====", and with -q the same without the frame. After a minute, " (0:01:01)"
  // follows.
  static bool IsTotal(const std::string& line) {
    const std::size_t begin = line.find_first_not_of("= "), in = line.rfind(" in ");
    if (in == std::string::npos || in < begin) return false;
    const std::string time = line.substr(in + 4);
    const auto is_count = [](absl::string_view part) {
      if (absl::StartsWith(part, "no tests ")) return true;
      return !part.empty() && absl::ascii_isdigit(part[0]) &&
             (std::ranges::count(part, ' ') == 1 || absl::StrContains(part, "test"));
    };
    const std::vector<absl::string_view> parts =
        absl::StrSplit(absl::string_view(line).substr(begin, in - begin), ", ");
    return sim::MatchesPattern(".*s", time) && time.find_first_not_of("0123456789.s(:) =") == std::string::npos &&
           std::ranges::all_of(parts, is_count) &&
           HasAny(line, {" passed", " failed", " skipped", " deselected", " xfailed", " xpassed", " error", " warning",
                         " collected", "no tests ran"});
  }

  // pytest-xdist announces each test, and then prints "[gw0] [ 50%] PASSED shop.py::test_pay". A test's own output may
  // have the words of verdicts too, so the last one counts.
  void ReadList(const std::string& line, TestRoll& roll) {
    const bool is_of_worker = line.starts_with("[gw");
    const std::string id = IdOfPytest(is_of_worker ? line.substr(line.rfind(' ', line.find(".py::")) + 1) : line);
    std::string verdict = id.empty() ? line : BeginNext(id, line, last_, roll);
    if (is_of_worker && !id.empty()) verdict = line.substr(0, line.find(id));
    if (last_.empty() || verdict.starts_with("  ")) return;
    if (HasAny(verdict, {"RERUN", "RETRY"}) && rerun_.empty()) rerun_ = last_;
    const bool is_skipped = HasAny(verdict, {"SKIPPED", "XFAIL", "XPASS"});
    if (is_skipped || HasAny(verdict, {"PASSED", "FAILED", "ERROR"})) roll.End(last_, is_skipped);
  }

  std::string last_;
  std::string rerun_;         // a test may print that word itself, so it counts only if the total has a rerun
  bool is_in_list_ = false;   // after the heading, and before the summary that repeats names
  bool was_stopped_ = false;  // a test has called pytest.exit
};

class UnittestReader final : public RunnerReader {
 public:
  void Read(const std::string& line, TestRoll& roll) override {
    if (absl::StrContains(line, ".") && line.find_first_not_of(".sx") == std::string::npos) has_dot_ = true;
    if (line.starts_with("Ran ") && sim::MatchesPattern(" test* in *s", line)) {
      ran_ = SumOfCounts(line.substr(0, line.find(" test")));
    } else if (ran_ && !line.empty()) {
      // A class that is skipped as a whole counts as a skip, and not as a test. Then only a dot shows that a test has
      // passed.
      const bool has_failure = line.starts_with("FAILED (");
      roll.Close({.has_pass = !has_failure && (SumOfCounts(line) < *ran_ || (has_dot_ && *ran_ > 0)),
                  .has_failure = has_failure});
      ran_.reset();
    } else if (const std::string name = NameOf(line); !name.empty()) {
      subtest_.clear();
      ReadVerdict(BeginNext(name, line, last_, roll), roll);
    } else {
      ReadVerdict(line, roll);
    }
  }

 private:
  // Of "test_pay (shop.Shop.test_pay) ... ok". A docstring stands before the dots, on a line of its own.
  static std::string NameOf(const std::string& line) {
    const std::string name = line.substr(0, line.find(" ... "));
    const bool has_form =
        name.ends_with(')') && std::ranges::count(name, ' ') == 1 && sim::MatchesPattern(" (*.*)", name);
    return has_form && name.starts_with("test") && !absl::ascii_isdigit(name[name.find('(') + 1]) ? name : "";
  }

  // The sum in "OK (skipped=2, expected failures=1)", or the number in "Ran 3".
  static std::uint64_t SumOfCounts(const std::string& text) {
    std::uint64_t sum = 0;
    for (const absl::string_view word : absl::StrSplit(text, absl::ByAnyChar(" =,)"))) {
      if (std::uint32_t count = 0; absl::SimpleAtoi(word, &count)) sum += count;
    }
    return sum;
  }

  // A subtest is indented, and named only if it does not pass: "  test_pay (shop.Shop.test_pay) (i=1) ... FAIL".
  // A further verdict after that of a test is that of a doctest or a fixture.
  void ReadVerdict(const std::string& text, TestRoll& roll) {
    if (last_.empty()) return;
    if (text.starts_with("  " + last_ + " ")) {
      subtest_ = text.substr(0, text.find(" ... ")).substr(2);
    } else if (text.starts_with("  ")) {
      return;
    }
    const std::optional<bool> is_skipped = VerdictAfterDots(text);
    if (!is_skipped) return;
    if (!subtest_.empty() && !*is_skipped) roll.FailSubtest(subtest_);
    roll.End(std::exchange(subtest_.empty() ? last_ : subtest_, ""), *is_skipped);
  }

  std::string last_, subtest_;        // the verdict of each comes next
  std::optional<std::uint64_t> ran_;  // until the line of the result
  bool has_dot_ = false;
};

}  // namespace
}  // namespace runner_readers

std::unique_ptr<RunnerReader> MakeRunnerReader(Component runner) {
  if (runner == Component::kGoTest) return std::make_unique<runner_readers::GoReader>();
  if (runner == Component::kGoogleTest) return std::make_unique<runner_readers::GoogleTestReader>();
  if (runner == Component::kRustTest) return std::make_unique<runner_readers::RustReader>();
  if (runner == Component::kPytest) return std::make_unique<runner_readers::PytestReader>();
  CHECK(runner == Component::kUnittest);
  return std::make_unique<runner_readers::UnittestReader>();
}

}  // namespace tools::programs
