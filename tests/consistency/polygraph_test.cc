// The search of polygraphs against one that learns nothing. Small histories seldom need more than inference.
#include "invariants/consistency/polygraph.h"

#include <algorithm>

#include "gtest/gtest.h"
#include "tests/consistency/numbers.h"

namespace consistency::polygraph::polygraph_test {
namespace {

// Group g has the intervals 2g and 2g+1. Edges lead only from first nodes to last nodes, so no choice is forced at
// once.
Graph RandomPairs(std::uint64_t seed) {
  Numbers draw(seed);
  Graph graph;
  graph.groups = 4 + draw.Below(8);
  for (std::uint32_t interval = 0; interval < 2 * graph.groups; ++interval) {
    const std::uint32_t first = graph.AddNode(draw.Below(100)), last = graph.AddNode(draw.Below(100));
    graph.AddEdge(first, last);
    graph.AddInterval(first, last, interval / 2, draw.Below(100));
  }
  for (std::uint32_t left = graph.groups * (9 + draw.Below(10)); left > 0; --left) {
    const Graph::Interval from = draw.Any(graph.intervals), to = draw.Any(graph.intervals);
    if (from.group != to.group) graph.AddEdge(from.first, to.last);
  }
  return graph;
}

// NOLINTNEXTLINE(misc-no-recursion): one level for each group
bool HasSolution(Graph& graph, std::uint32_t group) {
  if (graph.Sorted().size() < graph.nodes.size()) return false;
  bool is_found = group == graph.groups;
  for (std::uint32_t earlier = 2 * group; earlier < 2 * group + 2 && !is_found; ++earlier) {
    const std::uint32_t edge = graph.Choose({earlier, earlier ^ 1U});
    is_found = HasSolution(graph, group + 1);
    graph.KeepFirstEdges(edge);
  }
  return is_found;
}

bool CoverAllChoices(const std::vector<Case>& cases, std::uint32_t groups) {
  for (std::uint32_t bits = 0; bits < 1U << groups; ++bits) {
    const auto is_made = [&](Choice choice) { return ((bits >> (choice.earlier / 2)) & 1U) == choice.earlier % 2; };
    if (std::ranges::none_of(cases, [&](const Case& one) { return std::ranges::all_of(one.choices, is_made); }))
      return false;
  }
  return true;
}

TEST(Polygraph, TheSearchAgreesWithTryingAllChoices) {
  int solved = 0, refuted = 0;
  for (std::uint64_t seed = 0; seed < 500; ++seed) {
    Graph graph = RandomPairs(seed);
    Budget budget{1'000'000, 10'000'000};
    const Solution solution = SearchChoices(graph, budget);
    const bool exists = HasSolution(graph, 0);
    ASSERT_EQ(solution.verdict, exists ? Verdict::kHolds : Verdict::kViolated) << seed;
    ASSERT_EQ(CoverAllChoices(solution.cases, graph.groups), !exists) << seed;
    ++(exists ? solved : refuted);
  }
  EXPECT_GT(solved, 100);
  EXPECT_GT(refuted, 100);
}

}  // namespace
}  // namespace consistency::polygraph::polygraph_test
