// Updates that spread without consensus: sets of their names, and the order of the updates to one subject (a key).
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <string>

#include "protocols/core/facts.h"
#include "protocols/core/facts/range_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants {

// Orders the updates to one subject. The highest one wins in the end.
struct UpdatePlace {
  core::WallTime at{};
  std::uint32_t count{};
  facts::UpdateName name;
  auto operator<=>(const UpdatePlace&) const = default;
};
inline UpdatePlace PlaceOf(const facts::UpdateStands& f) { return {f.at, f.count, f.name}; }

// A set of update names. It usually holds all of a node's names up to some number, so it stores that number and the few
// names above it.
struct NameSet {
  struct OfNode {
    std::uint64_t all{};              // the set contains 1 to `all`
    core::Set<std::uint64_t> beyond;  // higher numbers; never `all` + 1
  };
  core::Map<core::NodeId, OfNode> nodes;

  bool Contains(const facts::UpdateName& name) const {
    const auto at = nodes.find(name.node);
    return at != nodes.end() && Has(at->second, name.number);
  }
  // Returns true if the name is new.
  bool Add(const facts::UpdateName& name) {
    OfNode& of = nodes[name.node];
    if (Has(of, name.number)) return false;
    if (name.number != of.all + 1) return of.beyond.insert(name.number).second;
    ++of.all;
    Close(of);
    return true;
  }
  void AddAll(const facts::UpdatesKnown& range) {
    if (range.count == 0) return;
    OfNode& of = nodes[range.first.node];
    if (range.first.number == 0 || range.first.number > of.all + 1) {
      for (std::uint32_t place = 0; place < range.count; ++place) Add(range[place]);
      return;
    }
    of.all = std::max(of.all, range[range.count - 1U].number);
    Close(of);
  }
  void Join(const NameSet& other) {
    for (const auto& [node, theirs] : other.nodes) {
      OfNode& of = nodes[node];
      of.all = std::max(of.all, theirs.all);
      of.beyond.insert(theirs.beyond.begin(), theirs.beyond.end());
      Close(of);
    }
  }
  // Whether `other` is a subset of this set.
  bool Covers(const NameSet& other) const {
    static const OfNode kNone;
    return std::all_of(other.nodes.begin(), other.nodes.end(), [this](const auto& entry) {
      const auto& [node, theirs] = entry;
      const auto at = nodes.find(node);
      const OfNode& ours = at == nodes.end() ? kNone : at->second;
      return theirs.all <= ours.all && std::all_of(theirs.beyond.begin(), theirs.beyond.end(),
                                                   [&](std::uint64_t number) { return Has(ours, number); });
    });
  }
  // Calls `f(name)` for each name that is in this set but not in `other`, until `f` returns false.
  template <class F>
  void ForEachNotIn(const NameSet& other, F&& f) const {
    static const OfNode kNone;
    for (const auto& [node, ours] : nodes) {
      const auto at = other.nodes.find(node);
      const OfNode& theirs = at == other.nodes.end() ? kNone : at->second;
      for (std::uint64_t number = theirs.all + 1; number <= ours.all; ++number) {
        if (theirs.beyond.count(number) == 0 && !f(facts::UpdateName{node, number})) return;
      }
      for (const std::uint64_t number : ours.beyond) {
        if (!Has(theirs, number) && !f(facts::UpdateName{node, number})) return;
      }
    }
  }

 private:
  static bool Has(const OfNode& of, std::uint64_t number) {
    return (number > 0 && number <= of.all) || of.beyond.count(number) > 0;
  }
  static void Close(OfNode& of) {
    auto next = of.beyond.upper_bound(0);
    while (next != of.beyond.end() && *next <= of.all + 1) {
      of.all = std::max(of.all, *next);
      next = of.beyond.erase(next);
    }
  }
};

// Prints the name as a dot: "n2:7".
inline std::string Name(const facts::UpdateName& name) {
  return core::Text(name.node) + ':' + std::to_string(name.number);
}

}  // namespace invariants
