// RecentMap: a map with bounded memory. It keeps at least the last `kept` keys that were added, and at most twice
// that.
#pragma once

#include <cstddef>
#include <utility>

#include "protocols/core/fingerprint_map.h"

namespace invariants {

inline constexpr std::size_t kRecentKeys = 16'384;

template <class V, std::size_t kKept = kRecentKeys>
struct RecentMap {
  core::FingerprintMap<V> newer, older;
  std::size_t kept = kKept;

  // Results are valid until the next addition.
  V* Find(const core::Fingerprint& key) {
    V* const value = newer.Find(key);
    return value != nullptr ? value : older.Find(key);
  }
  void Prefetch(const core::Fingerprint& key) const {
    newer.Prefetch(key);
    older.Prefetch(key);
  }
  // Returns the key's value, and whether it is new.
  std::pair<V*, bool> TryEmplace(const core::Fingerprint& key) {
    if (newer.size() >= kept) {
      std::swap(newer, older);
      newer.Clear();
    }
    if (V* const value = older.Find(key)) return {value, false};
    return newer.TryEmplace(key);
  }
};

}  // namespace invariants
