// Fuzz results: totals over many runs of many scenarios. The parts of a campaign can be merged in any order.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "protocols/core/fingerprint.h"
#include "sim/report.h"
#include "tools/fuzzing/traits.h"
#include "tools/running/parameter_coverage.h"
#include "tools/running/run_totals.h"

namespace tools {

// A shard's progress. The runs form rows of `of`, and the shard has one run of each row; those below `next` are done.
//
// It begins in column `index`. If `of` and the number of targets T have a common divisor g, a column has only T / g of
// the targets. So the shard rotates through g columns, and meets every target once in T rows.
struct ShardProgress {
  std::uint64_t index = 0;
  std::uint64_t of = 1;
  std::uint64_t next = 0;
  bool unfinished = false;    // its process is still running, or was interrupted, was killed or failed
  std::uint64_t targets = 1;  // 1: the shard stays in its column
  auto operator<=>(const ShardProgress&) const = default;

  // The shard's first run that is not done.
  [[nodiscard]] std::uint64_t First() const { return Upcoming(0); }
  // Its run `count` places after that one.
  [[nodiscard]] std::uint64_t Upcoming(std::uint64_t count) const;
};

// A violation that was shrunk.
struct ShrunkViolation {
  std::uint64_t run = 0;
  std::uint64_t seed = 0;
  std::string target;
  std::string monitor;
  std::string cause;      // its folder in the corpus
  std::string steps;      // how much smaller it became
  std::string symptom{};  // see symptom.h; empty for protocols
  // Until 0.5.0, the step that loses a backend's span was no part of its cause. Empty: the name was the same.
  std::string former_cause{};

  [[nodiscard]] bool IsIn(const auto& causes) const {
    return causes.contains(cause) || (!former_cause.empty() && causes.contains(former_cause));
  }
};

// The hash of each file of the project that programs have read, by its escaped path from the working folder.
using SourceHashes = std::map<std::string, std::string>;
// Only so many are kept: those with the first paths.
inline constexpr std::size_t kMostSources = 10'000;

struct FuzzResults : RunTotals {
  struct Canary {
    std::uint64_t runs = 0, found = 0;
  };
  using Kind = std::pair<std::string, std::string>;  // of violations: target and monitor

  std::string version;
  std::string program;  // fingerprint of the build, since results hold only for that build; empty: several builds
  std::uint64_t first_seed = 0;
  std::vector<std::string> targets;
  std::vector<ShardProgress> shares;
  std::uint64_t repeated = 0;
  core::Fingerprint digests{0, 0};                      // a sum: the order of the runs does not matter
  std::map<std::string, std::uint64_t> cells;           // number of runs per cell, such as "raft crash leader writing"
  std::map<std::string, ParameterCoverage> parameters;  // of swarms, by protocol
  std::map<std::uint64_t, ShrunkViolation> findings;    // by run
  std::map<Kind, std::uint64_t> further;                // violations that were only counted
  std::map<Kind, Traits> traits;        // of the runs with an unexpected violation; monitor "": of the runs that passed
  std::map<Kind, Canary> canaries;      // of the targets that expect a violation
  std::uint64_t skipped = 0;            // seeds, which are not among `runs`; see repeat_rates.h
  std::uint64_t decided_too_early = 0;  // traces
  sim::Ratio max_undecided{};           // of each target's runs
  bool stopped_at_violation = false;    // before its runs or its time were used up
  SourceHashes sources{};
  std::map<std::string, std::uint64_t> parts{};  // the runs that used each one, such as "raft message Vote"

  void Add(const std::string& protocol, const sim::Report& report);
  // Counts the run for its target. `expected` is the invariant that the scenario expects to be violated, or empty.
  void AddToTarget(const std::string& target, const std::string& expected, const sim::Report& report);
  // The numbers of the shrunk runs of a kind, in ascending order.
  std::vector<std::uint64_t> Shrunk(const Kind& kind) const;
  // Whether a violation after all of `findings` is shrunk, and not only counted.
  [[nodiscard]] bool WouldShrink(const Kind& kind, const std::string& symptom) const;

  // The number of cells that exactly one run reached. Divided by the number of runs, it estimates the new cells that
  // the next run reaches, if drawn from the same distribution. See Good, "The population frequencies of species and the
  // estimation of population parameters", 1953. For samples of several species each, see Chao & Colwell, "Thirty years
  // of progeny from Chao's inequality", 2017.
  std::uint64_t MetOnce() const;
};

// Only this many violations of a kind are shrunk: those with the lowest run numbers.
inline constexpr std::size_t kShrunkOfAKind = 3;
// Of programs, the first violation of each of this many symptoms.
inline constexpr std::size_t kSymptomsOfAKind = 8;

std::string PrintFuzzResults(const FuzzResults& results);
absl::StatusOr<FuzzResults> ParseFuzzResults(std::string_view text, const std::string& file);

// Merges two parts of one campaign. An error says how their campaigns differ, or which runs overlap.
absl::StatusOr<FuzzResults> Join(const FuzzResults& a, const FuzzResults& b);

}  // namespace tools
