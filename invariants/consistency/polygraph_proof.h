// Proof: the paths that show why a polygraph has no solution.
//
// Inference records no reasons. They are found again here, and only for the few edges that a proof uses.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "invariants/consistency/polygraph.h"

namespace consistency::polygraph {

struct Proof {
  std::vector<Case> cases{};
  // By inferred edge: a path from the first node of its earlier interval to the last node of its later one.
  std::map<std::uint32_t, Path> reasons{};
};

// `cases` are those of a solution that is violated. Without any, the proof has one short cycle of the graph.
// Nothing: the budget has ended.
std::optional<Proof> Prove(const Graph& graph, std::vector<Case> cases, Budget& budget);

}  // namespace consistency::polygraph
