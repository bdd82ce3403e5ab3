// The balancer's hash ring (opentelemetry-collector-contrib, loadbalancingexporter/consistent_hashing.go).
//
// An endpoint has only 100 points on the ring, so shares are uneven: the busiest of 8 usually gets 1.14 times the mean.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/core/pool.h"
#include "protocols/tracing/span.h"

namespace collector::inline shipped::tiers {

struct HashRing {
  struct Point {
    std::uint32_t position{};
    std::uint32_t member{};
  };
  core::List<Point> points;  // by position

  // `members` maps each endpoint's name to its number. It must be nonempty.
  static HashRing Of(const core::Map<std::string, std::uint32_t>& members);

  std::uint32_t MemberOfTrace(tracing::TraceId trace) const;
  std::uint32_t MemberOfService(std::string_view name) const;
};

}  // namespace collector::inline shipped::tiers
