// Resolvers: how siblings become one value.
//
// A resolver is a pure function of the set of siblings. It receives them sorted by stamp, so its result depends neither
// on their arrival order nor on which sibling is local. It receives values and versions separately and returns only a
// value, so metadata cannot leak into the result.
//
// Most resolutions are views: nothing is written, replicas with the same siblings show the same value, and messages
// stop once all have them. A resolution can also be stored as an ordinary write whose causal past contains all its
// inputs. It then supersedes them on every replica, and conflicts with none of them.
#pragma once

#include <algorithm>
#include <concepts>
#include <optional>
#include <span>

#include "protocols/convergence/lattice.h"
#include "protocols/convergence/siblings.h"

namespace convergence::inline shipped {

// The laws of a resolver (tests/harness/merge_laws.h checks them, and is meant for the tests of new resolvers):
// 1. It uses no other input: no clock, no random generator, no state.
// 2. If all siblings have the same value, it returns that value. Two nodes may write the same resolution concurrently,
//    which makes new siblings. If these resolved to another value, resolution would never end.
// 3. Only if its result is written: resolving some of the siblings first does not change the result. Otherwise the
//    final value depends on the order in which replicas met. A join obeys this law. LastWriterWins does not, since a
//    resolution has a stamp of its own.
template <class R, class T>
concept ResolverOf = requires(const R& resolve, std::span<const Versioned<T>> siblings) {
  { resolve(siblings) } -> std::same_as<T>;
};

// The value of the last write, by hybrid time and then dot. Time decides only among siblings: a write supersedes its
// causal past regardless of clocks. Use it only as a view; see the third law.
struct LastWriterWins {
  template <class T>
  T operator()(std::span<const Versioned<T>> siblings) const {
    return siblings.back().value;
  }
};

// For records whose fields merge independently.
struct FieldWise {
  template <core::Aggregate T>
  T operator()(std::span<const Versioned<T>> siblings) const {
    T joined{};
    for (const Versioned<T>& sibling : siblings) JoinFields(joined, sibling.value);
    return joined;
  }
};

// Sorts siblings into the order in which resolvers receive them.
template <class T>
Siblings<T> InOrder(Siblings<T> siblings) {
  std::sort(siblings.begin(), siblings.end(),
            [](const Versioned<T>& a, const Versioned<T>& b) { return a.version.stamp < b.version.stamp; });
  return siblings;
}

// None: there is no value. A single value is returned without calling the resolver.
template <class T, ResolverOf<T> Resolver>
std::optional<T> View(const Siblings<T>& siblings, const Resolver& resolve) {
  if (siblings.empty()) return std::nullopt;
  if (siblings.size() == 1) return siblings.front().value;
  const Siblings<T> ordered = InOrder(siblings);
  return resolve(std::span<const Versioned<T>>(ordered));
}

// Writes the resolution of a key's siblings. None: there is no conflict, and nothing is written.
template <class Key, class T, ResolverOf<T> Resolver>
std::optional<Change<Key, T>> WriteResolved(SiblingStore<Key, T>& store, const Key& key, const Stamp& stamp,
                                            const Resolver& resolve) {
  const Siblings<T>& siblings = store.At(key);
  if (siblings.size() < 2) return std::nullopt;
  return store.Write(key, store.Seen(key), stamp, View(siblings, resolve));
}

}  // namespace convergence::inline shipped
