// Axes: where a value stands in a plot, and which values get a label. Integers only, so every build draws the same.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/core/types.h"

namespace tools {

// From a power of ten to another, or to twice that.
struct LogAxis {
  std::int64_t bottom = 1, top = 10;

  // The shortest that covers both, except that it has at least two and at most six whole powers.
  static LogAxis Over(std::int64_t least, std::int64_t most);
  // In [0, length]. A value beyond the axis stands at its end.
  [[nodiscard]] int PlaceOf(std::int64_t value, int length) const;
  [[nodiscard]] std::vector<std::int64_t> Ticks() const;  // the powers
};

// The least of 1, 2, 3, 4, 5, 6 or 8 times a power of ten that is at least `value`.
std::int64_t RoundTop(std::int64_t value);

// A round distance between ticks, of which `end` has at most `most`.
core::Duration TickDistance(core::Duration end, int most);

}  // namespace tools
