// MovingOrder: a topological order of a polygraph that follows new edges, and finds its first overlap of intervals.
//
// A new edge that leads backward moves only nodes between its ends (Marchetti-Spaccamela, Nanni & Rohnert, "Maintaining
// a Topological Order under Edge Insertions", 1996). Removing an edge leaves the order valid.
//
//   order a b c d, edge b->d, new edge d->a     d and its ancestor b move before a, which gives b d a c.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "invariants/consistency/polygraph.h"

namespace consistency::polygraph {

class MovingOrder {
 public:
  // `sorted` is a topological order of all nodes.
  MovingOrder(const Graph& graph, std::vector<std::uint32_t> sorted, Budget& budget);

  // One of the two choices that would end the first overlap.
  std::optional<Choice> FirstOverlap(Guess guess);
  // Makes the graph's newest edge lead forward. If it closes a cycle, returns one with few new edges instead.
  Path Admit();

  // By how many places the choice's edge leads backward.
  [[nodiscard]] std::int64_t Distance(Choice choice) const;
  [[nodiscard]] const std::vector<std::uint32_t>& nodes() const { return nodes_; }

 private:
  void RewindTo(std::uint32_t place);
  void MarkAncestors(std::uint32_t edge);
  void Move(std::uint32_t first, std::uint32_t last);

  const Graph& graph_;
  Budget& budget_;
  std::size_t old_edges_;
  std::vector<std::uint32_t> nodes_;   // by place
  std::vector<std::uint32_t> places_;  // by node
  std::uint32_t cursor_ = 0;           // no intervals overlap before this place
  std::vector<std::uint32_t> open_;    // by group: the interval that is open at the cursor
  // These are used within Admit.
  std::vector<std::uint32_t> ancestors_;
  std::vector<std::uint32_t> reached_by_;  // by node: an edge, if it is one of the ancestors
};

}  // namespace consistency::polygraph
