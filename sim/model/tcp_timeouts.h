// When Linux sends a lost TCP segment again (RFC 6298; the limits are from tcp(7)).
#pragma once

#include <algorithm>
#include <chrono>

#include "protocols/core/types.h"

namespace sim::tcp {

inline constexpr core::Duration kLeastTimeout = std::chrono::milliseconds(200);  // TCP_RTO_MIN
inline constexpr core::Duration kMostTimeout = std::chrono::seconds(120);        // TCP_RTO_MAX
inline constexpr int kDataRetries = 15;                                          // tcp_retries2

// RFC 6298, §5.5.
constexpr core::Duration BackedOff(core::Duration timeout, int times) {
  for (; times > 0 && timeout < kMostTimeout; --times) timeout *= 2;
  return std::min(timeout, kMostTimeout);
}

}  // namespace sim::tcp
