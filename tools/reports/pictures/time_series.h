// Time series: counts or peak levels in a bounded number of equal buckets. When time outgrows the buckets, neighbours
// merge, so the length of the run need not be known.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/core/types.h"

namespace tools {

struct TimeSeries {
  enum class Kind : std::uint8_t { kCount, kLevel };
  static constexpr std::int64_t kMostBuckets = 160;
  static constexpr std::int64_t kDown = -1;  // the level of a process that does not run

  Kind kind{};
  core::Duration width = std::chrono::microseconds(15'625);  // doubles to a whole second
  std::vector<std::int64_t> buckets{};
  std::int64_t level = 0;

  // In any order of times.
  void Count(core::Duration time) { ++ExtendTo(time); }
  // In the order of time. The level lasts until the next call.
  void Set(core::Duration time, std::int64_t value) {
    if (value == level) return;
    std::int64_t& peak = ExtendTo(time);
    peak = std::max(peak, value);
    level = value;
  }

  // Returns the bucket of that time.
  std::int64_t& ExtendTo(core::Duration time) {
    for (; time / width >= kMostBuckets; width *= 2) {
      if (buckets.size() % 2 == 1) buckets.push_back(level);
      for (std::size_t i = 0; i < buckets.size(); i += 2)
        buckets[i / 2] = kind == Kind::kCount ? buckets[i] + buckets[i + 1] : std::max(buckets[i], buckets[i + 1]);
      buckets.resize(buckets.size() / 2);
    }
    const auto bucket = static_cast<std::size_t>(time / width);
    if (bucket >= buckets.size()) buckets.resize(bucket + 1, level);
    return buckets[bucket];
  }
};

}  // namespace tools
