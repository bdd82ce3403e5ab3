#include "tools/programs/runners/test_roll.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/pattern.h"
#include "tools/programs/runners/failed_tests.h"

namespace tools::programs {
namespace test_roll {
namespace {

using Marks = std::initializer_list<const char*>;

constexpr std::size_t kMostTests = 100'000, kMostUnfinished = 1000;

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

// Of "test_pay (shop.Shop.test_pay) ... ok". A docstring stands before the dots, on a line of its own.
std::string NameOfUnittest(const std::string& line) {
  const std::string name = line.substr(0, line.find(" ... "));
  const bool has_form =
      name.ends_with(')') && std::ranges::count(name, ' ') == 1 && sim::MatchesPattern(" (*.*)", name);
  return has_form && name.starts_with("test") && !absl::ascii_isdigit(name[name.find('(') + 1]) ? name : "";
}

std::string WithoutSubtests(const std::string& name) {
  const bool is_of_go = name.starts_with("Test") || name.starts_with("Fuzz");
  return is_of_go && !absl::StrContains(name, ".py::") ? name.substr(0, name.find('/')) : name;
}

// Rust's --list ends with "2 tests, 0 benchmarks".
bool EndsListOfRust(const std::string& line) {
  return std::ranges::count(line, ' ') == 3 && HasAny(line, {" test, ", " tests, "}) &&
         (line.ends_with(" benchmark") || line.ends_with(" benchmarks"));
}

// The sum in unittest's "OK (skipped=2, expected failures=1)", or the number in its "Ran 3".
std::uint64_t SumOfCounts(const std::string& text) {
  std::uint64_t sum = 0;
  for (const absl::string_view word : absl::StrSplit(text, absl::ByAnyChar(" =,)"))) {
    if (std::uint32_t count = 0; absl::SimpleAtoi(word, &count)) sum += count;
  }
  return sum;
}

// "==== 1 passed, 1 skipped in 0.01s ====", and with -q the same without the frame.
bool IsTotalOfPytest(const std::string& line) {
  const std::string bare = line.substr(std::min(line.find_first_not_of("= "), line.size()));
  const std::string counted = bare.substr(bare.find(' ') + 1);
  const Marks words{"passed",  "failed", "skipped",        "deselected",     "xfailed",
                    "xpassed", "error",  "test collected", "tests collected"};
  return sim::MatchesPattern(" in *.*s", bare) &&
         (bare.starts_with("no tests ran") ||
          (absl::ascii_isdigit(bare[0]) &&
           std::ranges::any_of(words, [&](const char* word) { return counted.starts_with(word); })));
}

}  // namespace
}  // namespace test_roll

void TestRoll::Read(const std::string& line) {
  if (!ReadGoOrGoogleTest(line)) ReadPythonOrRust(line);
  ReadTotals(line);
  ReadTotalsOfPytest(line);
  ReadTotalsOfUnittest(line);
}

void TestRoll::Begin(const std::string& name) {
  if (tried_.size() < test_roll::kMostTests) tried_.insert(name);
  if (unfinished_.size() == test_roll::kMostUnfinished) unfinished_.erase(unfinished_.begin());
  unfinished_.push_back(name);
}

void TestRoll::End(const std::string& name, bool is_skipped) {
  std::erase(unfinished_, name);
  (is_skipped ? tried_ : skipped_).erase(name);
  std::set<std::string>& names = is_skipped ? skipped_ : tried_;
  if (names.size() < test_roll::kMostTests) names.insert(name);
}

// Go prints the verdicts of subtests only after that of their test. A brief output names only the failures.
bool TestRoll::ReadGoOrGoogleTest(const std::string& line) {
  using test_roll::WordAfter;
  const std::string begun = WordAfter(line, {"[ RUN      ] ", "=== RUN   ", "=== CONT  "});
  const std::string passed = WordAfter(line, {"[       OK ] ", "--- PASS: "});
  const std::string skipped = WordAfter(line, {"[  SKIPPED ] ", "--- SKIP: "});
  const std::string stopped = WordAfter(line, {"[  FAILED  ] ", "--- FAIL: ", "=== PAUSE "});
  if (absl::StrContains(line, "=== CONT") && continued_.size() < test_roll::kMostTests) continued_.insert(begun);
  if (!begun.empty()) Begin(begun);
  if (!passed.empty()) End(passed, false);
  if (!skipped.empty()) End(skipped, true);
  if (!stopped.empty()) std::erase(unfinished_, stopped);
  return !(begun + passed + skipped + stopped).empty();
}

void TestRoll::ReadPythonOrRust(const std::string& line) {
  using test_roll::HasAny;
  if (HasAny(line, {"= test session starts ="}) ||
      (line.starts_with("running ") && absl::ascii_isdigit(line[line.find(' ') + 1]) && HasAny(line, {" test"})))
    is_in_list_ = true;
  if (line.starts_with("==") && HasAny(line, {" summary ", "= FAILURES =", "= ERRORS =", "= PASSES ="}))
    is_in_list_ = false;

  // pytest-xdist announces each test, and then prints "[gw0] [ 50%] PASSED shop.py::test_pay".
  const bool is_of_worker = line.starts_with("[gw");
  std::string id =
      is_in_list_ ? IdOfPytest(is_of_worker ? line.substr(line.rfind(' ', line.find(".py::")) + 1) : line) : "";
  if (is_in_list_ && line.starts_with("test ") && HasAny(line, {" ... "}))  // Rust: "test shop::pay ... ok"
    id = test_roll::WordAfter(line, {"test "});
  if (id.empty()) id = test_roll::NameOfUnittest(line);
  if (id.empty()) return ReadVerdict(line);
  std::erase(unfinished_, last_);
  Begin(last_ = id);
  subtest_.clear();
  ReadVerdict(is_of_worker ? line.substr(0, line.find(id)) : line.substr(line.find(id) + id.size()));
}

// The test's own output may precede its verdict, and may have such words too. So pytest's last verdict counts.
// In unittest, a further one is that of a doctest or a fixture.
void TestRoll::ReadVerdict(const std::string& text) {
  using test_roll::HasAny;
  if (last_.empty()) return;
  // unittest indents a subtest, and names it only if it does not pass: "  test_pay (shop.Shop.test_pay) (i=1) ... FAIL"
  if (text.starts_with("  " + last_ + " ")) {
    subtest_ = text.substr(0, text.find(" ... ")).substr(2);
  } else if (text.starts_with("  ")) {
    return;
  }
  if (absl::StrContains(last_, ".py::")) {
    const bool is_skipped = HasAny(text, {"SKIPPED", "XFAIL", "XPASS"});
    if (is_in_list_ && (is_skipped || HasAny(text, {"PASSED", "FAILED", "ERROR"}))) End(last_, is_skipped);
    return;
  }
  const std::string dotted = "... " + text + "\n";
  const bool is_skipped = HasAny(dotted, {"... skipped '", "... skipped \"", "... expected failure", "... ignored"});
  if (!is_skipped && !HasAny(dotted, {"... ok\n", "... FAIL\n", "... FAILED\n", "... ERROR\n"})) return;
  if (!subtest_.empty() && !is_skipped && failed_subtests_.size() < test_roll::kMostTests)
    failed_subtests_.insert(subtest_);
  End(std::exchange(subtest_.empty() ? last_ : subtest_, ""), is_skipped);
}

void TestRoll::ReadTotals(const std::string& line) {
  if (line == "PASS" || line.starts_with("[==========]") || line.starts_with("test result: ")) unfinished_.clear();
  // If a filter matches none of its subtests, a test of Go passes before this warning.
  const bool matches_none = line.starts_with("testing: warning: no tests to run");
  if (matches_none && !has_total_of_go_) tried_.clear();
  if (line.ends_with("PASS")) has_total_of_go_ = true;
  if (line.starts_with("--- FAIL: ") || line.starts_with("[  FAILED  ] ") || line.starts_with("test result: FAILED"))
    counts_a_failure_ = true;
  // GoogleTest counts the tests as passed if their environment has skipped them all.
  if (line.ends_with("] Global test environment set-up.")) names_each_test_ = true;
  const std::string passes = test_roll::WordAfter(line, {"test result: ok. ", "[  PASSED  ] "});
  if (!passes.empty() && passes != "0" && !names_each_test_) counts_a_pass_ = true;
  if (!passes.empty() || matches_none || test_roll::EndsListOfRust(line) ||
      line.starts_with("This program contains tests written using Google Test."))  // its answer to a wrong option
    has_totals_ = true;
}

void TestRoll::ReadTotalsOfPytest(const std::string& line) {
  using test_roll::HasAny;
  if (line.starts_with("!") && HasAny(line, {" _pytest.outcomes.Exit"}) && !last_.empty()) Begin(last_);
  if (!test_roll::IsTotalOfPytest(line)) return;
  unfinished_.clear();
  if (HasAny(line, {" passed"})) counts_a_pass_ = true;
  if (HasAny(line, {" failed", " error"})) {
    // pytest leaves out a count of 0, but other programs print such lines too.
    if (!HasAny(" " + line, {" 0 "})) counts_a_failure_ = true;
    return;
  }
  has_totals_ = true;
  // --setup-plan names each test, and runs none.
  if (!counts_a_pass_) std::erase_if(tried_, [](const std::string& name) { return absl::StrContains(name, ".py::"); });
}

// A class that is skipped as a whole counts as a skip, and not as a test. Then only a dot shows that a test has passed.
void TestRoll::ReadTotalsOfUnittest(const std::string& line) {
  if (absl::StrContains(line, ".") && line.find_first_not_of(".sx") == std::string::npos) has_dot_ = true;
  if (line.starts_with("FAILED (failures=") || line.starts_with("FAILED (errors=")) counts_a_failure_ = true;
  if (line.starts_with("Ran ")) {
    tests_of_unittest_ = test_roll::SumOfCounts(line.substr(0, line.find(" test")));
    unfinished_.clear();
  }
  if (line.starts_with("Ran 0 tests") ||
      (line.starts_with("OK (") && test_roll::SumOfCounts(line) >= tests_of_unittest_ && !has_dot_))
    has_totals_ = true;
}

bool TestRoll::HasSkippedAllSubtests() const {
  const auto has_skipped_subtest = [this](const std::string& name) {
    const auto next = skipped_.lower_bound(name + "/");
    return next != skipped_.end() && next->starts_with(name + "/");
  };
  return !tried_.empty() && std::ranges::all_of(tried_, has_skipped_subtest);
}

bool TestRoll::MayHideSkips() const {
  return std::ranges::any_of(unfinished_, [this](const std::string& name) {
    return continued_.contains(name) && name != test_roll::WithoutSubtests(name);
  });
}

std::string TestRoll::Running() const {
  if (unfinished_.empty()) return "";
  std::string test = test_roll::WithoutSubtests(unfinished_.back());
  if (!std::ranges::all_of(unfinished_,
                           [&](const std::string& one) { return test_roll::WithoutSubtests(one) == test; }))
    return "";
  return test;
}

sim::programs::TestNames TestRoll::Names(std::set<std::string> failed) const {
  constexpr std::size_t kMostSuspects = 100;
  sim::programs::TestNames names{tried_, skipped_};
  failed.insert(unfinished_.begin(), unfinished_.end());
  failed.insert(failed_subtests_.begin(), failed_subtests_.end());
  for (const std::string& name : failed) {
    // Go does not say whether an earlier subtest of a stuck test was skipped.
    const bool may_be_skipped = name != test_roll::WithoutSubtests(name) && std::ranges::count(unfinished_, name) > 0 &&
                                name != unfinished_.back() && !continued_.contains(name);
    const bool is_named = tried_.contains(name) || (IsFixture(name) && !tried_.empty());
    if (is_named && !may_be_skipped && names.suspects.size() < kMostSuspects) names.suspects.push_back(name);
  }
  return names;
}

}  // namespace tools::programs
