// A world and its observer with the types of one node, for tests that watch a run step by step.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "sim/engine/world.h"
#include "tools/conformance/run.h"

namespace harness {

template <class N>
class World : public sim::World {
 public:
  struct Host {
    const N& node;
    const core::Queue<core::Any>& journal;
  };

  World(std::shared_ptr<const sim::Plan> plan, const typename N::Config& config, sim::Shape shape, std::uint64_t seed,
        core::Mutation mutation = {})
      : sim::World(std::move(plan), NodesOf<N>(config, shape), seed, mutation) {}

  [[nodiscard]] std::vector<Host> hosts() const {
    std::vector<Host> typed;
    for (const core::Host& host : sim::World::hosts()) typed.push_back({core::NodeAs<N>(*host.node), host.journal});
    return typed;
  }
};

template <class N>
struct Witness : sim::Observer {
  Witness() { watches_steps = true; }

  virtual void OnFact(core::NodeId, const typename N::Fact&) {}
  virtual void OnMessage(core::NodeId /*from*/, core::NodeId /*to*/, const typename N::Message&) {}

  void OnFact(core::NodeId node, const core::Any& fact) final { OnFact(node, core::VariantOf<typename N::Fact>(fact)); }
  void OnStep(const sim::ObservedStep& step) final {
    if (step.cause.kind == sim::StepCause::Kind::kMessage)
      OnMessage(step.cause.from, step.context.self, core::VariantOf<typename N::Message>(*step.cause.value));
  }
};

// Without an observer.
inline void Start(sim::World& world) {
  sim::Observer nobody;
  world.Start(nobody);
}
inline bool Step(sim::World& world) {
  sim::Observer nobody;
  return world.Step(nobody);
}

}  // namespace harness
