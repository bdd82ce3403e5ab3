// Siblings: all concurrent writes to a key are kept side by side, until a write that has seen them replaces them. So a
// conflict is neither lost nor decided by chance. resolvers.h decides conflicts.
//
// Each write has a dot and a causal past, and supersedes exactly the dots in that past (dotted version vectors:
// Preguiça, Baquero, Almeida, Fonte & Gonçalves, 2010 and 2012). Looking up one dot shows whether one write has seen
// another. Writes of different clients through one node stay distinct. A plain vector of nodes cannot tell them apart
// (Riak's sibling explosion).
//
// One context serves all keys (Gonçalves, Almeida, Baquero & Fonte, "DottedDB: Anti-entropy without Merkle trees,
// deletes without tombstones", SRDS 2017). So a removal leaves no tombstone. A replica refuses removed writes because
// their dots are in its context. A replica that still holds them learns of the removal from that context.
//
// A per-key context would have to be kept as long as a late copy can arrive, or a recreated key would reuse dots. The
// shared context is kept anyway, and its size is the number of nodes.
//
// Replicas of a SiblingStore merge their whole state. Where updates travel one by one (store.h), a removal is a
// tombstone that is kept until all nodes have it.
#pragma once

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "protocols/clocks/version_vector.h"
#include "protocols/convergence/lattice.h"
#include "protocols/core/check.h"
#include "protocols/core/pool.h"

namespace convergence::inline shipped {

using clocks::CausalContext;
using clocks::Dot;
using clocks::HybridTime;

// The metadata of a write. Resolvers cannot change it.
struct Version {
  Stamp stamp;
  CausalContext past;  // a copy of its writer's context at the time, without the write's own dot
  bool operator==(const Version&) const = default;

  const Dot& dot() const { return stamp.dot; }
  bool Supersedes(const Version& other) const { return past.Contains(other.dot()); }
};

// Conflict detection.
inline clocks::Order Compare(const Version& a, const Version& b) {
  if (a.dot() == b.dot()) return clocks::Order::kEqual;
  if (a.Supersedes(b)) return clocks::Order::kAfter;
  return b.Supersedes(a) ? clocks::Order::kBefore : clocks::Order::kConcurrent;
}

template <class T>
struct Versioned {
  Version version;
  T value;
  bool operator==(const Versioned&) const = default;
};

// Sorted by dot, and pairwise concurrent.
template <class T>
using Siblings = core::List<Versioned<T>>;

// A write, identical at its origin, in messages and in storage. A write without a value is a removal.
template <class Key, class T>
struct Change {
  Key key{};
  Version version;
  std::optional<T> value;
  bool operator==(const Change&) const = default;
};

template <class Key>
struct Removal {
  Key key{};
  Version version;
  bool operator==(const Removal&) const = default;
};

template <class Key, class T>
struct SiblingStore {
  CausalContext context;                 // the dots of all writes received, including superseded ones
  core::Map<Key, Siblings<T>> siblings;  // by key, none empty
  // Removals whose causal past has not fully arrived, sorted by dot. They suppress those writes on arrival. A removal
  // is dropped once the context covers its past. This is the only garbage collection, and it needs no causal stability:
  // this replica permanently refuses the dots in its context, whether or not other replicas have the removal.
  core::List<Removal<Key>> removals;

  bool operator==(const SiblingStore&) const = default;

  const Siblings<T>& At(const Key& key) const {
    static const Siblings<T> none;
    const auto at = siblings.find(key);
    return at == siblings.end() ? none : at->second;
  }

  // The context that a reader gets with the siblings, and passes to its next write. It includes the siblings' causal
  // pasts, even the parts that have not arrived here, so that superseding is transitive. A write must use such a
  // context, or a join of several.
  CausalContext Seen(const Key& key) const {
    CausalContext seen = context;
    ForEachVersion(key, [&seen](const Version& version) { seen.Join(version.past); });
    return seen;
  }

