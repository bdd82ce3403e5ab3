#include "sim/engine/queues/wheel.h"

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>

#include "protocols/core/prefetch.h"

namespace sim {
namespace {

void SortFalling(core::List<Event>::iterator first, core::List<Event>::iterator last) {
  std::sort(first, last, [](const Event& a, const Event& b) { return Earlier(b, a); });
}

// A counting sort by 64 parts of the tick leaves few comparisons to mispredict.
void SortOneTick(core::List<Event>& events, int tick_bits) {
  constexpr int kPartBits = 6;
  constexpr std::size_t kParts = std::size_t{1} << kPartBits;
  const auto part_of = [&](const Event& event) {
    return kParts - 1 - (static_cast<std::uint64_t>(event.at) >> (tick_bits - kPartBits)) % kParts;
  };
  std::array<std::uint32_t, kParts + 1> starts{};
  for (const Event& event : events) ++starts[part_of(event)];
  std::partial_sum(starts.begin(), starts.end(), starts.begin());  // each is its part's end, until that is filled
  for (const Event& event : core::List<Event>(events)) events[--starts[part_of(event)]] = event;
  for (std::size_t part = 0; part < kParts; ++part) {
    if (starts[part + 1] - starts[part] > 1)
      SortFalling(events.begin() + starts[part], events.begin() + starts[part + 1]);
  }
}

// If there are more than `few` events, they all have the same tick.
void SortDue(core::List<Event>& events, std::size_t few, int tick_bits) {
  events.size() <= 2 * few ? SortFalling(events.begin(), events.end()) : SortOneTick(events, tick_bits);
}

}  // namespace

WheelQueue::WheelQueue() : counts_(kSlots), next_(kSlots, kNone) {
  constexpr std::size_t kSpare = 64;  // so that the first overflows do not move all blocks
  blocks_.reserve(kSlots + kSpare);
  blocks_.resize(kSlots);
}

WheelQueue& WheelQueue::operator=(const WheelQueue& other) {
  if (this == &other) return *this;
  now_ = other.now_;
  opened_ = other.opened_;
  ring_ = other.ring_;
  due_ = other.due_;
  counts_ = other.counts_;
  next_ = other.next_;
  free_ = other.free_;
  in_use_ = other.in_use_;
  size_ = other.size_;
  blocks_.resize(other.blocks_.size());
  for (std::size_t block = 0; block < blocks_.size(); ++block) {
    std::copy_n(other.blocks_[block].events.begin(), counts_[block], blocks_[block].events.begin());
  }
  return *this;
}

// Lower levels come before higher ones, except for the slots of level 1 that have wrapped around.
std::int64_t WheelQueue::EarliestWaiting() const {
  if (in_use_[0] != 0) return EarliestIn(in_use_[0], 0);
  if (BeforeWrap() != 0) return EarliestIn(BeforeWrap(), 1);
  int level = 2;
  while (level < kLevels - 1 && in_use_[level] == 0) ++level;
  return std::min(EarliestIn(in_use_[1], 1), EarliestIn(in_use_[level], level));
}

// Slots are in order, so only the first matters.
std::int64_t WheelQueue::EarliestIn(std::uint64_t slots, int level) const {
  std::int64_t earliest = std::numeric_limits<std::int64_t>::max();
  if (slots == 0) return earliest;
  for (auto list = static_cast<std::uint32_t>(level * 64 + std::countr_zero(slots)); list != kNone;
       list = next_[list]) {
    const Block& block = blocks_[list];
    for (std::uint32_t i = 0; i < counts_[list]; ++i) earliest = std::min(earliest, block.events[i].at);
  }
  return earliest;
}

// Makes due_ hold the next event.
void WheelQueue::Turn() {
  do {
    if (in_use_[0] != 0) {
      OpenFirst(in_use_[0], 0);
    } else if (const std::uint64_t slots = BeforeWrap(); core::Usually(slots != 0)) {
      OpenFirst(slots, 1);
    } else if (in_use_[1] != 0) {
      WrapAround();
    } else {
      int level = 2;
      while (in_use_[level] == 0) ++level;
      OpenFirst(in_use_[level], level);
    }
  } while (due_.empty());
}

// Moves to the start of level 1's next revolution, and cascades the two slots that begin there.
void WheelQueue::WrapAround() {
  const std::uint64_t start = (now_ | (64 * 64 - 1)) + 1;
  const std::size_t above = SlotByDigits(start);
  now_ = opened_ = start;
  ChooseRing();
  for (const std::size_t slot : {std::size_t{64}, above}) {
    in_use_[slot / 64] &= ~(std::uint64_t{1} << slot % 64);
    DealOut(static_cast<std::uint32_t>(slot));
  }
}

inline void WheelQueue::OpenFirst(std::uint64_t slots, int level) {
  const auto list = static_cast<std::uint32_t>(level * 64 + __builtin_ctzll(slots));
  in_use_[level] ^= slots & -slots;
  // The digits below `level` of the slot's ticks range over all of `below`.
  const std::uint64_t below = (std::uint64_t{1} << (level * kDigitBits)) - 1;
  opened_ = Tick(blocks_[list].events[0]) & ~below;
  if (counts_[list] <= kFew && next_[list] == kNone) {
    now_ = opened_ | below;
    if (level > 1) ring_ = 0;  // TurnBack needs the lower levels empty
    TakeFew(list, level);
  } else if (level == 0) {
    now_ = opened_;
    TakeAll(list);
  } else {
    now_ = opened_;
    if (level > 1) ChooseRing();
    DealOut(list);
  }
}

// A bucket sort, in which an event whose bucket is taken gets the next free one. No branch depends on the times, and
// inserting the events in that order rarely moves one.
inline void WheelQueue::TakeFew(std::uint32_t slot, int level) {
  constexpr std::uint64_t kBuckets = 64 - kFew;  // the rest of the word is for those that find theirs taken
  constexpr int kFractionBits = 32;
  const Event* const events = blocks_[slot].events.data();
  const std::size_t count = std::exchange(counts_[slot], 0);
  const int same_bits = 64 - kTickBits - level * kDigitBits;
  std::array<const Event*, 64> buckets;
  std::uint64_t free = ~std::uint64_t{0};
  for (const Event* event = events + count; event != events;) {
    --event;
    const std::uint64_t before_end = ~static_cast<std::uint64_t>(event->at) << same_bits >> kFractionBits;
    const std::uint64_t possible = free & ~std::uint64_t{0} << (before_end * kBuckets >> kFractionBits);
    buckets[static_cast<std::size_t>(__builtin_ctzll(possible))] = event;
    free ^= possible & -possible;
  }
  for (std::uint64_t taken = ~free; taken != 0; taken &= taken - 1)
    Insert(*buckets[static_cast<std::size_t>(__builtin_ctzll(taken))]);
}

void WheelQueue::TakeAll(std::uint32_t list) {
  for (; list != kNone; list = FreeBlock(list)) {
    const Block& block = blocks_[list];
    due_.insert(due_.end(), block.events.begin(), block.events.begin() + counts_[list]);
  }
  SortDue(due_, kFew, kTickBits);
}

void WheelQueue::DealOut(std::uint32_t list) {
  for (; list != kNone; list = FreeBlock(list)) {
    const std::uint32_t count = counts_[list];
    if (const std::uint32_t next = next_[list]; next != kNone) {
      for (std::size_t i = 0; i < kBlockSize; i += 2) core::PrefetchLine(&blocks_[next].events[i]);
    }
    for (std::uint32_t i = 0; i < count; ++i) {
      const Event event = blocks_[list].events[i];  // placing it may move all blocks
      if (Tick(event) == now_) {
        due_.push_back(event);
      } else {
        Place(event);
      }
    }
  }
  SortDue(due_, kFew, kTickBits);
}

// Cascades the opened slot to the lower levels after all. Those levels are empty, because the wheel is at the slot's
// end. Later pushes therefore find the right slot.
void WheelQueue::TurnBack() {
  now_ = opened_;
  std::size_t later = 0;
  for (; later < due_.size() && Tick(due_[later]) > now_; ++later) Place(due_[later]);
  due_.erase(due_.begin(), due_.begin() + static_cast<std::ptrdiff_t>(later));
}

void WheelQueue::Overflow(std::size_t slot) {
  if (free_ == kNone) {
    free_ = static_cast<std::uint32_t>(blocks_.size());
    blocks_.emplace_back();
    counts_.push_back(0);
    next_.push_back(kNone);
  }
  const std::uint32_t block = free_;
  free_ = next_[block];
  blocks_[block] = blocks_[slot];
  counts_[block] = counts_[slot];
  next_[block] = next_[slot];
  counts_[slot] = 0;
  next_[slot] = block;
}

// A slot's own block stays, empty.
std::uint32_t WheelQueue::FreeBlock(std::uint32_t block) {
  const std::uint32_t next = next_[block];
  if (block < kSlots) {
    counts_[block] = 0;
    next_[block] = kNone;
  } else {
    next_[block] = free_;
    free_ = block;
  }
  return next;
}

}  // namespace sim
