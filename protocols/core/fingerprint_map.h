// Fingerprint map: a hash table from fingerprints to values, with deterministic iteration.
//
// A fingerprint is already a hash, equal on every machine, so it selects the slot directly. Iteration is in insertion
// order. Entries cannot be erased: reset the map, or store a value that means "absent".
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/core/fingerprint.h"

namespace core {

template <class V>
class FingerprintMap {
 public:
  using Entry = std::pair<Fingerprint, V>;

  std::size_t size() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }
  auto begin() const { return entries_.begin(); }
  auto end() const { return entries_.end(); }
  auto begin() { return entries_.begin(); }
  auto end() { return entries_.end(); }

  // Null if the key is absent.
  const V* Find(const Fingerprint& key) const {
    if (entries_.empty()) return nullptr;
    const std::uint32_t place = places_[SlotOf(key)];
    return place == 0 ? nullptr : &entries_[(place & Mask()) - 1].second;
  }
  V* Find(const Fingerprint& key) { return const_cast<V*>(std::as_const(*this).Find(key)); }

  // Inserts unless the key is present. Returns its value, valid until the next insertion, and whether it is new.
  std::pair<V*, bool> TryEmplace(const Fingerprint& key, V value = {}) {
    if (2 * (entries_.size() + 1) > places_.size()) Grow();
    std::uint32_t& place = places_[SlotOf(key)];
    const bool fresh = place == 0;
    if (fresh) {
      entries_.emplace_back(key, std::move(value));
      place = TagOf(key) | static_cast<std::uint32_t>(entries_.size());
    }
    return {&entries_[(place & Mask()) - 1].second, fresh};
  }
  V& operator[](const Fingerprint& key) { return *TryEmplace(key).first; }

 private:
  std::uint32_t Mask() const { return static_cast<std::uint32_t>(places_.size() - 1); }
  // The spare bits of a slot hold part of the key. That avoids most reads of other keys' entries, which miss the cache.
  std::uint32_t TagOf(const Fingerprint& key) const { return static_cast<std::uint32_t>(key.high) & ~Mask(); }

  // The key's slot, or the free slot where it would be inserted.
  std::size_t SlotOf(const Fingerprint& key) const {
    const std::uint32_t* const places = places_.data();
    const Entry* const entries = entries_.data();
    const std::uint32_t mask = Mask(), tag = TagOf(key);
    std::size_t slot = static_cast<std::size_t>(key.low) & mask;
    for (; places[slot] != 0; slot = (slot + 1) & mask) {
      const std::uint32_t place = places[slot] ^ tag;
      if (place <= mask && entries[place - 1].first == key) break;
    }
    return slot;
  }
  void Grow() {
    constexpr std::size_t kFewest = 16;
    places_.assign(places_.empty() ? kFewest : 2 * places_.size(), 0);
    for (std::size_t i = 0; i < entries_.size(); ++i)
      places_[SlotOf(entries_[i].first)] = TagOf(entries_[i].first) | static_cast<std::uint32_t>(i + 1);
  }

  std::vector<Entry> entries_;
  std::vector<std::uint32_t> places_;  // 2^n slots, each with an entry's number (from 1) and its tag; 0: free
};

}  // namespace core
