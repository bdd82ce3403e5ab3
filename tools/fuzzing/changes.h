// Changes: the counters that moved between two builds, when both ran the same seeds.
//
// Any edit sends most runs down another course, and so moves their counters at random. A counter has changed only if
//   1. it moved one way in too many runs for chance: a two-sided sign test gives p < 0.001, after Bonferroni's
//      correction for all counters that differ (Dixon & Mood, "The statistical sign test", 1946), and
//   2. it moved enough to matter: over the runs that differ, the median of (new - old) / max(new, old) reaches 2 %.
// For example, a counter that rose from 10 to 11 in 20 runs and fell in none has changed by 9 %, with p = 2^-19.
// Totals would hide a harm that is rare, and the sign test alone would report a timeout that is 1 µs longer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/fuzzing/counters.h"
#include "tools/reports/comparing/figures.h"

namespace tools {

struct CounterChange {
  CampaignCounters::Target target;
  std::string counter;
  std::uint64_t rose = 0, fell = 0;  // runs
  std::uint64_t effect_ppm = 0;      // the median, without its sign
  // The run that shows it best.
  std::uint64_t seed = 0, before = 0, now = 0;
  std::string command{};             // left to the caller
  std::string explain_command{};     // likewise; it lacks only the earlier build
  std::optional<Reading> reading{};  // without a value; unset: the counter is no figure

  // In the order of a report.
  enum class Verdict : std::uint8_t { kWorse, kBetter, kChanged };

  [[nodiscard]] bool Rises() const { return rose > fell; }
  [[nodiscard]] Verdict verdict() const;
};

struct BuildChanges {
  bool baseline_has_counters = false, campaign_has_counters = false;
  std::uint64_t pairs = 0;  // runs of the same target and seed
  std::uint64_t other_digests = 0, other_parameters = 0;
  bool has_other_settings = false;      // by --set
  bool baseline_lacks_figures = false;  // it is of release 0.4.0
  // Sorted by verdict, then by Figure::Impact, and then the clearest first. Activity is the number of events, messages
  // and operations of disks.
  std::vector<CounterChange> changes{}, activity{};

  // The test is made for each target. One whose runs differ, but are too few for any counter to pass the test, may
  // have changed unseen. So may one without pairs.
  struct Uncompared {
    std::string target;
    std::uint64_t pairs = 0;
  };
  std::vector<Uncompared> uncompared{};
  std::uint64_t pairs_needed = 0;  // of each target

  [[nodiscard]] bool HasTooFewRuns() const { return pairs > 0 && !uncompared.empty() && changes.empty(); }
};

BuildChanges ChangesBetween(const CampaignCounters& baseline, const CampaignCounters& campaign);
// A run is paired with one of the first baseline that has its target and seed.
BuildChanges ChangesBetween(const std::vector<const CampaignCounters*>& baselines, const CampaignCounters& campaign);

// Whether fair coins split this unevenly with a chance below 0.001 / `tests`. It is exact, and needs no floating point.
bool IsBeyondChance(std::uint64_t rose, std::uint64_t fell, std::uint64_t tests);

}  // namespace tools
