// Saturation: extends an order until it contains every edge that the reads imply.
//
// The order starts as causality, so ∪ rf. If a write v precedes a read that returned another write w to the same key, v
// must precede w. The new edge may put more writes before other reads. This repeats until a fixed point or a cycle is
// reached. A new edge is propagated only as far as it changes vector clocks.
#pragma once

#include <functional>
#include <optional>
#include <queue>
#include <vector>

#include "invariants/consistency/refutation.h"
#include "invariants/consistency/relations.h"

namespace consistency {

class Saturation {
 public:
  // `order` must be a complete topological order of CausalGraph.
  Saturation(const Relations& relations, const std::vector<NodeId>& order);

  // Saturates for one process: only the reads of `chain` imply edges. Returns false on a contradiction.
  bool SeenBy(std::uint32_t chain);
  // Drops all implied edges.
  void Reset();

  // Saturates for a single order of all operations: every read implies edges. In addition, a read precedes every write
  // that overwrites the value it returned.
  bool InOneOrder();

  const Clocks& clocks() const { return clocks_; }
  // Explains the contradiction.
  Refutation refutation() const;

 private:
  bool Settle();
  bool LookAtRead(NodeId read);
  bool LookAtWrite(NodeId write);
  bool Require(const Edge& edge);
  bool Join(NodeId into, NodeId from);
  bool FollowChanges();
  void Touch(NodeId n);
  void MarkDirty(NodeId n);
  Graph Known(std::size_t count) const;
  std::size_t PlaceOf(const Edge& edge) const;

  const Relations& relations_;
  const Graph causal_;
  const Clocks base_;
  Clocks clocks_;
  const LastOf writes_;
  std::vector<std::vector<NodeId>> after_;          // successors in causality
  std::vector<std::vector<NodeId>> implied_after_;  // successors by implied edges
  std::vector<std::vector<NodeId>> last_readers_;   // by write: its last read in each chain
  std::vector<Edge> implied_;
  std::vector<NodeId> touched_;  // nodes whose clock may differ from base_
  std::vector<bool> is_touched_, is_dirty_, is_changed_;
  std::vector<NodeId> dirty_;                                                 // nodes to examine (again)
  std::priority_queue<NodeId, std::vector<NodeId>, std::greater<>> changed_;  // nodes with a change to propagate
  std::optional<std::uint32_t> only_;                                         // the chain whose reads count
  Refutation null_;                                                           // a null read that follows a write
};

}  // namespace consistency
