// Checkpoint counter: decides when a node without a replicated log replaces its journal with one record.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/core/fingerprint.h"

namespace coordination::inline shipped {

struct CheckpointCounter {
  std::uint32_t steps{};

  // Counts one step.
  bool IsDue(std::uint32_t every) {
    constexpr std::uint32_t kFewest = 50;
    if (++steps < std::max(every, kFewest)) return false;
    steps = 0;
    return true;
  }
  // The counter changes with every step and explains nothing, so it is hidden from trails.
  core::Fingerprint fingerprint() const { return {}; }
};

}  // namespace coordination::inline shipped
