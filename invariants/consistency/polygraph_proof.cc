#include "invariants/consistency/polygraph_proof.h"

#include <algorithm>
#include <utility>

#include "protocols/core/check.h"

namespace consistency::polygraph {
namespace {

class PathFinder {
 public:
  PathFinder(const Graph& graph, Budget& budget)
      : graph_(graph), budget_(budget), reached_by_(graph.nodes.size(), kNone) {}

  // A shortest path of at most `longest` edges, which are all older than the edge `limit`. Empty: there is none.
  Path Find(std::uint32_t from, std::uint32_t to, std::uint32_t limit, std::size_t longest) {
    std::vector reached{from};
    for (std::size_t length = 0, done = 0; length < longest && done < reached.size(); ++length) {
      for (const std::size_t end = reached.size(); done < end; ++done) {
        if (reached_by_[to] == kNone) Expand(reached[done], limit, reached);
      }
    }
    Path path;
    if (reached_by_[to] != kNone) path.push_back(reached_by_[to]);
    while (!path.empty() && graph_.edges[path.back()].from != from)
      path.push_back(reached_by_[graph_.edges[path.back()].from]);
    std::ranges::reverse(path);
    for (const std::uint32_t node : reached) reached_by_[node] = kNone;
    return path;
  }

  Path ShortCycle() {
    constexpr std::uint64_t kEnoughSteps = 10'000'000;
    std::vector<bool> is_sorted(graph_.nodes.size());
    for (const std::uint32_t node : graph_.Sorted()) is_sorted[node] = true;
    const std::uint32_t start = NodeOnCycle(is_sorted);
    Path best = Find(start, start, kNone, kNone);
    const std::uint64_t enough = budget_.steps + kEnoughSteps;
    for (std::uint32_t node = 0; node < graph_.nodes.size() && budget_.steps < enough; ++node) {
      if (is_sorted[node]) continue;
      if (Path cycle = Find(node, node, kNone, best.size() - 1); !cycle.empty()) best = std::move(cycle);
    }
    return best;
  }

 private:
  void Expand(std::uint32_t node, std::uint32_t limit, std::vector<std::uint32_t>& reached) {
    for (std::uint32_t edge = graph_.nodes[node].leaving; edge != kNone; edge = graph_.edges[edge].next_leaving) {
      ++budget_.steps;
      const std::uint32_t next = graph_.edges[edge].to;
      if (edge >= limit || reached_by_[next] != kNone) continue;
      reached_by_[next] = edge;
      reached.push_back(next);
    }
  }

  // Each unsorted node has an unsorted parent, so a walk through parents must repeat a node.
  [[nodiscard]] std::uint32_t NodeOnCycle(const std::vector<bool>& is_sorted) const {
    auto node = static_cast<std::uint32_t>(std::find(is_sorted.begin(), is_sorted.end(), false) - is_sorted.begin());
    CHECK(node < is_sorted.size());
    for (std::vector<bool> is_seen(is_sorted.size()); !is_seen[node];) {
      is_seen[node] = true;
      std::uint32_t edge = graph_.nodes[node].entering;
      while (is_sorted[graph_.edges[edge].from]) edge = graph_.edges[edge].next_entering;
      node = graph_.edges[edge].from;
    }
    return node;
  }

  const Graph& graph_;
  Budget& budget_;
  std::vector<std::uint32_t> reached_by_;  // by node: an edge
};

}  // namespace

std::optional<Proof> Prove(const Graph& graph, std::vector<Case> cases, Budget& budget) {
  PathFinder paths(graph, budget);
  Proof proof{std::move(cases)};
  if (proof.cases.empty()) proof.cases.push_back({.cycle = paths.ShortCycle()});
  Path pending;
  for (const Case& one : proof.cases) pending.insert(pending.end(), one.cycle.begin(), one.cycle.end());
  while (!pending.empty()) {
    const std::uint32_t edge = pending.back();
    pending.pop_back();
    if (edge == kNone || graph.edges[edge].choice.earlier == kNone || proof.reasons.contains(edge)) continue;
    if (budget.IsSpent()) return std::nullopt;
    const Choice choice = graph.edges[edge].choice;
    const Path& reason = proof.reasons[edge] =
        paths.Find(graph.intervals[choice.earlier].first, graph.intervals[choice.later].last, edge, kNone);
    CHECK(!reason.empty());
    pending.insert(pending.end(), reason.begin(), reason.end());
  }
  return proof;
}

}  // namespace consistency::polygraph
