// Shapes of partitions: which directed links between some nodes are cut.
//
// These shapes have found bugs (Alquraan et al., "An Analysis of Network-Partitioning Failures in Cloud Systems", 2018,
// and the nemeses of Jepsen):
// * Two sides, cut off from each other in both directions or in one.
// * A bridge: a node that both sides still reach.
// * A ring in which every node receives from a majority, and no two nodes from the same one.
// * Links cut at random.
// * Spurs: nodes that are linked to only one other node. This kept an etcd cluster from electing a leader for hours
//   (Howard and Abraham, "Raft does not Guarantee Liveness in the face of Network Faults", 2020).
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "protocols/core/pool.h"

namespace sim {

enum class PartitionShape : std::uint8_t {
  kVictims,           // one side is given
  kHalves,            // one side is half of the nodes, rounded down
  kMinorityThird,     // a third, rounded down, but at least one
  kIsolateOne,        // one node
  kUniformSize,       // a uniformly drawn size, from one to all but one
  kUniformPartition,  // a uniformly drawn division
  kMajoritiesRing,    // a node receives from its neighbours on a ring, which with it form a majority
  kBridge,            // two sides and one node between them
  kRandomEdges,       // each link with chance 1/2, and at least one
  kSpur,              // one node, linked to only one of the others
  kSpurs,             // a fully linked majority; each other node is linked to only one node of it
};
inline constexpr std::string_view kPartitionShapes =
    "victims|halves|minority_third|isolate_one|uniform_size|uniform_partition|majorities_ring|bridge|random_edges|"
    "spur|spurs";

struct Edge {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  auto operator<=>(const Edge&) const = default;
};

// Uniform below its argument.
using Draws = std::function<std::uint64_t(std::uint64_t)>;

// How nodes are divided. Links are cut between `side` and the nodes that are neither in it nor in `bridge`.
struct Division {
  core::List<std::uint32_t> side;    // never empty
  core::List<std::uint32_t> bridge;  // one node, or none
};
// Divides nodes into two sides (kHalves to kUniformPartition, kBridge, kSpur). The first node is in `side`, or is the
// bridge for kBridge. The others are assigned at random. A single node is a side by itself; with two nodes, a bridge
// has only one side.
Division Divide(PartitionShape shape, core::List<std::uint32_t> nodes, const Draws& draw);

// The links to cut so that each node receives from a majority, itself included, and no two nodes from the same one.
// Fewer than three nodes have only one majority, so no link is cut. `nodes` is the ring; see ShuffleRest.
core::List<Edge> CutRing(const core::List<std::uint32_t>& nodes);

// The links to cut so that each node outside the first majority of `nodes` stays linked to only one node of that
// majority. The first spur keeps the majority's second node, the next spur its third, and so on, wrapping around.
core::List<Edge> CutSpurs(const core::List<std::uint32_t>& nodes);

// Selects each edge with chance 1/2. If that selects none, draws one.
core::List<Edge> CutSome(const core::List<Edge>& edges, const Draws& draw);

// Shuffles all nodes but the first, uniformly.
void ShuffleRest(core::List<std::uint32_t>& nodes, const Draws& draw);

}  // namespace sim
