// FailedTests: finds the names of the failed tests in the output of a test runner.
//
// These names never change a verdict, so they may come from any program. Add no further forms: a JUnit file names
// the tests of every runner.
//
// A runner ends with the same line, such as "FAILED (failures=1)", whichever test has failed. So only the names tell a
// new failure from a known one. They keep their digits, since test_1 and test_2 are different tests.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/findings/log_lines.h"
#include "tools/programs/runners/junit_file.h"

namespace tools::programs {

std::string WithoutColours(std::string_view printed);
// The beginning of "shop.py::test_pay[prices[0] - 1] PASSED", up to its verdict. Empty: the text has another form.
std::string IdOfPytest(const std::string& text);

class FailedTests {
 public:
  // `printed` is a line as the console keeps it.
  void Read(std::string_view printed);
  // The results of a JUnit file take the place of the names in the output.
  void Replace(const std::vector<JUnitCase>& cases);

  // Sorted, with commas. A fingerprint stands for the end of a long list. Empty: no known runner has named a test.
  [[nodiscard]] std::string Names() const;
  [[nodiscard]] const std::set<std::string>& all() const { return names_; }
  // The one that was named first. Its failure may be the cause of the others.
  [[nodiscard]] const std::string& first() const { return first_; }
  // That test, and then the first hundred others that failed. Empty if it has no name.
  [[nodiscard]] std::vector<std::string> After(const std::string& culprit) const;
  // The names, or else the shape of the line that says why the test failed. `log` is the end of the output.
  [[nodiscard]] std::string Signature(const LogExcerpt& log) const;

 private:
  std::set<std::string> names_;
  std::string first_;
  std::size_t form_ = SIZE_MAX;  // of those names; a runner may print each name in several forms
  std::string heading_;          // the last line that was not indented
  std::string complaint_;        // the last line that tells of a failure; neither of these two is a closing line
  std::string last_line_;
};

}  // namespace tools::programs
