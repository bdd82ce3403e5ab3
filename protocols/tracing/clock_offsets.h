// Clock offsets of services, estimated from the calls between them.
//
// A call has the four timestamps of an NTP exchange: the caller's span encloses the callee's (RFC 5905, §8). The offset
// that centres the inner span is wrong by at most half the difference of their lengths, so the tightest calls count
// (§10). Services are linked along their best estimates. No clock is known to be right, so the median one counts as 0.
//
// Not promised: an offset that changes, or differs between the hosts of one service.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/core/types.h"
#include "protocols/tracing/span_ref.h"

namespace tracing {

struct ClockOffset {
  core::Duration ahead{};
  // If callers waited for their callees. None: only messages link the service, and `ahead` includes their delay.
  std::optional<core::Duration> uncertainty;
  std::uint64_t calls{};  // to and from other services
};

class ClockEstimator {
 public:
  // Services are numbered from 0.
  void AddCall(std::size_t caller, const SpanOutline& outer, std::size_t callee, const SpanOutline& inner);
  std::vector<ClockOffset> Estimate(std::size_t services) const;

  // How far the callee's clock is ahead of the caller's, by one call.
  struct Sample {
    std::int64_t at_most{};                // it started after its caller did
    std::optional<std::int64_t> at_least;  // it ended before its caller did; none: the caller did not wait
  };

 private:
  std::map<std::pair<std::size_t, std::size_t>, std::vector<Sample>> samples_;  // by caller and callee
};

}  // namespace tracing
