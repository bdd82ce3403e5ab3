// Polygraph: a directed graph with choices (Papadimitriou, "The Serializability of Concurrent Database Updates", 1979).
//
// A solution is an order of the nodes in which each edge leads forward, and no two intervals of a group overlap. So
// each pair of intervals is a choice between two edges: from the last node of either to the first node of the other.
// The pairs are never listed, which keeps the graph linear in the size of a history.
//
//   intervals a..b and c..d, edges a->b, c->d, a->d     The only solution is a b c d, since d->a would close a cycle.
#pragma once

#include <cstdint>
#include <vector>

#include "invariants/consistency/dependency_graph.h"
#include "invariants/consistency/judgement.h"

namespace consistency::polygraph {

using isolation::kNone;
using Path = std::vector<std::uint32_t>;  // edges

// A step is about one visit of a node or an edge.
struct Budget {
  std::uint64_t max_steps = 0, max_bytes = 0;
  std::uint64_t steps = 0, bytes = 0;  // so far; the bytes are a peak

  [[nodiscard]] bool IsSpent() const { return steps > max_steps || bytes > max_bytes; }
  [[nodiscard]] std::uint64_t StepsLeft() const { return steps < max_steps ? max_steps - steps : 0; }
  void Hold(std::uint64_t held) { bytes = held > bytes ? held : bytes; }
  // Calls `work` with a budget of at most `most` of the remaining steps.
  template <class Work>
  auto Lend(std::uint64_t most, const Work& work) {
    Budget part{most < StepsLeft() ? most : StepsLeft(), max_bytes};
    auto result = work(part);
    steps += part.steps;
    Hold(part.bytes);
    return result;
  }
};

// One interval ends before another begins.
struct Choice {
  std::uint32_t earlier = kNone, later = kNone;

  [[nodiscard]] Choice Opposite() const { return {later, earlier}; }
};

struct Graph {
  // A node heads four linked lists, each with its newest element first.
  struct Node {
    std::int64_t hint = 0;                            // a guess of its time; it changes only the cost of a search
    std::uint32_t leaving = kNone, entering = kNone;  // edges
    std::uint32_t opening = kNone, closing = kNone;   // intervals
  };
  struct Edge {
    std::uint32_t from = 0, to = 0;
    std::uint32_t next_leaving = kNone, next_entering = kNone;
    Choice choice{};  // if the edge was inferred or assumed
  };
  // A path leads from `first` to `last`, unless they are equal. The intervals of a group share no node.
  struct Interval {
    std::uint32_t first = 0, last = 0, group = 0;
    std::uint32_t next_opening = kNone, next_closing = kNone;
    std::int64_t hint = 0;  // a guess of its time
  };

  // These three return the new element's index.
  std::uint32_t AddNode(std::int64_t hint);
  std::uint32_t AddEdge(std::uint32_t from, std::uint32_t to);
  std::uint32_t Choose(Choice choice);
  void AddInterval(std::uint32_t first, std::uint32_t last, std::uint32_t group, std::int64_t hint);
  void KeepFirstEdges(std::size_t count);

  // A topological order that follows the hints where it can. It lacks the nodes on and after cycles.
  [[nodiscard]] std::vector<std::uint32_t> Sorted() const;
  [[nodiscard]] std::uint64_t Size() const { return nodes.size() + edges.size() + intervals.size(); }
  // Includes an allowance for the tables that its users keep for each element.
  [[nodiscard]] std::uint64_t Bytes() const;

  std::vector<Node> nodes;
  std::vector<Edge> edges;
  std::vector<Interval> intervals;
  std::uint32_t groups = 0;
};

// Some choices that close a cycle together with some edges.
struct Case {
  std::vector<Choice> choices{};
  Path cycle{};  // kNone stands for the edge of the next choice
};

struct Solution {
  Verdict verdict = Verdict::kInconclusive;
  std::vector<std::uint32_t> order{};  // if it holds: all nodes
  // If it is violated: one of these applies however the choices are made. Empty: the graph itself has a cycle.
  std::vector<Case> cases{};
};

// Which order of two intervals a search tries first: the one that changes its present order less, or that of the hints.
enum class Guess : std::uint8_t { kNearest, kHinted };

// Adds the edges of choices whose opposite would close a cycle of earlier edges. False: the graph now has a cycle.
bool Infer(Graph& graph, Budget& budget);
// Decides any graph, if the budget suffices. It leaves the graph as it was.
Solution SearchChoices(Graph& graph, Budget& budget, Guess guess = Guess::kHinted);
// Both together.
Solution Solve(Graph& graph, Budget& budget);

}  // namespace consistency::polygraph
