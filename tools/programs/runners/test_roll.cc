#include "tools/programs/runners/test_roll.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "tools/findings/awaited_tests.h"
#include "tools/programs/runners/failed_tests.h"

namespace tools::programs {
namespace test_roll {
namespace {

constexpr std::size_t kMostUnfinished = 1000;

std::string WithoutSubtests(const std::string& name) {
  const bool is_of_go = name.starts_with("Test") || name.starts_with("Fuzz");
  return is_of_go && !absl::StrContains(name, ".py::") ? name.substr(0, name.find('/')) : name;
}

}  // namespace
}  // namespace test_roll

void TestRoll::Begin(const std::string& name) {
  if (tried_.size() < kMostTests) tried_.insert(name);
  if (unfinished_.size() == test_roll::kMostUnfinished) unfinished_.erase(unfinished_.begin());
  unfinished_.push_back(name);
}

void TestRoll::End(const std::string& name, bool is_skipped) {
  std::erase(unfinished_, name);
  (is_skipped ? tried_ : skipped_).erase(name);
  std::set<std::string>& names = is_skipped ? skipped_ : tried_;
  if (names.size() < kMostTests) names.insert(name);
}

void TestRoll::Continue(const std::string& name) {
  if (continued_.size() < kMostTests) continued_.insert(name);
  Begin(name);
}

void TestRoll::FailSubtest(const std::string& name) {
  if (failed_subtests_.size() < kMostTests) failed_subtests_.insert(name);
}

void TestRoll::Close(Totals totals) {
  unfinished_.clear();
  has_totals_ = true;
  counts_a_pass_ = counts_a_pass_ || totals.has_pass;
  counts_a_failure_ = totals.has_failure;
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

std::string TestRoll::NameEndingIn(const std::string& end) const {
  const auto found = std::ranges::find_if(tried_, [&](const std::string& name) { return name.ends_with(end); });
  return found == tried_.end() ? "" : *found;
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
