// Relations: a register history as a graph of operations, with session order and reads-from as edges.
//
// Written values must be unique, so that reads-from is known. The completed operations of a process form a chain. A
// write that has an unknown outcome but was read precedes nothing in its session, so it forms its own chain, which
// branches off the process's chain.
//
// With k chains, an operation's past in any order that contains session order is a vector clock: k prefix lengths
// (Fidge; Mattern, 1988). Binary search finds the last write to a key in a prefix.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "invariants/consistency/history.h"

namespace consistency {

using NodeId = std::uint32_t;
inline constexpr NodeId kNoNode = 0xFFFFFFFF;

struct Node {
  std::uint32_t operation{};
  std::uint32_t chain{};
  std::uint32_t index{};  // in its chain, from 1
  std::uint32_t key{};
  NodeId previous = kNoNode;  // in session order
  NodeId source = kNoNode;    // for a read: the write whose value it returned, or kNoNode if it returned null
  bool is_write{};
};

struct Relations {
  explicit Relations(const History& history);

  std::vector<Node> nodes;  // in call order
  std::vector<std::vector<NodeId>> chains;
  std::vector<std::uint32_t> thin_air;  // reads of a value that no operation wrote
  std::uint32_t keys = 0;
};

// Why `from` precedes `to`.
enum class Reason : std::uint8_t {
  kSession,  // one process ran `from`, then `to`
  kRead,     // `to` read the value that `from` wrote
  kSeen,     // the read `because` had to see `from`, but returned the value of `to`
  kMissed,   // the read `from` returned the value of the write `because`, which the write `to` replaced
};
struct Edge {
  NodeId from{};
  NodeId to{};
  Reason reason{};
  NodeId because = kNoNode;
};

// A compact directed graph that finds cycles and paths.
class Graph {
 public:
  explicit Graph(std::size_t nodes) : nodes_(nodes) {}

  void Add(const Edge& edge) { edges_.push_back(edge); }
  std::size_t size() const { return edges_.size(); }
  const std::vector<Edge>& edges() const { return edges_; }
  std::size_t bytes() const { return edges_.capacity() * sizeof(Edge); }

  // A topological order. It omits the nodes on or after a cycle, so it is incomplete exactly if there is a cycle.
  std::vector<NodeId> Order() const;
  // The edges of a short cycle, in order. Empty if the graph is acyclic.
  std::vector<Edge> Cycle() const;
  // The edges of a shortest path. Empty if there is none, or if from == to.
  std::vector<Edge> Way(NodeId from, NodeId to) const;

 private:
  struct Index {
    std::vector<std::uint32_t> begin;  // by node
    std::vector<std::uint32_t> edges;
  };
  Index Outgoing() const;
  std::vector<bool> Knot() const;
  std::vector<Edge> ShortestCycle(const Index& outgoing, const std::vector<bool>& in_cycle, NodeId start,
                                  std::size_t below, std::size_t& budget) const;

  std::size_t nodes_;
  std::vector<Edge> edges_;
};

// Vector clocks: for each node, how many nodes of each chain precede or equal it.
class Clocks {
 public:
  Clocks(std::size_t nodes, std::size_t chains) : chains_(chains), counts_(nodes * chains, 0) {}

  std::uint32_t* of(NodeId node) { return &counts_[std::size_t{node} * chains_]; }
  const std::uint32_t* of(NodeId node) const { return &counts_[std::size_t{node} * chains_]; }
  std::size_t chains() const { return chains_; }
  // Returns whether the clock of `into` changed.
  bool Join(NodeId into, NodeId from) {
    std::uint32_t* a = of(into);
    const std::uint32_t* b = of(from);
    bool changed = false;
    for (std::size_t c = 0; c < chains_; ++c) {
      changed |= b[c] > a[c];
      a[c] = b[c] > a[c] ? b[c] : a[c];
    }
    return changed;
  }
  bool Precedes(const Node& a, NodeId b) const { return of(b)[a.chain] >= a.index; }

 private:
  std::size_t chains_;
  std::vector<std::uint32_t> counts_;
};

// Indexes selected nodes by key, chain and position, to find the last one for a key in a prefix of a chain.
class LastOf {
 public:
  struct Group {
    std::uint32_t chain{};
    std::uint32_t begin{}, end{};  // range in nodes_
  };

  // Indexes the nodes for which `take(node)` holds.
  template <class Take>
  LastOf(const Relations& relations, Take&& take) {
    std::vector<NodeId> taken;
    for (NodeId n = 0; n < relations.nodes.size(); ++n) {
      if (take(relations.nodes[n])) taken.push_back(n);
    }
    Build(relations, std::move(taken));
  }

  // For each chain c, calls `f(node)` with the last node on `key` among the chain's first counts[c] nodes.
  template <class F>
  void ForEach(std::uint32_t key, const std::uint32_t* counts, F&& f) const {
    for (std::uint32_t g = groups_of_[key]; g < groups_of_[key + 1]; ++g) {
      const Group& group = groups_[g];
      const NodeId last = Last(group, counts[group.chain]);
      if (last != kNoNode) f(last);
    }
  }
  // For each chain, calls `f(node)` with its first node on `key`.
  template <class F>
  void ForEachFirst(std::uint32_t key, F&& f) const {
    for (std::uint32_t g = groups_of_[key]; g < groups_of_[key + 1]; ++g) f(nodes_[groups_[g].begin]);
  }

 private:
  void Build(const Relations& relations, std::vector<NodeId> taken);
  NodeId Last(const Group& group, std::uint32_t count) const;

  std::vector<NodeId> nodes_;
  std::vector<std::uint32_t> indices_;  // the position of each of nodes_ in its chain
  std::vector<Group> groups_;
  std::vector<std::uint32_t> groups_of_;  // by key
};

// The graph of session order (so) and reads-from (rf).
Graph CausalGraph(const Relations& relations);

// The clocks of co = (so ∪ rf)⁺. `order` must be a complete topological order of CausalGraph.
Clocks CausalClocks(const Relations& relations, const std::vector<NodeId>& order);

}  // namespace consistency
