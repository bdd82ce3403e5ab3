// The policies of the tail sampling processor (opentelemetry-collector-contrib,
// tailsamplingprocessor/internal/sampling).
//
// A trace is kept if a policy matches and no `drop` policy does. `invert_match` merely negates, as it does in 0.156.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "protocols/collector/tiers/topology.h"
#include "protocols/core/pool.h"
#include "protocols/tracing/span_ref.h"

namespace collector::inline shipped::tiers {

struct PolicyList {
  // The spans or bytes that a policy has let through: a token bucket, or the count of the current second.
  struct Usage {
    std::uint64_t used{};
    core::LocalTime since{};
  };
  core::Map<std::uint32_t, Usage> buckets;  // by Policy::number
  core::Map<std::uint32_t, Usage> seconds;

  // Whether to keep the trace; empty if no policy matches. `spans` must be nonempty, and `count` is the number of the
  // trace's spans so far.
  std::optional<bool> Evaluate(std::span<const tracing::SpanRef> spans, std::uint64_t count,
                               const TailSamplingConfig& config, core::LocalTime now);
};

}  // namespace collector::inline shipped::tiers
