// Stall: one wait of a thread while the others run (kernel/stalls.h). The fields are those of a seed file.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "protocols/core/types.h"

namespace sim::programs {

struct Stall {
  static constexpr std::uint32_t kMostSteps = 31;
  static constexpr core::Duration kLongest = std::chrono::seconds(1);

  [[nodiscard]] auto key() const { return std::tuple(node, point, pass); }

  std::uint32_t node = 0;
  std::uint64_t point = 0;
  std::uint32_t pass = 0;
  std::uint32_t steps = 0;
  core::Duration length{};
  core::Duration too_short{};
  std::string place{};
};

struct StallList {
  static constexpr std::size_t kMost = 100'000;
  static constexpr std::size_t kMostTold = 16;  // a story names the stalls of a list of this size

  std::uint64_t seed = 0;
  std::vector<Stall> stalls{};  // in the order of the run
  std::uint32_t drawn = 0;
};

}  // namespace sim::programs
