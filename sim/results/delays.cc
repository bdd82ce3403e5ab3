#include "sim/results/delays.h"

#include <algorithm>
#include <bit>
#include <cstddef>

#include "protocols/core/check.h"

namespace sim {
namespace {

constexpr std::size_t kPartBits = 6, kPartsOfOctave = std::size_t{1} << kPartBits;

core::Duration MiddleOfBucket(std::size_t bucket) {
  const std::size_t shift = std::max<std::size_t>(bucket / kPartsOfOctave, 1) - 1;
  const std::uint64_t least = std::uint64_t{bucket - (shift * kPartsOfOctave)} << shift;
  return core::Duration{static_cast<std::int64_t>(least + ((std::uint64_t{1} << shift) / 2))};
}

}  // namespace

std::size_t Delays::BucketOf(core::Duration delay) {
  const auto nanoseconds = static_cast<std::uint64_t>(delay.count());
  const std::size_t shift = static_cast<std::size_t>(std::bit_width(nanoseconds | kPartsOfOctave)) - kPartBits - 1;
  return (shift * kPartsOfOctave) + (nanoseconds >> shift);
}

void Delays::Add(core::Duration delay, std::uint64_t times) {
  CHECK(delay >= core::Duration{});
  if (delay == kNever || times == 0) {
    never_ += times;
    return;
  }
  const std::size_t bucket = BucketOf(delay);
  if (bucket >= buckets_.size()) buckets_.resize(bucket + kPartsOfOctave);
  buckets_[bucket] += times;
  ended_ += times;
  shortest_ = std::min(shortest_, delay);
  longest_ = std::max(longest_, delay);
}

void Delays::Add(const Delays& other) {
  buckets_.resize(std::max(buckets_.size(), other.buckets_.size()));
  for (std::size_t bucket = 0; bucket < other.buckets_.size(); ++bucket) buckets_[bucket] += other.buckets_[bucket];
  ended_ += other.ended_;
  never_ += other.never_;
  shortest_ = std::min(shortest_, other.shortest_);
  longest_ = std::max(longest_, other.longest_);
}

core::Duration Delays::Percentile(std::uint32_t percent) const {
  constexpr std::uint32_t kAll = 100;
  CHECK(percent > 0 && percent <= kAll);
  std::uint64_t rank = ((count() * percent) + kAll - 1) / kAll;
  if (rank > ended_) return kNever;
  if (rank == ended_) return longest_;
  std::size_t bucket = 0;
  for (; buckets_[bucket] < rank; ++bucket) rank -= buckets_[bucket];
  return std::clamp(MiddleOfBucket(bucket), shortest_, longest_);
}

}  // namespace sim
