#include "invariants/consistency/polygraph.h"

#include <functional>
#include <queue>
#include <utility>

#include "protocols/core/check.h"

namespace consistency::polygraph {

std::uint32_t Graph::AddNode(std::int64_t hint) {
  nodes.push_back({hint});
  return static_cast<std::uint32_t>(nodes.size() - 1);
}

std::uint32_t Graph::AddEdge(std::uint32_t from, std::uint32_t to) {
  CHECK(from != to);
  CHECK(edges.size() < kNone);
  const auto edge = static_cast<std::uint32_t>(edges.size());
  edges.push_back({from, to, std::exchange(nodes[from].leaving, edge), std::exchange(nodes[to].entering, edge)});
  return edge;
}

std::uint32_t Graph::Choose(Choice choice) {
  CHECK(intervals[choice.earlier].group == intervals[choice.later].group);
  const std::uint32_t edge = AddEdge(intervals[choice.earlier].last, intervals[choice.later].first);
  edges[edge].choice = choice;
  return edge;
}

void Graph::AddInterval(std::uint32_t first, std::uint32_t last, std::uint32_t group, std::int64_t hint) {
  CHECK(group < groups);
  const auto added = static_cast<std::uint32_t>(intervals.size());
  intervals.push_back({first, last, group, std::exchange(nodes[first].opening, added),
                       std::exchange(nodes[last].closing, added), hint});
}

void Graph::KeepFirstEdges(std::size_t count) {
  for (; edges.size() > count; edges.pop_back()) {
    nodes[edges.back().from].leaving = edges.back().next_leaving;
    nodes[edges.back().to].entering = edges.back().next_entering;
  }
}

// Kahn, "Topological Sorting of Large Networks", 1962.
std::vector<std::uint32_t> Graph::Sorted() const {
  std::vector<std::uint32_t> awaited(nodes.size()), order;
  for (const Edge& edge : edges) ++awaited[edge.to];
  using Entry = std::pair<std::int64_t, std::uint32_t>;
  std::priority_queue<Entry, std::vector<Entry>, std::greater<>> ready;
  for (std::uint32_t node = 0; node < nodes.size(); ++node) {
    if (awaited[node] == 0) ready.emplace(nodes[node].hint, node);
  }
  while (!ready.empty()) {
    order.push_back(ready.top().second);
    ready.pop();
    for (std::uint32_t edge = nodes[order.back()].leaving; edge != kNone; edge = edges[edge].next_leaving) {
      const std::uint32_t next = edges[edge].to;
      if (--awaited[next] == 0) ready.emplace(nodes[next].hint, next);
    }
  }
  return order;
}

std::uint64_t Graph::Bytes() const {
  constexpr std::uint64_t kBytesOfAnElement = 56;
  return kBytesOfAnElement * Size();
}

// Most graphs need only small repairs, which cost less than inference does. In a long search, small repairs drift away
// from the true order, so the last search follows the hints.
Solution Solve(Graph& graph, Budget& budget) {
  constexpr std::uint64_t kQuickStepsOfAnElement = 20;
  const std::uint64_t quick_steps = kQuickStepsOfAnElement * graph.Size();
  const auto repair = [&](Budget& part) { return SearchChoices(graph, part, Guess::kNearest); };
  Solution solution = budget.Lend(quick_steps, repair);
  if (solution.verdict != Verdict::kInconclusive || budget.IsSpent()) return solution;
  if (!budget.Lend(budget.StepsLeft() / 2, [&](Budget& part) { return Infer(graph, part); }))
    return {Verdict::kViolated};
  solution = budget.Lend(quick_steps, repair);
  if (solution.verdict != Verdict::kInconclusive) return solution;
  return SearchChoices(graph, budget, Guess::kHinted);
}

}  // namespace consistency::polygraph
