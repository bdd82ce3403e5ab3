// The sampling policies `latency`, `status_code` and `probabilistic` (opentelemetry-collector-contrib,
// processor/tailsamplingprocessor). The first two depend on which spans are present, so two parts of one trace can get
// different decisions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>

#include "protocols/collector/tiers/context.h"

namespace collector::inline shipped::tiers {

inline core::List<tracing::SpanOutline> OutlinesOf(const Spans& spans) {
  core::List<tracing::SpanOutline> outlines;
  outlines.reserve(spans.size());
  for (const tracing::SpanRef& span : spans) outlines.emplace_back(span.outline());
  return outlines;
}

// `spans` must be nonempty and belong to one trace.
inline bool Keeps(const Policies& policies, std::span<const tracing::SpanOutline> spans) {
  if (core::FingerprintOf(spans.front().summary.trace).high % 1'000'000'000 < policies.probability) return true;
  std::uint64_t start = UINT64_MAX, end = 0;
  for (const tracing::SpanOutline& span : spans) {
    if (policies.errors && span.failed) return true;
    if (span.summary.start_nanos != 0) start = std::min(start, span.summary.start_nanos);
    end = std::max(end, span.summary.end_nanos);
  }
  return policies.latency && end >= start && end - start >= static_cast<std::uint64_t>(policies.latency->count());
}

}  // namespace collector::inline shipped::tiers
