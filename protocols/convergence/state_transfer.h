// State transfer: a member that has returned with an empty disk fetches the whole store of a peer (as a new node does
// in DeCandia et al., "Dynamo", 2007, §4.9).
//
// The usual repairs cannot serve it. Its old disk had confirmed updates and tombstones, so the peers have dropped them.
// Only such a member asks, and the store arrives in one message.
//
// The position of a message type is part of every digest. So a transfer has no types of its own: it uses the messages
// of an ordinary exchange, and marks their clock with an entry that belongs to no node.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/clocks/vector_clock.h"
#include "protocols/core/check.h"
#include "protocols/core/types.h"

namespace convergence::inline shipped {

inline constexpr core::NodeId kTransferMark{~std::uint32_t{}};  // sorts last

inline bool IsMarked(const clocks::VectorClock& clock) {
  return !clock.empty() && clock.counts.back().process == kTransferMark;
}
inline clocks::VectorClock Marked(clocks::VectorClock clock = {}) {
  clock.Raise(kTransferMark, 1);
  return clock;
}
inline clocks::VectorClock Unmarked(clocks::VectorClock clock) {
  CHECK(IsMarked(clock));
  clock.counts.pop_back();
  return clock;
}

// Spaces the requests, since a store may take many periods of the node's timer on a slow link. Without an answer, the
// node asks in periods 0, 2, 6, 14, 30, 46, 62 and so on.
struct TransferBackoff {
  static constexpr std::uint32_t kFirstWait = 2;  // periods
  static constexpr std::uint32_t kLongestWait = 16;

  std::uint32_t wait = kFirstWait;  // after the next request
  std::uint32_t left{};             // until the next request

  bool MayAsk() {
    if (left > 0) return false;
    left = wait;
    wait = std::min(2 * wait, kLongestWait);
    return true;
  }
  void OnTimer() { left -= left > 0 ? 1 : 0; }
  void Answered() { wait = kFirstWait; }
};

}  // namespace convergence::inline shipped
