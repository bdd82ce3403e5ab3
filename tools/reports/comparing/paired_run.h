// PairedRun: one seed through Collector programs, and then through their model.
//
// The programs' run draws the fault windows, and the model replays them. One observer counts the spans of both runs,
// only at the applications and the backend. That both had the same spans and windows is checked, not assumed.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tools/inputs/collector_config/import.h"
#include "tools/running/experiment.h"

namespace tools {

// Each counts distinct spans.
struct SpanFates {
  std::uint64_t emitted = 0;
  std::uint64_t acknowledged = 0;  // to the application
  std::uint64_t refused = 0;       // permanently, or until the application gave up
  std::uint64_t delivered = 0;     // to the backend
  std::uint64_t lost = 0;          // acknowledged and not delivered, even if sampled out or still queued
  std::uint64_t duplicated = 0;    // delivered more often than emitted

  bool operator==(const SpanFates&) const = default;
};

inline constexpr std::array<std::pair<const char*, std::uint64_t SpanFates::*>, 6> kSpanFates{{
    {"emitted", &SpanFates::emitted},
    {"acknowledged", &SpanFates::acknowledged},
    {"refused", &SpanFates::refused},
    {"delivered", &SpanFates::delivered},
    {"lost", &SpanFates::lost},
    {"duplicated", &SpanFates::duplicated},
}};

struct PairedRun {
  struct Side {
    sim::Outcome verdict = sim::Outcome::kInconclusive;
    int exit_code = 0;
    std::string invariant{};    // that was violated
    std::string explanation{};  // of a violated or inconclusive run
    SpanFates spans{};
    core::Fingerprint load{};  // of the emitted spans, in any order
    std::vector<sim::FaultWindow> windows{};
    std::vector<sim::Note> notes{};
  };

  std::uint64_t seed = 0;
  Side programs{}, model{};
  std::vector<std::string> node_names{};  // by a node's number among the programs; without the applications
  std::set<std::string> mismatches{};     // between the conditions of the two runs
  // Both are false after a mismatch. Two inconclusive verdicts are not the same.
  bool same_verdict = false;
  bool same_counts = false;
  Imported imported{};
};

// `experiment` has programs and traces. After a signal, the status is cancelled.
absl::StatusOr<PairedRun> RunPaired(const Experiment& experiment, std::uint64_t seed);

}  // namespace tools
