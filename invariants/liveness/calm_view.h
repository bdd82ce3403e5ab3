// CalmView: whether the storm is calm, and all nodes follow one leader. The invariants of sustained harm check only
// such times, so a split vote or a removed server that keeps campaigning is never held against a protocol.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "invariants/invariant.h"
#include "invariants/node_set.h"

namespace invariants {

struct CalmView {
  std::optional<facts::Calm> calm;
  core::Epoch epoch;  // the highest that any node has entered
  NodeSet followers;  // of that epoch's leader, including itself
  std::uint32_t following{};

  void Enter(core::Epoch entered) {
    if (entered > epoch) *this = {calm, entered, {}};
  }
  void Follow(core::NodeId node, core::Epoch followed) {
    Enter(followed);
    if (followed == epoch && followers.Insert(node)) ++following;
  }
  [[nodiscard]] bool IsSteady(core::TrueTime now) const {
    return calm && now >= calm->from && following == calm->nodes;
  }
};

// For examples: two nodes whose recovery timeout is a second.
inline constexpr facts::Calm kCalmPair{{}, std::chrono::seconds(1), 2, true};
inline void ElectInPair(Story& story, std::uint64_t epoch) {
  story(0, facts::EpochEntered{{epoch}});
  for (const std::uint32_t node : {0, 1}) story(node, facts::LeaderFollowed{{epoch}, core::NodeId{0}});
}

}  // namespace invariants
