// Margin reach: keeps a margin to the values that its runs really simulate.
//
// A fault ends with the storm, a count of 0 selects a default, and protocols clamp some counts. A search that ignored
// this would run the same scenario under several names, and report each of them as tolerated.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/plan.h"
#include "sim/report.h"
#include "tools/reports/comparing/margin.h"
#include "tools/running/experiment.h"

namespace tools {

inline constexpr core::Duration kLongestStorm = std::chrono::hours(24);

// The fault whose field a margin or a sweep varies.
struct VariedFault {
  std::size_t place = 0;
  std::string field;  // "lasts", "params.by"

  // Nothing if the path is not within a fault.
  static std::optional<VariedFault> At(const std::string& path);

  [[nodiscard]] bool moves_windows() const { return field == "lasts" || field == "at" || field == "every"; }
  // When the first window ends if the field has this value. A trigger is assumed to fire without delay.
  [[nodiscard]] core::Duration FirstEnd(const sim::Plan& plan, core::Duration value) const;
  // A storm that contains that window, delayed by `delay`. Nothing: the plan's own storm does.
  [[nodiscard]] std::optional<core::Duration> StormFor(const sim::Plan& plan, core::Duration value,
                                                       core::Duration delay = {}) const;
  // Why this run of `plan` did not test the field's value; empty: it did.
  [[nodiscard]] std::string WhyUntested(const sim::Plan& plan, const sim::Report& report) const;
};

// These two remove values that would run as other values. They return a note, or "" if the range is unchanged.
std::string SkipDefaultZero(MarginRange& range);
std::string SkipClamped(const Experiment& experiment, MarginRange& range);

}  // namespace tools
