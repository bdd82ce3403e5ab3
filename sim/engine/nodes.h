// Nodes: the cluster that a world runs, as a type of node with its configuration.
#pragma once

#include <cstdint>
#include <functional>

#include "protocols/core/erased/describe_node.h"
#include "protocols/core/params.h"
#include "sim/engine/workload.h"

namespace sim {

class Machines;

// The shape of a cluster: nodes 0 to members-1 are the cluster, the others its applications.
struct Shape {
  std::uint32_t members = 0;
  std::uint32_t nodes = 0;
};

struct Nodes {
  const core::NodeType* type = nullptr;
  core::Any config;
  Shape shape;
  // Changes one parameter of a configuration, which the plan's validation has accepted. Unset: none ever changes.
  std::function<void(core::Any& config, const core::Parameter& parameter)> revise{};
  Machines* machines = nullptr;  // null: the nodes are no machines
};

// It is always emitted, so that tests can link a binding's copy (RUN_OF_PROGRAM). See core::DescribeNode for `Spans`.
template <core::Node N, class Spans = core::None>
[[gnu::used]] const core::NodeType& TypeOfNode() {
  static constexpr core::NodeType kTables = core::DescribeNode<N, Spans>();
  static constexpr core::ClientTypes kClients = core::DescribeClients<N, RequestDraw>();
  static const core::NodeType kType = core::WithClients(kTables, kClients, core::ProbesOf<N>());
  return kType;
}

}  // namespace sim
