// Witness: the base class of observers that watch a world step by step in tests.
//
// A protocol's world takes ten seconds to compile for each observer type, so all test observers share this type. A file
// that declares `extern template struct harness::Stage<raft::Node>;` reuses another file's instantiation.
#pragma once

#include <cstdint>
#include <type_traits>

#include "protocols/core/facts.h"
#include "protocols/core/types.h"
#include "sim/engine/world.h"

namespace harness {

template <class N>
struct Witness {
  static constexpr bool kWantsManifests = true;

  virtual ~Witness() = default;
  virtual void OnTime(core::TrueTime) {}
  virtual void OnFact(core::NodeId, const typename N::Fact&) {}
  virtual void OnEngineFact(core::NodeId, const facts::Engine&) {}
  virtual void OnMessage(core::NodeId, core::NodeId, const typename N::Message&) {}
  template <class MakeText>
  void Note(std::uint64_t, core::Duration, MakeText&&) {}
};

template <class N>
struct Stage {
  static void Start(sim::World<N>& world, Witness<N>& witness);
  static bool Step(sim::World<N>& world, Witness<N>& witness);
};
template <class N>
void Stage<N>::Start(sim::World<N>& world, Witness<N>& witness) {
  world.Start(witness);
}
template <class N>
bool Stage<N>::Step(sim::World<N>& world, Witness<N>& witness) {
  return world.Step(witness);
}

template <class N>
void Start(sim::World<N>& world, std::type_identity_t<Witness<N>>& witness) {
  Stage<N>::Start(world, witness);
}
// Whether there was another event.
template <class N>
bool Step(sim::World<N>& world, std::type_identity_t<Witness<N>>& witness) {
  return Stage<N>::Step(world, witness);
}
// Without an observer.
template <class N>
void Start(sim::World<N>& world) {
  Witness<N> nobody;
  Start(world, nobody);
}
template <class N>
bool Step(sim::World<N>& world) {
  Witness<N> nobody;
  return Step(world, nobody);
}

}  // namespace harness
