// Fingerprint map: a hash table from fingerprints to values, with deterministic iteration.
//
// A fingerprint is already a hash, equal on every machine, so it selects the slot directly. Iteration is in insertion
// order. Entries cannot be erased: clear the map, or store a value that means "absent".
//
// Slots come in groups of six, and one comparison searches a whole group, as in Abseil's "Swiss tables". So a collision
// costs no mispredicted branch. Each slot has a tag, which is seven bits of its key and a bit that marks it as used. A
// group with the tags 0x85, 0xC3 and 0x85 has three keys, and a search for the tag 0x85 compares two of them.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "protocols/core/likely.h"
#include "protocols/core/list.h"
#include "protocols/core/prefetch.h"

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
    const std::uint32_t entry = Search(key).entry;
    return entry == kAbsent ? nullptr : &entries_[entry].second;
  }
  V* Find(const Fingerprint& key) { return const_cast<V*>(std::as_const(*this).Find(key)); }

  // Inserts unless the key is present. Returns its value, valid until the next insertion, and whether it is new.
  std::pair<V*, bool> TryEmplace(const Fingerprint& key, V value = {}) {
    if (Rarely(entries_.size() >= RoomIn(groups_.size()))) Grow();
    const auto [group, entry] = Search(key);
    if (entry != kAbsent) return {&entries_[entry].second, false};
    V& added = entries_.emplace_back(key, std::move(value)).second;
    groups_[group].Add(TagOf(key), entries_.size() - 1);
    return {&added, true};
  }
  V& operator[](const Fingerprint& key) { return *TryEmplace(key).first; }
  // Starts to load the key's slots. In a long run they are rarely in a cache.
  void Prefetch(const Fingerprint& key) const {
    if (!groups_.empty()) PrefetchLine(&groups_[key.low & (groups_.size() - 1)]);
  }
  // Keeps the memory.
  void Clear() {
    entries_.clear();
    std::fill(groups_.begin(), groups_.end(), Group{});
  }

 private:
  static constexpr std::uint32_t kAbsent = UINT32_MAX;
  static constexpr std::uint64_t kEachByte = 0x0101010101010101, kUsed = 0x80;

  struct Group {
    static constexpr std::size_t kSlots = 6;  // that fills half a cache line
    std::uint64_t tags{};                     // a byte for each slot, from the lowest
    std::array<std::uint32_t, kSlots> entries{};

    [[nodiscard]] bool IsFull() const { return (tags >> 8 * (kSlots - 1)) != 0; }
    // Has a bit in the byte of each slot with this tag, and rarely in that of another used slot.
    [[nodiscard]] std::uint64_t Match(std::uint64_t tag) const {
      const std::uint64_t differences = tags ^ tag * kEachByte;
      return (differences - kEachByte) & ~differences & kUsed * kEachByte;
    }
    void Add(std::uint64_t tag, std::size_t entry) {
      const std::size_t slot = SlotOf(~tags & kUsed * kEachByte);
      tags |= tag << 8 * slot;
      entries[slot] = static_cast<std::uint32_t>(entry);
    }
  };
  struct Found {
    std::size_t group;  // with room for the key, if that is absent
    std::uint32_t entry;
  };

  static std::size_t SlotOf(std::uint64_t bits) { return static_cast<std::size_t>(__builtin_ctzll(bits)) / 8; }
  static std::uint64_t TagOf(const Fingerprint& key) { return (key.high & 0xFF) | kUsed; }
  static std::size_t RoomIn(std::size_t groups) { return 4 * groups; }

  Found Search(const Fingerprint& key) const {
    const std::size_t mask = groups_.size() - 1;
    for (std::size_t at = key.low & mask;; at = (at + 1) & mask) {
      const Group& group = groups_[at];
      for (std::uint64_t matches = group.Match(TagOf(key)); matches != 0; matches &= matches - 1) {
        const std::uint32_t entry = group.entries[SlotOf(matches)];
        if (Usually(entries_[entry].first == key)) return {at, entry};
      }
      if (Usually(!group.IsFull())) return {at, kAbsent};
    }
  }
  // A store is filled again after each restart, so a small table grows faster.
  [[gnu::noinline]] void Grow() {
    constexpr std::size_t kFewestGroups = 2, kSmall = 512, kMostInCache = 2048, kAhead = 16;
    const std::size_t count = std::max(kFewestGroups, groups_.size() * (groups_.size() < kSmall ? 4 : 2));
    entries_.reserve(RoomIn(count));
    groups_ = List<Group>(count);
    for (std::size_t entry = 0; entry < entries_.size(); ++entry) {
      if (count > kMostInCache && entry + kAhead < entries_.size()) Prefetch(entries_[entry + kAhead].first);
      const Fingerprint& key = entries_[entry].first;
      std::size_t at = key.low & (count - 1);
      while (Rarely(groups_[at].IsFull())) at = (at + 1) & (count - 1);
      groups_[at].Add(TagOf(key), entry);
    }
  }

  std::vector<Entry> entries_;
  List<Group> groups_;  // their number is a power of two
};

}  // namespace core
