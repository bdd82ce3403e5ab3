// A partition: no packet passes between two sides, in both directions or in one,
// or between some pairs of nodes, in one of the shapes of partition_shape.h.
//
// One-way partitions break protocols that mistake "I receive nothing" for "my messages do not arrive". By default,
// applications and clients reach both sides, so that a cut-off leader still gets requests. With `outsiders` they are on
// the other side. With `own_clients`, those of a region that is cut off as a whole are cut off with it.
//
// The first victim determines its side, and the rest is drawn. With the target leader, the shape isolate_one cuts the
// leader off, and bridge makes it the bridge. The window's victims then become that side (preceded by the bridge, if
// there is one), so a replay divides the nodes in the same way. For the ring and for random links, every member is a
// victim.
#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/pool.h"

#include "sim/faults/fault.h"
#include "sim/model/partition_shape.h"

namespace sim::faults::of_partition {
namespace {

enum Parameters { kShape, kDirection, kOutsiders, kInFlight, kWith, kOwnClients };
enum InFlight { kDeliver, kKill, kHold };

using NodeList = core::List<std::uint32_t>;

// The number of endpoints that this partition may affect.
std::uint32_t Concerned(const FaultScope& scope) {
  const bool names_application = std::ranges::any_of(scope.active.others, [&](core::NodeId other) {
    return core::Number(other) >= scope.physics.first_application();
  });
  return scope.Flag(kOutsiders) || scope.Flag(kOwnClients) || names_application ? scope.physics.network.endpoints()
                                                                                : scope.physics.first_application();
}

// The members, starting with the first victim, or with a random member if no member is a victim.
NodeList MembersInOrder(FaultScope& scope) {
  NodeList nodes(scope.physics.members);
  for (std::uint32_t node = 0; node < nodes.size(); ++node) nodes[node] = node;
  const auto first = std::find_if(scope.victims().begin(), scope.victims().end(),
                                  [&](core::NodeId victim) { return core::Number(victim) < nodes.size(); });
  const std::uint64_t drawn = scope.Draw(nodes.size());
  std::swap(nodes[0], nodes[first == scope.victims().end() ? drawn : core::Number(*first)]);
  return nodes;
}

void NameVictims(FaultScope& scope, const NodeList& nodes) {
  auto& victims = scope.active.window.nodes;
  victims.clear();
  for (const std::uint32_t node : nodes) victims.push_back(core::NodeId{node});
}

using Flags = std::vector<std::uint8_t>;  // by endpoint

Flags FlagsOf(const FaultScope& scope, const NodeList& nodes) {
  Flags flags(scope.physics.network.endpoints());
  for (const std::uint32_t node : nodes) flags[node] = 1;
  return flags;
}

// With `own_clients`, adds the applications and clients of each region whose members are all in `nodes`.
NodeList WithOwnClients(const FaultScope& scope, NodeList nodes) {
  if (!scope.Flag(kOwnClients)) return nodes;
  const Network& network = scope.physics.network;
  const Flags inside = FlagsOf(scope, nodes);
  Flags whole(network.regions(), 1);
  for (std::uint32_t node = 0; node < network.members(); ++node) {
    if (!inside[node]) whole[network.region(node)] = 0;
  }
  for (std::uint32_t outsider = network.members(); outsider < network.endpoints(); ++outsider) {
    if (whole[network.region(outsider)] && !inside[outsider]) nodes.push_back(outsider);
  }
  return nodes;
}

// Whether a link exists between the two: clients talk only to members.
bool AreLinked(const Network& network, std::uint32_t a, std::uint32_t b) {
  return std::max(a, b) < network.nodes() || std::min(a, b) < network.members();
}

// The links between a side and all others but the bridge. in: the side receives nothing; out: its packets are lost.
core::List<Edge> EdgesBetween(const FaultScope& scope, const NodeList& members, const NodeList& bridge) {
  const auto direction = static_cast<Side>(scope.Word(kDirection));
  const NodeList side = WithOwnClients(scope, members);
  const Flags is_inside = FlagsOf(scope, side), is_bridge = FlagsOf(scope, bridge);
  NodeList named;
  for (const core::NodeId other : scope.active.others) named.push_back(core::Number(other));
  const Flags is_other = FlagsOf(scope, WithOwnClients(scope, named));
  core::List<Edge> edges;
  for (const std::uint32_t inside : side) {
    for (std::uint32_t outside = 0; outside < Concerned(scope); ++outside) {
      if (is_inside[outside] || is_bridge[outside] || !AreLinked(scope.physics.network, inside, outside)) continue;
      if (!named.empty() && !is_other[outside]) continue;
      if (direction != Side::kIn) edges.push_back({inside, outside});
      if (direction != Side::kOut) edges.push_back({outside, inside});
    }
  }
  return edges;
}

// For shapes in which every member is a victim: keeps only the edges to or from the nodes that `with` names.
core::List<Edge> OnlyWithOthers(const FaultScope& scope, core::List<Edge> edges) {
  const auto& others = scope.active.others;
  const auto named = [&](std::uint32_t node) {
    return std::find(others.begin(), others.end(), core::NodeId{node}) != others.end();
  };
  if (!others.empty()) std::erase_if(edges, [&](const Edge& edge) { return !named(edge.from) && !named(edge.to); });
  return edges;
}

core::List<Edge> CutSides(FaultScope& scope, PartitionShape shape, const Draws& draw) {
  const Division division = Divide(shape, MembersInOrder(scope), draw);
  // The first victim stays first, because a replay begins with it.
  NodeList named = shape == PartitionShape::kBridge ? division.bridge : division.side;
  const NodeList& rest = shape == PartitionShape::kBridge ? division.side : division.bridge;
  named.insert(named.end(), rest.begin(), rest.end());
  NameVictims(scope, named);
  return EdgesBetween(scope, division.side, division.bridge);
}

// out: each node reaches a majority, instead of receiving from one.
core::List<Edge> CutMajoritiesRing(FaultScope& scope, const Draws& draw) {
  NodeList ring = MembersInOrder(scope);
  ShuffleRest(ring, draw);
  NameVictims(scope, ring);
  core::List<Edge> edges = CutRing(ring);
  if (static_cast<Side>(scope.Word(kDirection)) != Side::kOut) return edges;
  for (Edge& edge : edges) std::swap(edge.from, edge.to);
  return edges;
}

// in: a spur receives only from the node that it is attached to; out: it reaches only that node.
core::List<Edge> CutSpursOff(FaultScope& scope, const Draws& draw) {
  NodeList nodes = MembersInOrder(scope);
  ShuffleRest(nodes, draw);
  NameVictims(scope, nodes);
  core::List<Edge> edges = CutSpurs(nodes);
  const auto direction = static_cast<Side>(scope.Word(kDirection));
  const auto place = [&](std::uint32_t node) { return std::find(nodes.begin(), nodes.end(), node); };
  std::erase_if(edges, [&](const Edge& edge) {
    const bool outward = place(edge.from) > place(edge.to);
    return direction == (outward ? Side::kIn : Side::kOut);
  });
  return edges;
}

// both: a link is cut in both directions or in none.
core::List<Edge> CutRandomEdges(FaultScope& scope, const Draws& draw) {
  const bool both = static_cast<Side>(scope.Word(kDirection)) == Side::kBoth;
  core::List<Edge> edges;
  for (std::uint32_t from = 0; from < Concerned(scope); ++from) {
    for (std::uint32_t to = 0; to < Concerned(scope); ++to) {
      const bool is_link = from != to && std::min(from, to) < scope.physics.members;
      if (is_link && (from < to || !both)) edges.push_back({from, to});
    }
  }
  NameVictims(scope, MembersInOrder(scope));
  core::List<Edge> cut = CutSome(edges, draw);
  if (!both) return cut;
  const std::size_t one_way = cut.size();
  for (std::size_t i = 0; i < one_way; ++i) cut.push_back({cut[i].to, cut[i].from});
  return cut;
}

core::List<Edge> ChooseEdges(FaultScope& scope) {
  const Draws draw = [&](std::uint64_t bound) { return scope.Draw(bound); };
  const auto shape = static_cast<PartitionShape>(scope.Word(kShape));
  switch (shape) {
    case PartitionShape::kVictims: {
      NodeList side;
      for (const core::NodeId victim : scope.victims()) side.push_back(core::Number(victim));
      return EdgesBetween(scope, side, {});
    }
    case PartitionShape::kMajoritiesRing:
      return OnlyWithOthers(scope, CutMajoritiesRing(scope, draw));
    case PartitionShape::kRandomEdges:
      return OnlyWithOthers(scope, CutRandomEdges(scope, draw));
    case PartitionShape::kSpurs:
      return OnlyWithOthers(scope, CutSpursOff(scope, draw));
    default:
      return CutSides(scope, shape, draw);
  }
}

void Begin(FaultScope& scope) {
  Network& network = scope.physics.network;
  const std::uint32_t kind = scope.active.kind;
  for (const Edge& edge : ChooseEdges(scope)) {
    network.Cut(edge.from, edge.to, kind);
    if (scope.Word(kInFlight) == kKill) network.KillInFlight(edge.from, edge.to, kind);
    if (scope.Word(kInFlight) == kHold) {
      network.HoldInFlight(edge.from, edge.to, core::TrueTime{scope.active.window.end}, kind);
    }
    scope.active.undo.push_back(std::uint64_t{edge.from} << 32 | edge.to);
  }
}

void End(FaultScope& scope) {
  for (const std::uint64_t edge : scope.active.undo) {
    scope.physics.network.Mend(static_cast<std::uint32_t>(edge >> 32), static_cast<std::uint32_t>(edge));
  }
}

}  // namespace

// random_edges is drawn five times as often as any other shape. It includes all the others, and leaves nodes with
// different partial knowledge of the history.
const std::string kDrawnShapes = std::string(kPartitionShapes) + "|random_edges|random_edges|random_edges|random_edges";
// Mostly in both directions: a node whose packets still arrive helps the others catch up, so less goes wrong.
constexpr std::string_view kDrawnDirections = "both|both|both|both|in|out";

using Form = FaultParameter::Form;
extern const FaultKind partition;
const FaultKind partition{
    "partition",
    "no packet passes between two sides, or between some pairs of nodes; effects: packets cut or held",
    "minority",
    {{"shape", Form::kWord, "victims",
      "which links are cut. Except in `victims`, the first victim is on the isolated side (bridge: it is the bridge; "
      "spurs: it is not a spur) and the rest is random",
      kPartitionShapes, kDrawnShapes},
     {"direction", Form::kWord, "both",
      "cut both directions, packets to the side (in) or packets from it (out). In the ring, each node receives from a "
      "majority; with out, it reaches one",
      "both|in|out", kDrawnDirections},
     {"outsiders", Form::kFlag, "false",
      "true: applications and clients are on the other side (random_edges: their links may be cut too)", "",
      "true|false"},
     {"in_flight", Form::kWord, "deliver",
      "packets in flight on a cut link arrive (deliver), are lost (kill) or wait until the window ends (hold)",
      "deliver|kill|hold", "deliver|kill|hold"},
     kWithParameter,
     {"own_clients", Form::kFlag, "false",
      "true: like outsiders, but if a whole region is cut off, its applications and clients are on its side and reach "
      "only its nodes"}},
    Begin,
    End,
    nullptr,
    "",
    {},
    true};

}  // namespace sim::faults::of_partition
