// TestRoll: which tests have begun, have ended or were skipped, as far as their runner says so.
//
// It reads GoogleTest and Rust's tests, and the verbose output of go test, pytest and unittest. A test has the name
// that FailedTests would give it.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/programs/report.h"

namespace tools::programs {

class TestRoll {
 public:
  // The line has no colours.
  void Read(const std::string& line);

  // The test that has begun and not ended, without its subtests. Empty: there is none, or there are several.
  [[nodiscard]] std::string Running() const;
  [[nodiscard]] const std::vector<std::string>& unfinished() const { return unfinished_; }
  [[nodiscard]] sim::programs::TestNames Names(std::set<std::string> failed) const;
  [[nodiscard]] bool HasTriedNone() const {
    return tried_.empty() && !counts_a_pass_ && (!skipped_.empty() || has_totals_);
  }

 private:
  bool ReadGoOrGoogleTest(const std::string& line);
  void ReadPythonOrRust(const std::string& line);
  void ReadVerdict(const std::string& text);
  void ReadTotals(const std::string& line);
  void Begin(const std::string& name);
  void End(const std::string& name, bool is_skipped);

  std::set<std::string> tried_, skipped_;
  std::set<std::string> continued_;      // the parallel tests of Go
  std::vector<std::string> unfinished_;  // in the order of their beginnings, without paused ones
  std::string last_;                     // of Python or Rust: the one whose verdict comes next
  std::string tests_of_unittest_;        // their number
  bool has_totals_ = false, counts_a_pass_ = false;
  bool is_in_list_ = false;  // of pytest or Rust: after the heading, and before the summary that repeats names
};

// Whether a run has tried a suspect of another run.
bool HasTried(const sim::programs::TestNames& names, const std::string& suspect);

}  // namespace tools::programs
