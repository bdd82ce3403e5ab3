// Incident totals: the figures that the report of an incident quotes, summed over runs. `sweep` and `compare` show
// them.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/types.h"
#include "sim/report.h"

namespace tools {

struct IncidentTotals {
  // See tools/tallies/detection_tally.h.
  struct Detection {
    std::uint64_t false_deaths = 0;
    std::uint64_t detected = 0, undetected = 0;  // failures
    std::uint64_t microseconds = 0;              // to detect them all
    core::Duration longest{};
  };

  std::optional<std::uint64_t> elections{};                       // that were won; unset: the protocol has no leader
  std::uint64_t answered = 0, ended = 0;                          // requests, as `expect.availability` counts them
  std::optional<Detection> detection{};                           // unset: the protocol declares nobody dead
  std::uint64_t storm_microseconds = 0, outage_microseconds = 0;  // see sim/observers/outages.h
  core::Duration longest_outage{};
  std::uint64_t unknown_microseconds = 0;

  // The run had RunExtras::has_measures.
  void Add(const sim::Report& report);
};

}  // namespace tools
