// Moments: the memory of a run's actions that all members share. Its size is bounded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/programs/moment.h"

namespace tools::programs {

class Moments {
 public:
  // Keeps only the first ones, so the n-th match in the list is a trigger's n-th occurrence.
  void Keep(sim::programs::Moment moment);
  std::vector<sim::programs::Moment> Take() { return std::move(kept_); }

  // Counts the line. True: at most two earlier lines had its shape. Shapes with the same hash share a count.
  bool CountAsRare(std::string_view line);

  // A triggered fault begins at this instant, so no program may run in it.
  std::optional<core::TrueTime> fault_at;

 private:
  static constexpr std::size_t kShapeCounts = 65'536;

  std::vector<sim::programs::Moment> kept_;
  std::size_t kept_bytes_ = 0;
  std::vector<std::uint8_t> shapes_ = std::vector<std::uint8_t>(kShapeCounts);
};

}  // namespace tools::programs
