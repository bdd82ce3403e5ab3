// Stability: finds the kept updates that all nodes have executed (Birman, Schiper & Stephenson, "Lightweight causal and
// atomic group multicast", 1991, §5).
//
// A node asks at every timer, and in a large cluster the answer rarely changes: the peer with the oldest report still
// lacks every kept update. Asking that peer first saves a search of all peers for each update.
#pragma once

#include <algorithm>

#include "protocols/clocks/vector_clock.h"
#include "protocols/convergence/causal_delivery.h"
#include "protocols/convergence/node_map.h"
#include "protocols/core/types.h"

namespace convergence::inline shipped {

// Both fields only save work, so a crash may lose them.
struct Stability {
  using Reports = NodeMap<VectorClock>;

  VectorClock everywhere;  // executed by all nodes, and no longer kept
  core::NodeId laggard{};  // the peer that last lacked a kept update

  // Joins a peer's report with its earlier ones.
  void Note(core::NodeId from, const VectorClock& delivered, Reports& reached) const {
    // Every peer has reported `everywhere`. In an idle cluster, this saves reading reports that have left the cache.
    if (!everywhere.empty() && everywhere.Covers(delivered)) return;
    VectorClock& known = reached[from];
    if (delivered.Covers(known)) {
      known = delivered;  // cheaper than a join, which only an overtaken report needs
    } else {
      known.Join(delivered);
    }
  }

  // Whether a kept update has become stable. If so, the caller must drop the updates in `everywhere`. Every peer
  // must have reported.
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
