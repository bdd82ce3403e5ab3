// Run: runs a protocol in a test exactly as the program does, checked by all monitors.
//
// A protocol's world takes ten seconds to compile for each observer type. Every test links the program, which already
// has this instantiation. Write RUN_OF_PROGRAM(raft::Node) outside all namespaces to reuse it. This works for every
// node type that has a binding.
#pragma once

#include <memory>
#include <vector>

#include "invariants/invariant.h"
#include "protocols/collector/collector.h"
#include "sim/run.h"
#include "tools/binding/tallies/span_tally.h"
#include "tools/binding/witness/witness.h"
#include "tools/inputs/histories/history_recorder.h"

namespace harness {

// The observer type that the program uses.
template <class N>
struct PanelOf {
  using Type = tools::Recording<invariants::Panel<N>>;
  static Type Make(const std::vector<invariants::FactTag>& silent) { return Type(nullptr, silent); }
};
template <class Substrate>
struct PanelOf<collector::NodeOf<Substrate>> {
  using Type = tools::witness::Witnessed<tools::Tally<invariants::Panel<collector::NodeOf<Substrate>>>>;
  static Type Make(const std::vector<invariants::FactTag>& silent) { return Type(silent); }
};

// `silent`: facts that these nodes cannot announce as they are configured.
template <class N>
sim::Report Run(const sim::Plan& plan, const typename N::Config& config, sim::Shape shape,
                const sim::RunOptions& options, const std::vector<invariants::FactTag>& silent = {}) {
  auto panel = PanelOf<N>::Make(silent);
  return sim::Run<N>(std::make_shared<sim::Plan>(plan), config, shape, panel, options);
}

}  // namespace harness

#define RUN_OF_PROGRAM(...)                                                               \
  extern template sim::Report sim::Run<__VA_ARGS__, harness::PanelOf<__VA_ARGS__>::Type>( \
      const std::shared_ptr<const sim::Plan>&, const __VA_ARGS__::Config&, sim::Shape,    \
      harness::PanelOf<__VA_ARGS__>::Type&, const sim::RunOptions&, sim::ReviseConfig<__VA_ARGS__::Config>)
