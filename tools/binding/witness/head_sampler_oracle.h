// A second evaluation of a tier's probabilistic samplers (opentelemetry-collector-contrib,
// probabilisticsamplerprocessor/sampler_mode.go).
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/collector/tiers/topology.h"

namespace tools::witness {

inline bool PassesHeadSamplers(const facts::TraceId& trace, const collector::tiers::Tier& tier) {
  return std::ranges::all_of(tier.head_samplers, [&](const collector::tiers::HeadSamplerConfig& sampler) {
    constexpr std::uint32_t kOffsetBasis = 2166136261, kPrime = 16777619;
    constexpr std::uint64_t kBuckets = 16384, kBillion = 1'000'000'000;
    std::uint32_t hash = kOffsetBasis;
    for (int byte = 0; byte < 4; ++byte) hash = (hash ^ (sampler.hash_seed >> byte * 8 & 0xFF)) * kPrime;
    for (int byte = 15; byte >= 0; --byte)
      hash = (hash ^ static_cast<std::uint8_t>((byte >= 8 ? trace.high : trace.low) >> byte % 8 * 8)) * kPrime;
    return (hash % kBuckets + 1) * kBillion <= sampler.share * kBuckets;
  });
}

}  // namespace tools::witness
