// TestRoll: which tests have begun, have ended or were skipped, as far as their runner says so.
//
// It reads GoogleTest and Rust's tests, and the verbose output of go test, pytest and unittest. A test has the name
// that FailedTests would give it.
#pragma once

#include <cstdint>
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
  // Go lets such a test pass, and does not tell whether it has checks of its own.
  [[nodiscard]] bool HasSkippedAllSubtests() const;
  // Parallel subtests of Go seem unfinished until all have ended, even those that were skipped.
  [[nodiscard]] bool MayHideSkips() const;
  [[nodiscard]] bool counts_a_failure() const { return counts_a_failure_; }
  [[nodiscard]] bool has_total_of_go() const { return has_total_of_go_; }

 private:
  bool ReadGoOrGoogleTest(const std::string& line);
  void ReadPythonOrRust(const std::string& line);
  void ReadVerdict(const std::string& text);
  void ReadTotals(const std::string& line);
  void ReadTotalsOfPytest(const std::string& line);
  void ReadTotalsOfUnittest(const std::string& line);
  void Begin(const std::string& name);
  void End(const std::string& name, bool is_skipped);

  std::set<std::string> tried_, skipped_;
  std::set<std::string> continued_;      // the parallel tests of Go
  std::vector<std::string> unfinished_;  // in the order of their beginnings, without paused ones
  std::string last_;                     // of Python or Rust: the one whose verdict comes next
  std::string subtest_;                  // of unittest: likewise
  std::set<std::string> failed_subtests_;
  std::uint64_t tests_of_unittest_ = UINT64_MAX;
  bool has_totals_ = false, counts_a_pass_ = false, counts_a_failure_ = false;
  bool has_total_of_go_ = false, names_each_test_ = false, has_dot_ = false;
  bool is_in_list_ = false;  // of pytest or Rust: after the heading, and before the summary that repeats names
};

}  // namespace tools::programs
