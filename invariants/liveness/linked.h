// For invariants that judge the fault phase: since when have faults spared these nodes?
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "protocols/core/facts/health_facts.h"
#include "protocols/core/types.h"

namespace invariants {

inline constexpr core::TrueTime kNever = core::TrueTime::max();

// Since when both nodes have been undisturbed, and linked in both directions. kNever: they are not now.
inline core::TrueTime LinkedSince(const facts::Health& health, core::NodeId a, core::NodeId b) {
  if (a == b) return health.undisturbed_since(a);
  if (health.is_cut(a, b) || health.is_cut(b, a)) return kNever;
  return std::max(
      {health.undisturbed_since(a), health.undisturbed_since(b), health.link_since(a, b), health.link_since(b, a)});
}

// For messages.
inline core::Duration InMilliseconds(core::Duration time) {
  return std::chrono::floor<std::chrono::milliseconds>(time);
}

// For examples: these members have never had a fault.
inline facts::Health AllHealthy(std::uint32_t members) {
  facts::Health health;
  health.members = members;
  health.is_calm = true;
  for (std::uint32_t node = 0; node < members; ++node) health.healthy.push_back(core::NodeId{node});
  health.undisturbed = [all = health.healthy] { return all; };
  return health;
}

}  // namespace invariants
