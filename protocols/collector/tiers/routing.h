// Which member of a tier gets a trace: the one whose hash with the trace id is highest (Thaler & Ravishankar, "Using
// Name-Based Mappings to Increase Hit Rates", 1998).
//
// As on the hash ring of the loadbalancing exporter, a member that leaves or joins moves its own traces and no others.
// Unlike there, all members get equal shares.
#pragma once

#include <bit>
#include <cstdint>
#include <utility>

#include "protocols/collector/tiers/context.h"

namespace collector::tiers {

// Of at least one member.
inline std::uint32_t RouteTrace(TraceId trace, Members members) {
  std::pair<std::uint64_t, std::uint32_t> best;
  for (; members != 0; members &= members - 1) {
    const auto member = static_cast<std::uint32_t>(std::countr_zero(members));
    best = std::max(best, {core::FingerprintOf(std::pair(trace, member)).low, member});
  }
  return best.second;
}

// The spans of each member, up to the last of `members`.
inline core::List<Spans> RouteSpans(const Spans& spans, Members members) {
  core::List<Spans> shares(static_cast<std::size_t>(std::bit_width(members)));
  for (const tracing::SpanRef& span : spans) shares[RouteTrace(span.summary().trace, members)].Append(span);
  return shares;
}

}  // namespace collector::tiers
