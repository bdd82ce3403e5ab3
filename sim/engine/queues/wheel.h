// A hierarchical timing wheel (Varghese & Lauck, "Hashed and hierarchical timing
// wheels", 1987) that keeps the exact order of events.
//
// Time in ticks is a number in base 64. An event waits at the level of the highest digit in which its tick differs from
// `now_`, in the slot of that digit. So every event of a lower level precedes every event of a higher one, and one bit
// scan finds the slot with the next event. A slot that comes due is sorted. A slot with many events is first cascaded
// (dealt out) to the level below.
//
// Two departures from the paper, both for speed when events are sparse:
// * A slot with few events is sorted immediately, whatever its level. The wheel then moves to that slot's *end*, and
//   events pushed within the slot's range are inserted in order.
// * If too many are inserted there, the wheel turns back to the slot's start and cascades it after all. That is correct
//   because all lower levels are empty.
//
// While events are dense, level 1 is also a ring, as in the paper: its slots behind `now_` take the events of its next
// revolution. So an event less than 16 ms ahead, as most packets are, need not be cascaded from level 2.
//
// The wheel thus adapts its resolution to the density of events. It has one weakness: a push within the tick of the
// last event popped costs time proportional to the events left in that tick.
//
// The slots' events are stored in blocks of one vector, linked by index. Once there are enough blocks the wheel stops
// allocating, and a copy takes only the events in them.
#pragma once

#include <array>
#include <bit>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "sim/engine/event.h"

namespace sim {

class WheelQueue {
 public:
  WheelQueue();
  WheelQueue(const WheelQueue& other) : WheelQueue() { *this = other; }
  WheelQueue& operator=(const WheelQueue& other);
  WheelQueue(WheelQueue&&) = default;
  WheelQueue& operator=(WheelQueue&&) = default;
  ~WheelQueue() = default;

  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  // The time of the next event; there must be one. It does not turn the wheel, because earlier events may still be
  // pushed before the next pop.
  std::int64_t Min() const {
    assert(!empty());
    return due_.empty() ? EarliestWaiting() : due_.back().at;
  }

  // The event must not be earlier than the last one popped.
  void Push(const Event& event) {
    assert(event.at >= 0);
    ++size_;
    if (Tick(event) > now_) {
      Place(event);
      return;
    }
    Insert(event);
    if (due_.size() > kMany && now_ != opened_) TurnBack();
  }

  // Like Push, unless the event's place is full. False: nothing was done.
  bool TryPush(const Event& event) {
    if (Tick(event) > now_) [[likely]] {
      const std::size_t slot = SlotOf(event);
      if (counts_[slot] == kBlockSize) [[unlikely]]
        return false;
      PlaceIn(slot, event);
    } else {
      if (due_.size() == due_.capacity() || due_.size() >= kMany) [[unlikely]]
        return false;
      Insert(event);
    }
    ++size_;
    return true;
  }

  [[gnu::always_inline]] Event Pop() {
    assert(!empty());
    if (due_.empty()) Turn();
    --size_;
    const Event first = due_.back();
    due_.pop_back();
    return first;
  }

  // The next event's slot, or that of the event just popped if the wheel must turn first. Call it after a pop.
  std::uint32_t GuessNextSlot() const { return due_.data()[due_.size() - (due_.empty() ? 0 : 1)].slot; }

  // Only for an empty wheel: from now on nothing will be pushed before `at`.
  void Restart(std::int64_t at) {
    assert(empty());
    now_ = opened_ = static_cast<std::uint64_t>(at) >> kTickBits;
  }

 private:
  static constexpr int kTickBits = 12;       // a tick is 4 us
  static constexpr std::size_t kFew = 16;    // a slot with at most this many events is sorted immediately
  static constexpr std::size_t kMany = 64;   // with more events due, the wheel turns back if it can
  static constexpr std::size_t kDense = 32;  // with more events pending, level 1 is used as a ring

  static constexpr int kDigitBits = 6;
  static constexpr int kLevels = (63 - kTickBits + kDigitBits - 1) / kDigitBits;
  static constexpr std::size_t kSlots = kLevels * 64;
  static constexpr std::uint32_t kNone = 0xFFFFFFFF;
  static constexpr std::size_t kBlockSize = kFew + 1;

