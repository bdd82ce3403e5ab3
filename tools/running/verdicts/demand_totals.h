// DemandTotals: the evidence of many runs, for each target. Totals only add up, so shards merge in any order.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "sim/report.h"
#include "sim/results/demand.h"

namespace tools {

struct DemandName {
  sim::Demand::Kind kind{};
  std::string subject{};
  auto operator<=>(const DemandName&) const = default;
};

// "fault_effect": the name of a kind in files and in JSON.
std::string_view NameOf(sim::Demand::Kind kind);
std::optional<sim::Demand::Kind> DemandKindNamed(std::string_view name);

// The run is inconclusive, and is neither excused nor merely untested.
bool IsUndecided(const sim::Report& report);
// It is undecided, and more time could not decide it, as when a pipeline has stalled for good.
bool IsHopeless(const sim::Report& report);

// Of one scenario on one protocol.
struct TargetTotals {
  static constexpr std::size_t kMostKept = 3;
  struct Undecided {
    std::uint64_t seed = 0;
    std::string reason{};  // only for people
    bool is_hopeless = false;
  };

  std::uint64_t runs = 0;
  std::uint64_t failed = 0;     // by an unexpected violation, or by the lack of an expected one
  std::uint64_t undecided = 0;  // see IsUndecided
  std::uint64_t exhausted = 0;  // of those, the ones that used up their events
  std::uint64_t untested = 0, tested = 0;
  std::uint64_t lossless = 0;  // runs without a violation that needed a phase without packet loss
  std::uint64_t hopeless = 0;  // of the undecided runs; see IsHopeless
  // Of an explored scenario: the runs as typed, and the undecided ones among them.
  std::uint64_t typed = 0, typed_undecided = 0;
  // A demand is in one of these two, or in none.
  std::set<DemandName> met{};
  std::map<DemandName, std::uint64_t> unmet{};  // with the number of runs that made it in vain
  std::map<std::uint64_t, Undecided>
      first_undecided{};  // by the run's number in its campaign; hopeless ones are kept first

  void Add(std::uint64_t run, const sim::Report& report);
  void Join(const TargetTotals& other);
  void Meet(const DemandName& demand);
  void Miss(const DemandName& demand, std::uint64_t times);
};

using DemandTotals = std::map<std::string, TargetTotals>;  // by the target's name

// The sum of one count over all targets.
std::uint64_t SumOf(const DemandTotals& totals, std::uint64_t TargetTotals::*count);

}  // namespace tools
