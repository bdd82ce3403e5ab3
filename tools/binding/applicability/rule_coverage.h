// Rule coverage: how many runs of a campaign each invariant judged, and why it did not judge the others.
//
// A run counts for an invariant if its protocol and its kind allow for that invariant. So a rule of clients has no part
// in the runs with collectors, but a rule that needs links without loss has a part in those with loss.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report.h"

namespace tools {

// Report::not_judged, and the time bound of spans if the run lacks it.
std::vector<sim::NotJudged> LeftOutOf(const sim::Report& report);

struct RuleTotal {
  std::uint64_t runs = 0;
  std::uint64_t judged = 0;    // of those, the runs in which it made a check
  std::uint64_t left_out = 0;  // and those whose report did not count it
  // The runs that a setting excluded, by the first Assumption::need that they lacked.
  std::map<std::string, std::uint64_t, std::less<>> needs;

  // Counts a run whose report left it out. `broken` is null if it only had nothing to check.
  void AddLeftOut(const sim::Assumption* broken);

  // The need that the most runs lacked. Empty: no setting excluded a run.
  [[nodiscard]] std::string_view CommonestNeed() const;
  // Settings excluded it from all of its runs.
  [[nodiscard]] bool IsAlwaysExcluded() const;
  // It judged less than one in twenty of at least twenty runs. A report says so elsewhere for an invariant that all
  // runs counted and none exercised.
  [[nodiscard]] bool IsSeldom() const;
};

struct RuleCoverage {
  std::map<std::string, RuleTotal> rules;

  void Add(const sim::Report& report);
  void Join(const RuleCoverage& other);
};

}  // namespace tools
