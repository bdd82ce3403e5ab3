// Run: runs a protocol in a test exactly as the program does, checked by all monitors.
//
// A test links the program, which has already compiled each node that has a binding. Write RUN_OF_PROGRAM(raft::Node)
// outside all namespaces to reuse that.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "invariants/invariant.h"
#include "sim/engine/nodes.h"
#include "sim/run.h"
#include "tools/binding/checker.h"

namespace harness {

template <class N>
sim::Nodes NodesOf(const typename N::Config& config, sim::Shape shape) {
  return {&sim::TypeOfNode<N>(), core::Any::Of(config), shape};
}

// `silent`: facts that these nodes cannot announce as they are configured.
inline sim::Report Run(const sim::Plan& plan, sim::Nodes nodes, const sim::RunOptions& options,
                       const std::vector<invariants::FactTag>& silent = {}) {
  tools::PanelChecker checker(tools::AnnouncerOf(*nodes.type), silent);
  return sim::Run(std::make_shared<sim::Plan>(plan), std::move(nodes), checker, options);
}
template <class N>
sim::Report Run(const sim::Plan& plan, const typename N::Config& config, sim::Shape shape,
                const sim::RunOptions& options, const std::vector<invariants::FactTag>& silent = {}) {
  return Run(plan, NodesOf<N>(config, shape), options, silent);
}

}  // namespace harness

#define RUN_OF_PROGRAM(...) extern template const core::NodeType& sim::TypeOfNode<__VA_ARGS__>()
