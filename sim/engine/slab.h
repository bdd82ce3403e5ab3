// Slab: a pool of values, each addressed by a stable slot number.
//
// The event queue moves events of a fixed size, and an event's payload is stored here, at `event.slot`. Free slots are
// reused last-in first-out, so they are warm in the cache and their numbers are the same in every run. The slab stops
// allocating once it has reached its peak size. Slots are numbers, not pointers, so a copied slab works with a copied
// queue.
//
// A reference into the slab is invalidated by the next Put, which may move all values, and by freeing its slot.
#pragma once

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "protocols/core/likely.h"
#include "protocols/core/pool.h"
#include "protocols/core/prefetch.h"
#include "protocols/core/variants.h"

namespace sim {

template <class T>
class Slab {
 public:
  std::size_t size() const { return slots_.size() - free_.size(); }
  bool empty() const { return size() == 0; }

  // The slot that the next value will get.
  std::uint32_t next() const {
    return core::Rarely(free_.empty()) ? static_cast<std::uint32_t>(slots_.size()) : free_.back();
  }

  std::uint32_t Put(T&& value) { return Emplace(std::move(value)); }

  // Constructs the value in its slot, which saves a move.
  template <class... Args>
  std::uint32_t Emplace(Args&&... args) {
    if (core::Rarely(free_.empty())) {
      slots_.emplace_back(std::in_place, std::forward<Args>(args)...);
      return static_cast<std::uint32_t>(slots_.size() - 1);
    }
    const std::uint32_t slot = free_.back();
    free_.pop_back();
    std::construct_at(&slots_[slot], std::in_place, std::forward<Args>(args)...);
    return slot;
  }

  T& operator[](std::uint32_t slot) {
    assert(slot < slots_.size() && slots_[slot]);
    return *slots_[slot];
  }
  const T& operator[](std::uint32_t slot) const {
    assert(slot < slots_.size() && slots_[slot]);
    return *slots_[slot];
  }

  template <class F>
  void ForEach(F f) const {
    for (const std::optional<T>& slot : slots_) {
      if (slot) f(*slot);
    }
  }

  // Starts to load the slot, which need not exist.
  void Prefetch(std::uint32_t slot) const {
    if (core::Usually(slot < slots_.size())) core::Prefetch(slots_[slot]);
  }

  // Releases the slot. Call once for each Put.
  void Free(std::uint32_t slot) {
    assert(size() > 0);
    std::optional<T>& place = slots_[slot];
    if (core::NeedsDestructor(*place)) std::destroy_at(&*place);
    FreePlain(slot);
  }
  // Like Free, if the caller has already destroyed each part of the value that needs it.
  void FreePlain(std::uint32_t slot) {
    std::construct_at(&slots_[slot]);
    free_.push_back(slot);
  }

 private:
  // A free slot is empty: a burst of large messages must not stay in memory, or be copied with each snapshot.
  core::List<std::optional<T>> slots_;
  core::List<std::uint32_t> free_;
};

}  // namespace sim
