// Lattices: small values that merge (Shapiro, Preguiça, Baquero & Zawirski, "A comprehensive study of convergent and
// commutative replicated data types", 2011, §3). A record of such values merges field by field. Replicas that have
// merged the same inputs have the same record, both data and metadata.
//
// A merge is commutative: the result never depends on which value is local or is the second argument. A merge is also
// idempotent: it counts no event, so merging known information changes nothing.
//
// Each type has a least value, `T{}`, which is its initial value and carries no information.
#pragma once

#include <algorithm>
#include <compare>
#include <concepts>
#include <cstddef>
#include <iterator>
#include <optional>
#include <utility>

#include "protocols/clocks/hybrid_logical_clock.h"
#include "protocols/clocks/version_vector.h"
#include "protocols/core/fields.h"
#include "protocols/core/fingerprint.h"
#include "protocols/core/pool.h"

namespace convergence::inline shipped {

// `Join` merges the other value into this one. `Covers` returns whether that would change nothing.
// tests/harness/merge_laws.h states their laws.
template <class T>
concept Mergeable = std::equality_comparable<T> && std::default_initializable<T> && requires(T into, const T& with) {
  into.Join(with);
  { with.Covers(into) } -> std::same_as<bool>;
};

// --- field by field ------------------------------------------------------------------------------

template <core::Aggregate T>
void JoinFields(T& into, const T& with) {
  core::WithFields(into, [&with](auto&... ours) {
    core::WithFields(with, [&ours...](const auto&... theirs) { (ours.Join(theirs), ...); });
  });
}

template <core::Aggregate T>
bool FieldsCover(const T& value, const T& other) {
  return core::WithFields(value, [&other](const auto&... ours) {
    return core::WithFields(other, [&ours...](const auto&... theirs) { return (ours.Covers(theirs) && ...); });
  });
}

// --- the least and the most -----------------------------------------------------------------------

// A value that only grows, such as a counter whose running total is reported repeatedly.
template <class T>
struct Max {
  T value{};
  auto operator<=>(const Max&) const = default;

  void Join(const Max& other) { value = std::max(value, other.value); }
  bool Covers(const Max& other) const { return !(value < other.value); }
};

// --- registers -------------------------------------------------------------------------------------

// The time and the identity of a write. The order is total, since dots are unique. It also respects causality, since a
// write gets a higher time than the values that its writer has read.
struct Stamp {
  clocks::HybridTime time;
  clocks::Dot dot;
  auto operator<=>(const Stamp&) const = default;
};

// A last-writer-wins register.
template <class T>
struct LastWritten {
  Stamp stamp;
  std::optional<T> value;  // none: never written
  bool operator==(const LastWritten&) const = default;

  void Join(const LastWritten& other) {
    if (other.IsLaterThan(*this)) *this = other;
  }
  bool Covers(const LastWritten& other) const { return !other.IsLaterThan(*this); }

  // Even if a stamp was issued twice, all replicas must keep the same value.
  bool IsLaterThan(const LastWritten& other) const {
    if (stamp != other.stamp) return stamp > other.stamp;
    return value != other.value && core::FingerprintOf(other.value) < core::FingerprintOf(value);
  }
};

// A write-once value. Two different claims are a contradiction, and neither is newer. The lesser is shown, and the
// contradiction is remembered. Two claims prove it, so no more are kept, however many arrive.
template <class T>
struct SetOnce {
  static constexpr std::size_t kMost = 2;

  core::List<T> claims;  // the smallest claims made, sorted
  bool operator==(const SetOnce&) const = default;

  std::optional<T> value() const { return claims.empty() ? std::nullopt : std::optional<T>(claims.front()); }
  bool Contradicted() const { return claims.size() > 1; }

  void Claim(const T& claim) { Join({{claim}}); }
  void Join(const SetOnce& other) {
    core::List<T> both;
    std::set_union(claims.begin(), claims.end(), other.claims.begin(), other.claims.end(), std::back_inserter(both));
    if (both.size() > kMost) both.erase(both.begin() + kMost, both.end());
    claims = std::move(both);
  }
  bool Covers(const SetOnce& other) const {
    SetOnce joined = *this;
    joined.Join(other);
    return joined == *this;
  }
};

// --- sets and maps ----------------------------------------------------------------------------------

// A grow-only set.
template <class T>
struct AddOnlySet {
  core::Set<T> elements;
  bool operator==(const AddOnlySet&) const = default;

  void Add(const T& element) { elements.insert(element); }
  void Join(const AddOnlySet& other) { elements.insert(other.elements.begin(), other.elements.end()); }
  bool Covers(const AddOnlySet& other) const {
    return std::includes(elements.begin(), elements.end(), other.elements.begin(), other.elements.end());
  }
};

// A function from keys to values, in which an absent key has the least value. The least value is never stored, so that
// equal maps compare equal.
template <class Key, Mergeable Value>
struct MapOf {
  core::Map<Key, Value> entries;
  bool operator==(const MapOf&) const = default;

  void JoinAt(const Key& key, const Value& value) {
    if (value == Value{}) return;
    entries.try_emplace(key).first->second.Join(value);
  }
  void Join(const MapOf& other) {
    for (const auto& [key, value] : other.entries) JoinAt(key, value);
  }
  bool Covers(const MapOf& other) const {
    return std::all_of(other.entries.begin(), other.entries.end(), [this](const auto& entry) {
      const auto at = entries.find(entry.first);
      return at == entries.end() ? entry.second == Value{} : at->second.Covers(entry.second);
    });
  }
};

}  // namespace convergence::inline shipped
