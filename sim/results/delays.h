// Delays: a distribution of waiting times, in which some waits may never end.
//
// A wait that never ends ranks after all others, so losing a slow span cannot improve a percentile. Of the waits 1 s,
// 2 s and never, the median is 2 s, and the longest is kNever.
//
// The buckets are those of Gil Tene's HdrHistogram: each power of two is divided evenly, here into 64 parts. So a
// percentile is within 0.8 % of the true one, and the distributions of many runs can be added.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/core/types.h"

namespace sim {

class Delays {
 public:
  static constexpr core::Duration kNever = core::Duration::max();

  void Add(core::Duration delay, std::uint64_t times = 1);  // it may be kNever
  void Add(const Delays& other);

  // A longer delay has the same bucket, or a later one.
  static std::size_t BucketOf(core::Duration delay);

  [[nodiscard]] std::uint64_t count() const { return ended_ + never_; }
  [[nodiscard]] std::uint64_t never() const { return never_; }

  // The least delay that this share of the waits does not exceed (the nearest rank). All give 0 without any wait.
  [[nodiscard]] core::Duration Percentile(std::uint32_t percent) const;
  [[nodiscard]] core::Duration Median() const { return Percentile(50); }
  [[nodiscard]] core::Duration Longest() const { return never_ > 0 ? kNever : longest_; }
  [[nodiscard]] core::Duration LongestEnded() const { return longest_; }

 private:
  std::vector<std::uint64_t> buckets_;
  std::uint64_t ended_ = 0, never_ = 0;
  core::Duration shortest_ = kNever, longest_{};  // of those that ended
};

}  // namespace sim
