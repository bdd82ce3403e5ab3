// The memory limiter (opentelemetry-collector, processor/memorylimiterprocessor).
//
// Above its soft limit, a collector refuses exports. It checks only once per `check_interval`, so a burst can
// overshoot.
#pragma once

#include <cstdint>

#include "protocols/collector/tiers/topology.h"

namespace collector::inline shipped::tiers {

struct MemoryLimiter {
  core::LocalTime next_check{};
  bool refusing{};

  bool Refuses(std::uint64_t spans_in_memory, core::LocalTime now, const MemoryLimiterConfig& config) {
    if (now < next_check) return refusing;
    next_check = now + config.check_interval;
    refusing = spans_in_memory >= config.soft_limit;
    return refusing;
  }
};

}  // namespace collector::inline shipped::tiers
