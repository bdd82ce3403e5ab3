// Summary: totals over many runs of one scenario. It shows whether anything was tested at all: which faults had no
// effect, and which monitors made no checks.
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "sim/assertion_counts.h"
#include "sim/report.h"
#include "sim/roles.h"
#include "tools/applicability/rule_coverage.h"
#include "tools/experiments/level_totals.h"
#include "tools/experiments/parameter_coverage.h"
#include "tools/tallies/span_totals.h"
#include "tools/verdicts/demand_totals.h"

namespace tools {

struct MonitorTotal {
  std::uint64_t holds = 0;
  std::uint64_t violated = 0;
  std::uint64_t inconclusive = 0;
  std::uint64_t judged = 0;
  std::uint64_t least_judged = std::numeric_limits<std::uint64_t>::max();  // of one run
  std::optional<std::uint64_t> first_violated;                             // seed
  std::string explanation;                                                 // of that seed's violation
  std::uint64_t no_occasion = 0;                // inconclusive runs in which the checked situation did not arise
  std::string why_no_occasion;                  // in the first of them
  std::optional<std::uint64_t> first_failed{};  // the first seed whose run violated it and was not as expected
  std::string why_failed{};

  // The situation that the monitor checks arose in no run, and was not required to.
  bool never_had_occasion() const { return no_occasion > 0 && no_occasion == holds + violated + inconclusive; }
};

struct FaultTotal {
  std::uint64_t windows = 0;
  std::uint64_t effects = 0;
  std::uint64_t spared = 0;
  std::uint64_t least_effects = std::numeric_limits<std::uint64_t>::max();
};

// A kind of fact that nodes announce.
struct FactTotal {
  std::uint64_t times = 0;
  std::uint64_t runs = 0;  // in which it was announced at least once
};

// Victims of a kind of fault, by role and phase, in the order of the engine's names.
using Coverage = std::array<std::array<std::uint64_t, sim::kPhaseNames.size()>, sim::kRoleNames.size()>;

struct Summary {
  std::uint64_t runs = 0;
  std::uint64_t as_expected = 0;
  std::uint64_t violated = 0;
  std::uint64_t inconclusive = 0;
  std::uint64_t excused = 0;  // runs in which progress was not required
  std::uint64_t halted = 0;   // nodes, in all runs
  std::uint64_t events = 0;
  std::optional<std::uint64_t> first_violated;    // seed
  std::optional<std::uint64_t> first_unexpected;  // seed of the first unexpected violation
  sim::MessageCounts messages;
  std::map<std::string, MonitorTotal> monitors;
  std::map<std::string, FaultTotal> faults;
  std::map<std::string, FactTotal> announced;
  std::map<std::string, Coverage> coverage;
  ParameterCoverage parameters;                     // of swarms
  std::map<std::string, std::uint64_t> known_gaps;  // runs, by reason
  core::Fingerprint digests;                        // of all digests, in the order of the seeds
  std::optional<sim::TierCounts> tiers;
  std::optional<sim::TransactionCounts> transactions;
  std::map<sim::Note, std::uint64_t> notes{};          // with the number of runs
  std::optional<std::uint64_t> first_missed{};         // seed of the first run without the expected violation
  std::uint64_t unfinished = 0;                        // runs with work or a check that they had to finish
  std::string why_unfinished{};                        // of the first
  std::uint64_t starts = 0, calls = 0;                 // of programs
  std::map<std::string, std::uint64_t> unsupported{};  // runs, by reason
  sim::AssertionCounts assertions{};
  // Victims by kind of fault, then by role and phase. Unlike `coverage`, it also holds a protocol's own names.
  std::map<std::string, std::map<std::pair<std::string_view, std::string_view>, std::uint64_t>> cells{};
  SpanTotals spans{};
  DemandTotals demands{};  // of its one target, which has no name
  LevelTotals levels{};
  RuleCoverage rules{};
  std::optional<std::vector<sim::NotJudged>> left_out{};  // of the first run, unless it drew its settings

  void Add(const sim::Report& report);
  // The part of Add that figures are read from.
  void AddAmounts(const sim::Report& report);
};

}  // namespace tools
