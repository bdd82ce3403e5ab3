// Summary: totals over many runs of one scenario. It shows whether anything was tested at all: which faults had no
// effect, and which monitors made no checks. Its one target of demands has no name.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "sim/faults/roles.h"
#include "sim/report.h"
#include "tools/running/level_totals.h"
#include "tools/running/parameter_coverage.h"
#include "tools/running/run_totals.h"

namespace tools {

// A kind of fact that nodes announce.
struct FactTotal {
  std::uint64_t times = 0;
  std::uint64_t runs = 0;  // in which it was announced at least once
};

// Victims of a kind of fault, by role and phase, in the order of the engine's names.
using Coverage = std::array<std::array<std::uint64_t, sim::kPhaseNames.size()>, sim::kRoleNames.size()>;

struct Summary : RunTotals {
  std::uint64_t excused = 0;                      // runs in which progress was not required
  std::uint64_t halted = 0;                       // nodes, in all runs
  std::optional<std::uint64_t> first_violated;    // seed
  std::optional<std::uint64_t> first_unexpected;  // seed of the first unexpected violation
  sim::MessageCounts messages;
  std::map<std::string, FactTotal> announced;
  std::map<std::string, Coverage> coverage;
  ParameterCoverage parameters;  // of swarms
  core::Fingerprint digests;     // of all digests, in the order of the seeds
  std::optional<sim::TierCounts> tiers;
  std::optional<sim::TransactionCounts> transactions;
  std::map<sim::Note, std::uint64_t> notes{};   // with the number of runs
  std::optional<std::uint64_t> first_missed{};  // seed of the first run without the expected violation
  std::uint64_t unfinished = 0;                 // runs with work or a check that they had to finish
  std::string why_unfinished{};                 // of the first
  std::uint64_t starts = 0, calls = 0;          // of programs
  // Victims by kind of fault, then by role and phase. Unlike `coverage`, it also holds a protocol's own names.
  std::map<std::string, std::map<std::pair<std::string_view, std::string_view>, std::uint64_t>> cells{};
  LevelTotals levels{};
  std::optional<std::vector<sim::NotJudged>> left_out{};  // of the first run, unless it drew its settings

  void Add(const sim::Report& report);
  // The part of Add that figures are read from.
  void AddAmounts(const sim::Report& report);
};

}  // namespace tools
