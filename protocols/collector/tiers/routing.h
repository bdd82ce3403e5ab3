// Rendezvous hashing: a trace goes to the member whose hash with the trace id is highest (Thaler & Ravishankar, "Using
// Name-Based Mappings to Increase Hit Rates", 1998).
//
// It assigns traces to the shards of a hand-over. Unlike on the balancer's hash ring, all members get equal shares.
#pragma once

#include <bit>
#include <cstdint>
#include <utility>

#include "protocols/collector/tiers/context.h"

namespace collector::inline shipped::tiers {

// `members` must be nonempty.
inline std::uint32_t RouteTrace(TraceId trace, Members members) {
  std::pair<std::uint64_t, std::uint32_t> best;
  for (; members != 0; members &= members - 1) {
    const auto member = static_cast<std::uint32_t>(std::countr_zero(members));
    best = std::max(best, {core::FingerprintOf(std::pair(trace, member)).low, member});
  }
  return best.second;
}

// Groups the spans by member. The result has an entry for every member up to the highest in `members`.
inline core::List<Spans> RouteSpans(const Spans& spans, Members members) {
  core::List<Spans> shares(static_cast<std::size_t>(std::bit_width(members)));
  for (const tracing::SpanRef& span : spans) shares[RouteTrace(span.summary().trace, members)].emplace_back(span);
  return shares;
}

}  // namespace collector::inline shipped::tiers
