// Dotted version vectors: the exact set of writes that a replica knows. Sources: Preguiça, Baquero, Almeida, Fonte &
// Gonçalves, "Dotted Version Vectors", 2010; Almeida, Shoker & Baquero, "Delta state replicated data types", 2018, §7.
//
// Each write has a unique name, its dot. A context is the set of dots that a replica has seen. If a write is absent but
// its dot is in the context, it has been overwritten or removed. If its dot is not in the context, it has never
// arrived. So deletions need no tombstones, given two rules: no dot is issued twice, and no dot enters a context before
// its data.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>

#include "protocols/clocks/vector_clock.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace clocks::inline shipped {

// The name of one write: the issuing node and a sequence number, from 1. The counter must be durable before the dot
// leaves the node, or a restarted node would reuse dots.
struct Dot {
  core::NodeId node{};
  std::uint64_t number{};
  auto operator<=>(const Dot&) const = default;
  void AppendTo(std::string& out) const { out += core::Text(node) + ':' + std::to_string(number); }  // "n2:7"
};

// A set of dots, stored as a gapless prefix for each node plus the few dots that arrived out of order.
struct CausalContext {
  VectorClock all;             // for each node, all dots up to this number
  core::List<Dot> exceptions;  // sorted; each lies beyond a gap after `all`

  bool operator==(const CausalContext&) const = default;
  bool empty() const { return all.empty() && exceptions.empty(); }

  bool Contains(const Dot& dot) const {
    return dot.number <= all[dot.node] || std::binary_search(exceptions.begin(), exceptions.end(), dot);
  }

  void Add(const Dot& dot) {
    if (Contains(dot)) return;
    exceptions.insert(std::lower_bound(exceptions.begin(), exceptions.end(), dot), dot);
    Close(dot.node);
  }

  // Issues the node's next dot and adds it to the set. Only that node may call it.
  Dot Next(core::NodeId node) { return {node, all.Tick(node)}; }

  void Join(const CausalContext& other) {
    all.Join(other.all);
    core::List<Dot> both;
    both.reserve(exceptions.size() + other.exceptions.size());
    std::set_union(exceptions.begin(), exceptions.end(), other.exceptions.begin(), other.exceptions.end(),
                   std::back_inserter(both));
    exceptions = std::move(both);
    for (std::size_t at = 0; at < exceptions.size();) {
      const core::NodeId node = exceptions[at].node;
      Close(node);
      const auto next = std::upper_bound(exceptions.begin(), exceptions.end(), Dot{node, ~std::uint64_t{}});
      at = static_cast<std::size_t>(next - exceptions.begin());
    }
  }

  // Calls `f(dot)` for each dot that is not in `other`.
  template <class F>
  void ForEachBeyond(const CausalContext& other, F&& f) const {
    const auto unless_there = [&](const Dot& dot) {
      if (!other.Contains(dot)) f(dot);
    };
    for (const auto& count : all.counts) {
      for (std::uint64_t number = other.all[count.process] + 1; number <= count.events; ++number) {
        unless_there({count.process, number});
      }
    }
    for (const Dot& dot : exceptions) unless_there(dot);
  }

  // Whether this set contains every dot of `other`.
  bool Covers(const CausalContext& other) const {
    const auto contains = [this](const Dot& dot) { return Contains(dot); };
    // A gapless prefix is always stored in `all`, so our exceptions cannot help to cover `other.all`.
    return all.Covers(other.all) && std::all_of(other.exceptions.begin(), other.exceptions.end(), contains);
  }

 private:
  // Moves into `all` the node's exceptions that it already contains or that directly follow it.
  void Close(core::NodeId node) {
    const auto first = std::lower_bound(exceptions.begin(), exceptions.end(), Dot{node, 0});
    auto end = first;
    std::uint64_t reached = all[node];
    for (; end != exceptions.end() && end->node == node && end->number <= reached + 1; ++end) {
      reached = std::max(reached, end->number);
    }
    exceptions.erase(first, end);
    all.Raise(node, reached);
  }
};

}  // namespace clocks::inline shipped
