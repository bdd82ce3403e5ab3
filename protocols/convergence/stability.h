// Stability: finds the kept updates that all nodes have executed (Birman, Schiper & Stephenson, "Lightweight causal and
// atomic group multicast", 1991, §5).
//
// A node asks at every timer, and in a large cluster the answer rarely changes: the peer with the oldest report still
// lacks every kept update. Asking that peer first saves a search of all peers for each update.
#pragma once

#include <algorithm>

#include "protocols/clocks/vector_clock.h"
#include "protocols/convergence/causal_delivery.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"

namespace convergence::inline shipped {

// Both fields only save work, so a crash may lose them.
struct Stability {
  using Reports = core::Map<core::NodeId, VectorClock>;

  VectorClock everywhere;  // executed by all nodes, and no longer kept
  core::NodeId laggard{};  // the peer that last lacked a kept update

  // Whether a kept update has become stable. If so, the caller must drop the updates in `everywhere`.
  template <class Kept>
  bool Advance(const Kept& kept, const VectorClock& progress, const Reports& reached) {
    auto behind = reached.find(laggard);
    if (behind != reached.end() && everywhere.Covers(behind->second)) return false;
    for (const auto& item : kept) {
      const auto lacks = [&item](const auto& peer) { return !IsIn(item.first, peer.second); };
      if (behind != reached.end() && lacks(*behind)) continue;
      behind = std::find_if(reached.begin(), reached.end(), lacks);
      if (behind == reached.end()) {
        everywhere = ReachedByAll(progress, reached);
        return true;
      }
      laggard = behind->first;
    }
    return false;
  }
};

}  // namespace convergence::inline shipped
