// For invariants that judge the fault phase: since when have faults spared these nodes?
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "protocols/core/facts.h"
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

// The same, and since when the link between them has lost no packet.
inline core::TrueTime LosslessSince(const facts::Health& health, core::NodeId a, core::NodeId b) {
  return std::max(LinkedSince(health, a, b), health.lost_at(a, b) + core::Duration{1});
}

// Since when no fault has begun, acted or ended, and no link has lost a packet.
inline core::TrueTime QuietSince(const facts::Health& health) {
  return std::max(health.since, health.lost_at(facts::kNobody, facts::kNobody));
}

// A bound that allows for the transfer of all spans so far.
inline core::Duration WithSpans(core::Duration bound, core::Duration per_span, const facts::Health& health) {
  constexpr core::Duration kBeyondAnyRun = std::chrono::hours(24 * 365);
  const __int128 more = __int128{per_span.count()} * health.spans;
  return bound + core::Duration{static_cast<std::int64_t>(std::min<__int128>(more, kBeyondAnyRun.count()))};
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
