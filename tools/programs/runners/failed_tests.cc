#include "tools/programs/runners/failed_tests.h"

#include <algorithm>
#include <array>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/core/fingerprint.h"
#include "sim/faults/pattern.h"

namespace tools::programs {
namespace {

constexpr std::size_t kMostFailedTests = 1000, kLongestListOfTests = 200, kDigitsOfListFingerprint = 8;

// A line that names a failed test. Its indentation does not count.
struct FailureForm {
  std::string_view before{};   // the line begins so; '#' stands for a number
  std::string_view needs{};    // a pattern that the rest must match
  std::string_view after{};    // the name ends here, or else with the line
  std::string_view heading{};  // the last line without indentation begins so
};

// The most distinctive forms come first.
constexpr std::array kFailureForms{
    FailureForm{"FAIL: ", " (*)", ")", "====="},                  // unittest: FAIL: test_money (shop.Shop.test_money)
    FailureForm{"FAILED ", ".py", " - "},                         // pytest: FAILED shop.py::test_money - assert 1 == 2
    FailureForm{"--- FAIL: ", "", " ("},                          // go test: --- FAIL: TestMoney (0.01s)
    FailureForm{"[  FAILED  ] ", ".", " "},                       // GoogleTest: [  FAILED  ] Shop.Money (3 ms)
    FailureForm{"", "", "", "failures:"},                         // cargo test, in its last list
    FailureForm{"test ", " ... FAILED", " ... "},                 // cargo test: test shop::money ... FAILED
    FailureForm{"", "Time elapsed*<<< ", " Time elapsed"},        // Maven: Shop.money -- Time elapsed: 1 s <<< FAILURE!
    FailureForm{"", " > * FAILED", " FAILED"},                    // Gradle: Shop > money() FAILED
    FailureForm{"JUnit ", ":", "", "Failures ("},                 // JUnit 5: JUnit Jupiter:Shop:money()
    FailureForm{"not ok # ", "", " # "},                          // TAP: not ok 2 - money
    FailureForm{"# - ", "", " (", "The following tests FAILED"},  // CTest: 2 - money (Failed)
    FailureForm{"___", " * ___", " ___"},                         // pytest without its summary: ____ test_money ____
    FailureForm{"#) ", "(*)"},                                    // JUnit 4: 1) money(Shop)
    FailureForm{"#) ", "::"},                                     // PHPUnit: 1) Shop::testMoney
};

std::string_view WithoutMargins(std::string_view text, std::string_view margin) {
  text.remove_prefix(std::min(text.find_first_not_of(margin), text.size()));
  return text.substr(0, text.find_last_not_of(margin) + 1);
}

// unittest and pytest call a test's exception an error, and Maven marks its lines.
std::string AsFailure(std::string_view line) {
  constexpr std::string_view kOfUnittest = "ERROR: ", kOfPytest = "ERROR ", kOfMaven = "[ERROR] ";
  line = WithoutMargins(line, " ");
  if (line.starts_with(kOfUnittest)) return "FAIL: " + std::string(line.substr(kOfUnittest.size()));
  if (line.starts_with(kOfPytest) && sim::MatchesPattern(".py::", line))
    return "FAILED " + std::string(line.substr(kOfPytest.size()));
  return std::string(line.substr(line.starts_with(kOfMaven) ? kOfMaven.size() : 0));
}

// Empty: the line has another form.
std::string NameOfTest(std::string_view line, const FailureForm& form) {
  for (const char wanted : form.before) {
    std::size_t size = line.starts_with(wanted) ? 1 : 0;
    if (wanted == '#') size = std::min(line.find_first_not_of("0123456789"), line.size());
    if (size == 0) return "";
    line.remove_prefix(size);
  }
  if (!sim::MatchesPattern(form.needs, line)) return "";
  if (!form.after.empty()) line = line.substr(0, line.find(form.after, IdOfPytest(std::string(line)).size()));
  const std::string_view margin = form.before == "___" ? " _" : form.before == "--- FAIL: " ? " " : " -,";
  return std::string(WithoutMargins(line, margin)) + (form.after == ")" ? ")" : "");
}

// It has only numbers and the words of totals: "Tests run: 2, Failures: 1".
bool IsClosingLine(std::string_view line) {
  constexpr std::string_view kWords =
      " assertions build case cases checks code done error errors example examples exit fail failed failing failure "
      "failures filtered "
      "finished ignored in measured ms of ok out pass passed passing ran result run runs seconds skipped skips some "
      "status "
      "suite suites summary test tests time total warning warnings ";
  const std::vector<std::string_view> words = FixedWordsOf(line);
  return line.starts_with("make: ***") || std::ranges::all_of(words, [&](std::string_view word) {
           return kWords.find(" " + absl::AsciiStrToLower(std::string(word)) + " ") != std::string_view::npos;
         });
}

}  // namespace

// The console shows the escape character as text. ECMA-48, section 8.3.117.
std::string WithoutColours(std::string_view printed) {
  constexpr std::string_view kIntroducer = R"(\x1b[)";
  std::string line(printed);
  for (std::size_t at = line.find(kIntroducer); at != std::string::npos; at = line.find(kIntroducer, at))
    line.erase(at, std::min(line.find_first_not_of("0123456789;", at + kIntroducer.size()), line.size()) - at + 1);
  return line;
}

std::string IdOfPytest(const std::string& text) {
  if (!absl::StrContains(text.substr(0, text.find(' ')), ".py::")) return "";
  std::size_t end = 0;
  int depth = 0;
  for (; end < text.size() && (depth > 0 || text[end] != ' '); ++end) {
    if (text[end] == '[' || text[end] == ']') depth += text[end] == '[' ? 1 : -1;
  }
  // A parameter's own brackets need not match.
  const std::size_t bracket = text.find("] ");
  return text.substr(0, depth > 0 && bracket != std::string::npos ? bracket + 1 : end);
}

void FailedTests::Read(std::string_view printed) {
  const std::string plain = WithoutColours(printed), line = AsFailure(plain);
  const bool is_total = line.starts_with("Tests run:");  // Maven gives it the form of a failure
  for (std::size_t place = 0; place < kFailureForms.size() && place <= form_ && !is_total; ++place) {
    const FailureForm& form = kFailureForms[place];
    const bool is_bare_name = form.before.empty() && form.needs.empty();
    if (!heading_.starts_with(form.heading) || (is_bare_name && !IsIndented(plain))) continue;
    const std::string name = NameOfTest(line, form);
    if (name.empty()) continue;
    if (place < form_) names_.clear();
    form_ = place;
    if (names_.empty()) first_ = name;
    if (names_.size() < kMostFailedTests) names_.insert(name);
  }
  if (!IsIndented(plain)) heading_ = plain;
  if (IsClosingLine(plain)) return;
  last_line_ = line;
  if (AlarmOf(plain) != Alarm::kNone || absl::StrContains(plain, "FAIL")) complaint_ = line;
}

void FailedTests::Replace(const std::vector<JUnitCase>& cases) {
  names_.clear();
  first_.clear();
  for (const JUnitCase& one : cases) {
    if (one.has_failed && names_.empty()) first_ = one.name;
    if (one.has_failed && names_.size() < kMostFailedTests) names_.insert(one.name);
  }
}

std::vector<std::string> FailedTests::After(const std::string& culprit) const {
  constexpr std::size_t kMostOthers = 100;
  if (culprit.empty()) return {};
  std::vector<std::string> tests{culprit};
  for (const std::string& name : names_) {
    if (name != culprit && tests.size() <= kMostOthers) tests.push_back(name);
  }
  return tests;
}

std::string FailedTests::Names() const {
  std::string list = absl::StrJoin(names_, ", ");
  if (list.size() <= kLongestListOfTests) return list;
  std::size_t end = kLongestListOfTests;
  while (end > 0 && !absl::ascii_isascii(list[end])) --end;  // never within a character
  return absl::StrCat(list.substr(0, end), "... ",
                      core::ToHex(core::FingerprintOf(list)).substr(0, kDigitsOfListFingerprint));
}

std::string FailedTests::Signature(const LogExcerpt& log) const {
  if (!names_.empty()) return Names();
  const std::string fatal = log.FatalLine();
  if (last_line_.empty() || !IsClosingLine(WithoutColours(fatal))) return sim::ShapeOf(fatal);
  return sim::ShapeOf(complaint_.empty() ? last_line_ : complaint_);
}

}  // namespace tools::programs
