// Clock offsets of services, estimated from the calls between them.
//
// A call has the four timestamps of an NTP exchange: the caller's span encloses the callee's (RFC 5905, §8). The offset
// that centres the inner span is wrong by at most half the difference of their durations, so the tightest calls are
// used (§10). Offsets are summed along the least uncertain paths between services. No clock is known to be right, so
// the median clock is defined as offset 0.
//
// The same method applies to the hosts of services. Not modelled: an offset that changes over time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/core/types.h"
#include "protocols/tracing/span_ref.h"

namespace tracing::inline shipped {

struct ClockOffset {
  core::Duration ahead{};
  // Set if callers waited for their callees. Otherwise only one-way messages link the service, and `ahead` includes
  // their delay.
  std::optional<core::Duration> uncertainty;
  std::uint64_t calls{};  // to and from other services
};

class ClockEstimator {
 public:
  // Services are numbered from 0.
  void AddCall(std::size_t caller, const SpanOutline& outer, std::size_t callee, const SpanOutline& inner);
  std::vector<ClockOffset> Estimate(std::size_t services) const;

  // One call's bounds on how far the callee's clock is ahead of the caller's.
  struct Sample {
    std::int64_t at_most{};                // because the callee started after the caller
    std::optional<std::int64_t> at_least;  // because it ended before the caller; unset if the caller did not wait
  };

 private:
  std::map<std::pair<std::size_t, std::size_t>, std::vector<Sample>> samples_;  // by caller and callee
};

}  // namespace tracing::inline shipped
