// A radix heap (Ahuja, Mehlhorn, Orlin & Tarjan, "Faster algorithms for the
// shortest path problem", 1990).
//
// Simulated time never goes back, so times can be compared with the last one popped. An event is stored in the bucket
// of the highest bit in which the two differ. The lowest bucket in use holds the next event. Opening a bucket moves
// each of its events at least one bucket down, so an event moves at most 64 times, whatever the queue's size. Events
// with equal times are sorted by sequence.
//
// The engine does not use this queue, because it never beats the other two by much. The benchmark keeps it as a
// reference for them.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/engine/event.h"

namespace sim {

class RadixQueue {
 public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  // The time of the next event; there must be one. It opens no bucket, because earlier events may still be pushed
  // before the next pop.
  std::int64_t Min() const {
    assert(!empty());
    return DueLeft() ? now_ : EarliestTime(buckets_[LowestInUse()]);
  }

  // The event must not be earlier than the last one popped.
  void Push(const Event& event) {
    assert(event.at >= now_);
    ++size_;
    Place(event);
  }

  Event Pop() {
    assert(!empty());
    if (!DueLeft()) Open(LowestInUse());
    --size_;
    return buckets_[0][popped_++];
  }

 private:
  // Bucket 0 holds the events of time now_, in order; those before popped_ are gone.
  bool DueLeft() const { return popped_ < buckets_[0].size(); }

  std::size_t LowestInUse() const { return static_cast<std::size_t>(std::countr_zero(in_use_)); }

  static std::int64_t EarliestTime(const std::vector<Event>& bucket) {
    std::int64_t earliest = bucket.front().at;
    for (const Event& event : bucket) earliest = std::min(earliest, event.at);
    return earliest;
  }

  void Place(const Event& event) {
    const auto differing = static_cast<std::uint64_t>(event.at ^ now_);
    const auto bucket = static_cast<std::size_t>(std::bit_width(differing));
    buckets_[bucket].push_back(event);
    in_use_ |= (std::uint64_t{1} << bucket) & ~std::uint64_t{1};
  }

  void Open(std::size_t bucket) {
    buckets_[0].clear();
    popped_ = 0;
    now_ = EarliestTime(buckets_[bucket]);
    in_use_ &= in_use_ - 1;
    for (const Event& event : buckets_[bucket]) Place(event);
    buckets_[bucket].clear();
    if (buckets_[0].size() > 1) std::sort(buckets_[0].begin(), buckets_[0].end(), Earlier);
  }

  std::array<std::vector<Event>, 64> buckets_;
  std::uint64_t in_use_ = 0;  // bit b: bucket b holds events; for bucket 0, see popped_
  std::int64_t now_ = 0;      // of the last event popped
  std::size_t popped_ = 0;
  std::size_t size_ = 0;
};

}  // namespace sim
