// TestRoll: which tests have begun, have ended or were skipped, as far as their runner says so.
//
// The reader of a known runner fills it (runner_readers.h), or else a JUnit file. A test has the name that FailedTests
// would give it.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/programs/report.h"

namespace tools::programs {

class TestRoll {
 public:
  static constexpr std::size_t kMostTests = 100'000;

  // A test may run a runner of its own, so only the last totals tell whether a test has failed.
  struct Totals {
    bool has_pass = false;
    bool has_failure = false;
  };

  void Begin(const std::string& name);
  void End(const std::string& name, bool is_skipped);
  // The test has failed or paused.
  void Stop(const std::string& name) { std::erase(unfinished_, name); }
  // These two are for the parallel tests of Go, and the subtests of unittest.
  void Continue(const std::string& name);
  void FailSubtest(const std::string& name);
  // An attempt has failed, and the runner repeats the test. The name may be empty.
  void Retry(const std::string& name) { retried_ = retried_.value_or("").empty() ? name : *retried_; }
  // The runner has named these tests without running them.
  void ForgetTried() { tried_.clear(); }
  void Close(Totals totals);

  // The test that has begun and not ended, without its subtests. Empty: there is none, or there are several.
  [[nodiscard]] std::string Running() const;
  // Of the first test that was tried and ends so. Empty: there is none.
  [[nodiscard]] std::string NameEndingIn(const std::string& end) const;
  [[nodiscard]] const std::vector<std::string>& unfinished() const { return unfinished_; }
  [[nodiscard]] sim::programs::TestNames Names(std::set<std::string> failed) const;
  [[nodiscard]] bool is_blank() const { return tried_.empty() && skipped_.empty() && !has_totals_; }
  [[nodiscard]] bool HasTriedNone() const {
    return tried_.empty() && !counts_a_pass_ && !counts_a_failure_ && (!skipped_.empty() || has_totals_);
  }
  // Go lets such a test pass, and does not tell whether it has checks of its own.
  [[nodiscard]] bool HasSkippedAllSubtests() const;
  // Parallel subtests of Go seem unfinished until all have ended, even those that were skipped.
  [[nodiscard]] bool MayHideSkips() const;
  [[nodiscard]] bool counts_a_failure() const { return counts_a_failure_; }
  [[nodiscard]] const std::optional<std::string>& retried() const { return retried_; }  // the first
  [[nodiscard]] bool has_totals() const { return has_totals_; }

 private:
  std::set<std::string> tried_, skipped_, continued_, failed_subtests_;
  std::vector<std::string> unfinished_;  // in the order of their beginnings, without paused ones
  std::optional<std::string> retried_;
  bool has_totals_ = false, counts_a_pass_ = false, counts_a_failure_ = false;
};

}  // namespace tools::programs
