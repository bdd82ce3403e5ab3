#include "tools/programs/clients/test_roll.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sim/pattern.h"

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

// Of "shop.py::test_pay[prices[0] + 1] PASSED".
std::string IdOfPytest(const std::string& text) {
  if (!absl::StrContains(text.substr(0, text.find(' ')), ".py::")) return "";
  std::size_t end = 0;
  for (int depth = 0; end < text.size() && (depth > 0 || text[end] != ' '); ++end) {
    if (text[end] == '[' || text[end] == ']') depth += text[end] == '[' ? 1 : -1;
  }
  return text.substr(0, end);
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

// A subtest's name may have a random number, or the path of a temporary folder.
std::string WithoutLongNumbers(std::string name) {
  constexpr std::size_t kLongestIndex = 3;
  constexpr const char* kDigits = "0123456789";
  for (std::size_t at = name.find_first_of(kDigits, WithoutSubtests(name).size()); at != std::string::npos;
       at = name.find_first_of(kDigits, at + 1)) {
    const std::size_t size = std::min(name.find_first_not_of(kDigits, at), name.size()) - at;
    if (size > kLongestIndex) name.replace(at, size, "#");
  }
  return name;
}

// Rust's --list ends with "2 tests, 0 benchmarks".
bool EndsListOfRust(const std::string& line) {
  return std::ranges::count(line, ' ') == 3 && HasAny(line, {" test, ", " tests, "}) &&
         (line.ends_with(" benchmark") || line.ends_with(" benchmarks"));
}

// unittest names a fixture, such as "setUpClass (shop.Shop)", only if it fails.
bool IsFixture(const std::string& name) {
  return (name.starts_with("setUp") || name.starts_with("tearDown")) && name.ends_with(')') &&
         absl::StrContains(name, '(');
}

}  // namespace
}  // namespace test_roll

void TestRoll::Read(const std::string& line) {
  if (!ReadGoOrGoogleTest(line)) ReadPythonOrRust(line);
  ReadTotals(line);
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
      is_in_list_ ? test_roll::IdOfPytest(is_of_worker ? line.substr(line.rfind(' ', line.find(".py::")) + 1) : line)
                  : "";
  if (is_in_list_ && line.starts_with("test ") && HasAny(line, {" ... "}))  // Rust: "test shop::pay ... ok"
    id = test_roll::WordAfter(line, {"test "});
  if (id.empty()) id = test_roll::NameOfUnittest(line);
  if (id.empty()) return ReadVerdict(line);
  std::erase(unfinished_, last_);
  Begin(last_ = id.substr(0, id.find(" - ")));  // pytest's list of failures puts that after a name
  ReadVerdict(is_of_worker ? line.substr(0, line.find(id)) : line.substr(line.find(id) + id.size()));
}

// The test's own output may precede its verdict, and may have such words too. So pytest's last verdict counts.
// In unittest, a further one is that of a doctest or a fixture.
void TestRoll::ReadVerdict(const std::string& text) {
  using test_roll::HasAny;
  if (last_.empty() || text.starts_with("  ")) return;  // unittest indents its subtests
  if (absl::StrContains(last_, ".py::")) {
    const bool is_skipped = HasAny(text, {"SKIPPED", "XFAIL", "XPASS"});
    if (is_in_list_ && (is_skipped || HasAny(text, {"PASSED", "FAILED", "ERROR"}))) End(last_, is_skipped);
    return;
  }
  const std::string dotted = "... " + text + "\n";
  const bool is_skipped = HasAny(dotted, {"... skipped '", "... skipped \"", "... expected failure", "... ignored"});
  if (is_skipped || HasAny(dotted, {"... ok\n", "... FAIL\n", "... FAILED\n", "... ERROR\n"}))
    End(std::exchange(last_, ""), is_skipped);
}

void TestRoll::ReadTotals(const std::string& line) {
  if (line.starts_with("Ran ")) tests_of_unittest_ = test_roll::WordAfter(line, {"Ran "});
  // pytest: "==== 1 passed, 1 skipped in 0.01s ====", and with -q the same without the frame.
  const std::string bare = line.substr(std::min(line.find_first_not_of("= "), line.size()));
  const std::string counted = bare.substr(bare.find(' ') + 1);
  const bool is_of_pytest = sim::MatchesPattern(" in *.*s", bare) &&
                            (bare.starts_with("no tests ran") ||
                             (absl::ascii_isdigit(bare[0]) &&
                              std::ranges::any_of(test_roll::Marks{"passed", "skipped", "deselected", "xfailed",
                                                                   "test collected", "tests collected"},
                                                  [&](const char* word) { return counted.starts_with(word); })));
  if (is_of_pytest || line == "PASS" || line.starts_with("[==========]") || line.starts_with("Ran ") ||
      line.starts_with("test result: "))
    unfinished_.clear();
  const std::string passes = test_roll::WordAfter(line, {"test result: ok. ", "[  PASSED  ] "});
  if ((is_of_pytest && absl::StrContains(bare, " passed")) || (!passes.empty() && passes != "0")) counts_a_pass_ = true;
  if (is_of_pytest || passes == "0" || line.starts_with("testing: warning: no tests to run") ||
      line.starts_with("Ran 0 tests") || line == "OK (skipped=" + tests_of_unittest_ + ")" ||
      test_roll::EndsListOfRust(line))
    has_totals_ = true;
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
  for (const std::string& name : failed) {
    // Go does not say whether an earlier subtest of a stuck test was skipped.
    const bool may_be_skipped = name != test_roll::WithoutSubtests(name) && std::ranges::count(unfinished_, name) > 0 &&
                                name != unfinished_.back() && !continued_.contains(name);
    const bool is_named = tried_.contains(name) || (test_roll::IsFixture(name) && !tried_.empty());
    if (is_named && !may_be_skipped && names.suspects.size() < kMostSuspects) names.suspects.push_back(name);
  }
  return names;
}

bool HasTried(const sim::programs::TestNames& names, const std::string& suspect) {
  if (names.tried.contains(suspect) || names.skipped.contains(suspect)) return names.tried.contains(suspect);
  if (test_roll::IsFixture(suspect)) {
    const std::string scope = suspect.substr(suspect.find('('), suspect.size() - suspect.find('(') - 1);
    return std::ranges::any_of(names.tried, [&](const std::string& one) {
      return absl::StrContains(one, scope + ".") || one.ends_with(scope + ")");
    });
  }
  return std::ranges::count(names.tried, test_roll::WithoutLongNumbers(suspect), test_roll::WithoutLongNumbers) > 0;
}

}  // namespace tools::programs
