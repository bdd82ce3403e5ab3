// Measures: the figures of a run that need an observer of their own. RunOptions::has_measures asks for them.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/core/types.h"

namespace sim {

// Only a protocol that detects failures has them; tools/binding/tallies/detection_tally.h defines the terms.
struct Measures {
  std::uint64_t false_deaths = 0;
  std::uint64_t undetected = 0;                   // failures
  std::vector<core::Duration> times_to_detect{};  // of the other failures
  std::optional<std::uint64_t> missed_leaves{};   // unset: no member left
};

}  // namespace sim
