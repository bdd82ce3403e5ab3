// Level totals: the service that users got, summed over runs. Distributions are added, so a percentile is that of all
// spans or requests together. tools/reports/comparing/figures.h turns these sums into figures.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/core/types.h"
#include "sim/report.h"
#include "sim/results/delays.h"
#include "sim/results/service_levels.h"

namespace tools {

struct Experiment;

// The sum of one sim::ServiceLevel.
struct ServiceTotal : sim::ServiceGroup {
  std::uint64_t storm_microseconds = 0, outage_microseconds = 0;
  std::uint64_t answered = 0, given_up = 0;
  sim::Outage longest{};  // of any run
  sim::Delays latency{};  // of clients; the delay of spans says more than the latency of exports

  // The share of the fault phase per million, rounded down.
  [[nodiscard]] std::uint64_t Available() const;
};

struct LevelTotals {
  // See tools/binding/tallies/detection_tally.h.
  struct Detection {
    std::uint64_t false_deaths = 0;
    std::uint64_t detected = 0, undetected = 0;  // failures
    std::uint64_t microseconds = 0;              // to detect them all
    core::Duration longest{};
    std::optional<std::uint64_t> missed_leaves{};
  };

  // An unset field was measured in no run.
  std::optional<ServiceTotal> first_hop{};  // the worst group of each run, as in Report::service
  std::vector<ServiceTotal> services{};     // in the order of their first appearance
  std::uint64_t waited_microseconds = 0;
  std::optional<sim::RequestCounts> requests{};
  std::optional<sim::WithoutLeader> without_leader{};
  sim::WaitSums waits{};
  std::optional<std::uint64_t> stale_reads{};

  std::optional<sim::SpanDelays> delays{};
  std::uint64_t acknowledged_spans = 0, stored_spans = 0, spans_in_flight = 0;
  bool has_pending_spans = false;  // a run ended while spans may still have been on their way
  bool has_decisions = false;      // a tier decides on traces
  sim::TraceCounts traces{};

  std::optional<Detection> detection{};
  core::Duration longest_lag{};
  std::optional<std::uint64_t> stored_bytes{}, bytes_between_regions{}, bytes_between_nodes{};
  std::optional<sim::QueryCounts> queries{};
  std::uint64_t runs_beyond_promise = 0;
  std::optional<core::Duration> first_beyond_promise{};  // in any run

  void Add(const sim::Report& report);
};

// RunOptions::has_measures slows a run down. So `run` and `fuzz` ask for it only if the scenario has regions, or if its
// protocol detects failures.
bool DetectsFailures(const Experiment& experiment);
bool NeedsMeasures(const Experiment& experiment);

}  // namespace tools