  static constexpr std::array<std::uint8_t, 64> kLevelOfBit = [] {
    std::array<std::uint8_t, 64> levels{};
    for (std::size_t bit = 0; bit < levels.size(); ++bit) levels[bit] = static_cast<std::uint8_t>(bit / kDigitBits);
    return levels;
  }();

  // An odd number of cache lines, so that the slots spread over the cache. Each slot owns its first block, which is the
  // one being filled. When it is full, it is copied to an overflow block that is linked after it.
  struct alignas(64) Block {
    Block() {}  // NOLINT(modernize-use-equals-default): that would zero the events of all slots in each run
    std::array<Event, kBlockSize> events;
  };

  static std::uint64_t Tick(const Event& event) { return static_cast<std::uint64_t>(event.at) >> kTickBits; }

  // Keeps due_ in descending order, so that the next event is its last. New events are mostly early, since later ones
  // go into the slots.
  void Insert(const Event event) {
    due_.push_back(event);
    InsertBefore(due_.data(), &due_.back(), event);
  }
  // The events from `first` to `hole` are in descending order.
  static void InsertBefore(const Event* first, Event* hole, const Event event) {
    for (; hole != first && Earlier(hole[-1], event); --hole) *hole = hole[-1];
    *hole = event;
  }

  // The slot of an event whose tick is after now_.
  std::size_t SlotOf(const Event& event) const {
    const std::uint64_t coarse = Tick(event) >> kDigitBits;
    if (core::Usually(coarse - (now_ >> kDigitBits) - 1 < ring_)) return 64 + coarse % 64;
    return SlotByDigits(Tick(event));
  }
  [[nodiscard]] std::size_t SlotByDigits(std::uint64_t tick) const {
    const std::size_t level = kLevelOfBit[static_cast<std::size_t>(63 ^ __builtin_clzll(tick ^ now_))];
    return level * 64 + (tick >> (level * kDigitBits)) % 64;
  }
  void PlaceIn(std::size_t slot, const Event event) {
    in_use_[slot / 64] |= std::uint64_t{1} << slot % 64;
    blocks_[slot].events[counts_[slot]++] = event;
  }
  void Place(const Event event) {
    const std::size_t slot = SlotOf(event);
    if (counts_[slot] == kBlockSize) [[unlikely]]
      Overflow(slot);
    PlaceIn(slot, event);
  }
  // The slots in use at level 1 that come due before it wraps around.
  [[nodiscard]] std::uint64_t BeforeWrap() const { return in_use_[1] & ~std::uint64_t{0} << (now_ >> kDigitBits) % 64; }
  // Call when `now_` enters a new revolution of level 1.
  void ChooseRing() { ring_ = size_ > kDense ? 63 : 0; }

  [[gnu::noinline]] void Overflow(std::size_t slot);
  std::uint32_t FreeBlock(std::uint32_t block);  // returns the next block of its slot
  std::int64_t EarliestWaiting() const;
  [[nodiscard]] std::int64_t EarliestIn(std::uint64_t slots, int level) const;
  void Turn();
  [[gnu::noinline]] void WrapAround();
  [[gnu::always_inline]] void OpenFirst(std::uint64_t slots, int level);
  [[gnu::always_inline]] void TakeFew(std::uint32_t slot, int level);
  [[gnu::noinline]] void TakeAll(std::uint32_t list);
  [[gnu::noinline]] void DealOut(std::uint32_t list);
  [[gnu::noinline]] void TurnBack();

  std::uint64_t now_ = 0;              // the wheel's current tick
  std::uint64_t opened_ = 0;           // the first tick of the slot opened last: how far back the wheel may turn
  std::uint64_t ring_ = 0;             // level 1 takes events this many slots ahead, even if it must wrap around
  core::List<Event> due_;              // all events whose tick is at most now_, in descending order
  std::vector<Block> blocks_;          // one for each slot, then those that overflowed and the free ones
  std::vector<std::uint16_t> counts_;  // events per block; kept separately to stay in the L1 cache
  std::vector<std::uint32_t> next_;    // likewise: the next block of the same slot, or the next free one
  std::uint32_t free_ = kNone;
  std::array<std::uint64_t, kLevels> in_use_{};
  std::size_t size_ = 0;
};

}  // namespace sim
