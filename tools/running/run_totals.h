// Run totals: the sums over many runs that every campaign has, whether of `run`, `sweep`, `compare` or `fuzz`.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>

#include "sim/report.h"
#include "sim/results/assertion_counts.h"
#include "tools/binding/applicability/rule_coverage.h"
#include "tools/binding/tallies/span_totals.h"
#include "tools/running/verdicts/demand_totals.h"

namespace tools {

struct MonitorTotal {
  std::uint64_t holds = 0;
  std::uint64_t violated = 0;
  std::uint64_t inconclusive = 0;
  std::uint64_t judged = 0;
  std::uint64_t least_judged = std::numeric_limits<std::uint64_t>::max();  // of one run
  std::optional<std::uint64_t> first_violated{};                           // seed
  std::string explanation{};                                               // of that seed's violation
  std::uint64_t no_occasion = 0;                // inconclusive runs in which the checked situation did not arise
  std::string why_no_occasion{};                // in the first of them
  std::optional<std::uint64_t> first_failed{};  // the first seed whose run violated it and was not as expected
  std::string why_failed{};

  // The situation that the monitor checks arose in no run, and was not required to.
  [[nodiscard]] bool never_had_occasion() const {
    return no_occasion > 0 && no_occasion == holds + violated + inconclusive;
  }
};

struct FaultTotal {
  std::uint64_t windows = 0;
  std::uint64_t effects = 0;
  std::uint64_t spared = 0;
  std::uint64_t least_effects = std::numeric_limits<std::uint64_t>::max();
};

struct RunTotals {
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
  std::uint64_t as_expected = 0;
  std::uint64_t violated = 0;
  std::uint64_t unexpected = 0;  // violated, and not as expected
  std::uint64_t inconclusive = 0;
  std::uint64_t missed = 0;  // without the violation that their scenario expects
  std::map<std::string, MonitorTotal> monitors{};
  std::map<std::string, FaultTotal> faults{};
  std::map<std::string, std::uint64_t> known_gaps{};   // runs, by reason
  std::map<std::string, std::uint64_t> unsupported{};  // runs of programs, by reason
  sim::AssertionCounts assertions{};
  SpanTotals spans{};
  RuleCoverage rules{};
  DemandTotals demands{};  // the caller adds each run to its target

  // Adding a run takes both. Figures are read from the amounts alone.
  void AddAmounts(const sim::Report& report);
  void AddVerdict(const sim::Report& report);
  // Adds the sums that a corpus stores, and so neither `violated` nor an invariant's first seeds and least counts.
  void Join(const RunTotals& other);
};

}  // namespace tools
