// TraceMap: a hash table by trace id. A sampler looks up each span among 50,000 traces, where a tree misses the cache.
//
// The entries lie in a list, whose order follows from the insertions and erasures alone. Both invalidate iterators.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/core/check.h"
#include "protocols/core/list.h"
#include "protocols/core/prefetch.h"
#include "protocols/tracing/span.h"

namespace collector::inline shipped::tiers {

template <class V>
class TraceMap {
 public:
  using Entries = core::List<std::pair<tracing::TraceId, V>>;

  std::size_t size() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }
  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }
  auto begin() { return entries_.begin(); }
  auto end() { return entries_.end(); }

  void Prefetch(tracing::TraceId key) const {
    core::PrefetchLine(slots_.data() + (empty() ? 0 : Wrapped(HashOf(key))));
  }
  bool contains(tracing::TraceId key) const { return find(key) != end(); }
  auto find(tracing::TraceId key) const { return begin() + IndexOf(key); }
  auto find(tracing::TraceId key) { return begin() + IndexOf(key); }
  const V& at(tracing::TraceId key) const {
    CHECK(contains(key));
    return find(key)->second;
  }

  std::pair<typename Entries::iterator, bool> try_emplace(tracing::TraceId key, V value = {}) {
    if (2 * size() >= slots_.size()) Grow();
    Slot& slot = slots_[SlotOf(key)];
    const bool fresh = slot.place == 0;
    if (fresh) {
      entries_.emplace_back(key, std::move(value));
      slot = {HashOf(key), static_cast<std::uint32_t>(size())};
    }
    return {begin() + (slot.place - 1), fresh};
  }
  V& operator[](tracing::TraceId key) { return try_emplace(key).first->second; }

  // The last entry takes the place of the erased one.
  std::size_t erase(tracing::TraceId key) {
    if (empty()) return 0;
    const std::size_t slot = SlotOf(key);
    const std::uint32_t place = slots_[slot].place;
    if (place == 0) return 0;
    if (place < size()) {
      slots_[SlotOf(entries_.back().first)].place = place;
      entries_[place - 1] = std::move(entries_.back());
    }
    entries_.pop_back();
    Vacate(slot);
    return 1;
  }
  void erase(typename Entries::const_iterator at) { erase(at->first); }

 private:
  struct Slot {
    std::uint32_t hash{};
    std::uint32_t place{};  // in `entries_`, from 1; 0: the slot is free
  };

  static std::uint32_t HashOf(tracing::TraceId key) {
    const core::Product product = core::Multiply(key.high * 0xD6E8FEB86659FD93 + key.low, 0x9E3779B97F4A7C15);
    return static_cast<std::uint32_t>((product.high ^ product.low) >> 32);
  }
  std::size_t Wrapped(std::size_t slot) const { return slot & (slots_.size() - 1); }
  // The key's slot, or the free slot where it would be inserted.
  std::size_t SlotOf(tracing::TraceId key) const {
    const std::uint32_t hash = HashOf(key);
    for (std::size_t at = Wrapped(hash);; at = Wrapped(at + 1)) {
      const Slot slot = slots_[at];
      if (slot.place == 0 || (slot.hash == hash && entries_[slot.place - 1].first == key)) return at;
    }
  }
  std::ptrdiff_t IndexOf(tracing::TraceId key) const {
    const std::ptrdiff_t place = empty() ? 0 : slots_[SlotOf(key)].place;
    return place == 0 ? end() - begin() : place - 1;
  }
  // Moves later slots back, so that no search ends too early at the hole.
  void Vacate(std::size_t hole) {
    for (std::size_t at = Wrapped(hole + 1); slots_[at].place != 0; at = Wrapped(at + 1)) {
      if (Wrapped(at - slots_[at].hash) >= Wrapped(at - hole)) slots_[std::exchange(hole, at)] = slots_[at];
    }
    slots_[hole] = {};
  }
  void Grow() {
    for (const Slot slot : std::exchange(slots_, core::List<Slot>(std::max<std::size_t>(16, 2 * slots_.size())))) {
      if (slot.place != 0) slots_[SlotOf(entries_[slot.place - 1].first)] = slot;
    }
  }

  Entries entries_;
  core::List<Slot> slots_;
};

}  // namespace collector::inline shipped::tiers
