// Known to break: a lease without a fence (Kleppmann, "How to do distributed locking"; Jepsen, "etcd 3.4.3", §3.2).
//
// It is fenced_lock.h with one difference: the resource is sent no token. Consensus does not help. A holder that pauses
// after it has checked its lease writes while the next holder is at work.
#pragma once

#include <string_view>

#include "protocols/coordination/fenced_lock.h"

namespace lease_lock::inline shipped {

inline constexpr std::string_view kSummary = "known to break: a lock service with leases, and no fencing token";

struct Config : fenced_lock::Config {
  static constexpr bool kKnownBad = true;
  Config() { fence = false; }
};

using Node = fenced_lock::Node;

}  // namespace lease_lock::inline shipped