  // A new local write by a client that has seen `seen`. None: `seen` is impossible. The owner supplies the stamp with
  // this node's next dot, and makes the dot durable. Dots must not come from a per-key context, which may be forgotten.
  std::optional<Change<Key, T>> Write(const Key& key, const CausalContext& seen, const Stamp& stamp,
                                      std::optional<T> value) {
    CHECK(!context.Contains(stamp.dot));
    if (KnowsFrom(seen, stamp.dot)) return std::nullopt;
    Change<Key, T> change{key, {stamp, seen}, std::move(value)};
    Take(change);
    return change;
  }

  // Applies a write from any node unchanged: it gets no new dot, and our counter does not advance. Data and context
  // change in one step. Only the write's own dot enters the context, since its past may not have arrived. False: the
  // write was already known.
  bool Take(const Change<Key, T>& change) {
    if (context.Contains(change.version.dot())) return false;
    const bool outdated = IsSuperseded(change.key, change.version);
    context.Add(change.version.dot());
    Discard(change.key, change.version);
    if (!change.value) {
      Insert(removals, Removal<Key>{change.key, change.version});
    } else if (!outdated) {
      Insert(siblings[change.key], Versioned<T>{change.version, *change.value});
    }
    ForgetRemovals();
    return true;
  }

  // The dotted join (Almeida, Shoker & Baquero, 2018, §7.2): a sibling stays if both replicas have it, or if one has it
  // and the other has never seen its dot. So a dominating replica's data is adopted along with its context.
  void Join(const SiblingStore& other) {
    for (const auto& [key, theirs] : other.siblings) {
      for (const Versioned<T>& sibling : theirs) Take({key, sibling.version, sibling.value});
    }
    for (const Removal<Key>& removal : other.removals) Take({removal.key, removal.version, std::nullopt});
    for (auto at = siblings.begin(); at != siblings.end();) {
      const Siblings<T>& theirs = other.At(at->first);
      core::EraseIf(at->second, [&](const Versioned<T>& sibling) {
        return other.context.Contains(sibling.version.dot()) && !Has(theirs, sibling.version.dot());
      });
      at = at->second.empty() ? siblings.erase(at) : std::next(at);
    }
    context.Join(other.context);
    ForgetRemovals();
  }
  // The context determines the data.
  bool Covers(const SiblingStore& other) const { return context.Covers(other.context); }

 private:
  template <class List>
  static auto Place(List& list, const Dot& dot) {
    return std::lower_bound(list.begin(), list.end(), dot,
                            [](const auto& element, const Dot& sought) { return element.version.dot() < sought; });
  }
  template <class Element>
  static void Insert(core::List<Element>& list, Element element) {
    list.insert(Place(list, element.version.dot()), std::move(element));
  }
  static bool Has(const Siblings<T>& list, const Dot& dot) {
    const auto at = Place(list, dot);
    return at != list.end() && at->version.dot() == dot;
  }

  // Whether `seen` claims a dot that this node has not issued yet. Such a write would supersede future local writes.
  // Only the issuing node can check this.
  static bool KnowsFrom(const CausalContext& seen, const Dot& next) {
    const auto early = [&next](const Dot& dot) { return dot.node == next.node && dot.number >= next.number; };
    return seen.all[next.node] >= next.number || std::any_of(seen.exceptions.begin(), seen.exceptions.end(), early);
  }

  template <class F>
  void ForEachVersion(const Key& key, F&& f) const {
    for (const Versioned<T>& sibling : At(key)) f(sibling.version);
    for (const Removal<Key>& removal : removals) {
      if (removal.key == key) f(removal.version);
    }
  }
  bool IsSuperseded(const Key& key, const Version& version) const {
    bool superseded = false;
    ForEachVersion(key, [&](const Version& other) { superseded |= other.Supersedes(version); });
    return superseded;
  }
  void Discard(const Key& key, const Version& by) {
    const auto at = siblings.find(key);
    if (at == siblings.end()) return;
    core::EraseIf(at->second, [&by](const Versioned<T>& sibling) { return by.Supersedes(sibling.version); });
    if (at->second.empty()) siblings.erase(at);
  }
  void ForgetRemovals() {
    core::EraseIf(removals, [this](const Removal<Key>& removal) { return context.Covers(removal.version.past); });
  }
};

}  // namespace convergence::inline shipped
