// Resends: keeps copies of a large message from filling a slow link.
//
// A heartbeat reply without progress suggests that a message was lost. But if the message takes longer than a
// heartbeat, each copy delays more heartbeats, whose replies cause more copies. The evidence for a loss is a reply to a
// heartbeat that was sent after the message, as in TCP's RACK (RFC 8985). Resending without evidence is quicker on a
// fast link, so a fixed amount of it is allowed.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/core/types.h"

namespace replication::inline shipped {

// A sender's state for one receiver. An item is a log entry or a piece of a snapshot.
struct Resends {
  static constexpr std::uint64_t kMostEarly = 256;
  static constexpr std::uint64_t kLeastCost = 12;  // many small copies fill a link too

  core::LocalTime sent{};  // when the last large message or copy left
  std::uint64_t early{};   // the items that were resent without evidence

  // Whether to resend now. `confirmed` is the send time of a heartbeat that the receiver has answered.
  bool Admit(std::uint64_t items, core::LocalTime confirmed, core::LocalTime now) {
    if (confirmed <= sent) {
      const std::uint64_t cost = std::max(items, kLeastCost);
      if (early + cost > kMostEarly) return false;
      early += cost;
    }
    sent = now;
    return true;
  }
};

}  // namespace replication::inline shipped
