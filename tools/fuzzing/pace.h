// Pace: how fast and when the processes of a campaign ran. Only the corpora's stats.json files know this.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace tools {

struct Pace {
  std::uint64_t processes = 0;      // with a known speed
  std::uint64_t runs_a_minute = 0;  // the sum of their speeds
  std::uint64_t slowest = 0, fastest = 0;
  std::optional<std::uint64_t> ended;  // the latest time, in seconds since 1970
};

// Ignores a corpus whose stats.json is missing or damaged, since no verdict depends on it.
Pace PaceOf(const std::vector<std::string>& corpora);

}  // namespace tools
