// TraceBuffer: holds spans by trace. A trace is due a fixed time after its first span.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>

#include "protocols/collector/tiers/context.h"
#include "protocols/collector/tiers/trace_map.h"
#include "protocols/core/pool.h"
#include "protocols/core/prefetch.h"

namespace collector::inline shipped::tiers {

struct TraceBuffer {
  struct Trace {
    std::uint64_t arrival{};
    core::LocalTime due{};
    Spans spans;
    std::uint64_t bytes{};
  };
  TraceMap<Trace> traces;
  core::Map<std::uint64_t, TraceId> by_arrival;
  std::uint64_t arrivals{};
  std::uint64_t spans{};
  std::uint64_t bytes{};

  // Returns whether the span is the first of its trace. If so, the trace is due at `if_first`.
  bool Add(tracing::SpanRef span, core::LocalTime if_first) {
    const auto [at, first] = traces.try_emplace(span.summary().trace, Trace{arrivals, if_first, {}});
    if (first) by_arrival.emplace_hint(by_arrival.end(), arrivals++, at->first);
    const std::size_t size = span.encoded_size();
    at->second.bytes += size;
    bytes += size;
    at->second.spans.emplace_back(std::move(span));
    ++spans;
    return first;
  }

  bool empty() const { return traces.empty(); }
  TraceId oldest() const { return by_arrival.begin()->second; }
  core::LocalTime due() const { return empty() ? kNever : traces.find(oldest())->second.due; }

  // Traces that have waited for seconds are out of the cache. Fetching several together lets the misses overlap.
  static constexpr std::size_t kPrefetched = 32;
  void PrefetchOldest() const {
    const auto end =
        std::next(by_arrival.begin(), static_cast<std::ptrdiff_t>(std::min(kPrefetched, by_arrival.size())));
    for (auto at = by_arrival.begin(); at != end; ++at) traces.Prefetch(at->second);
    for (auto at = by_arrival.begin(); at != end; ++at)
      core::PrefetchLine(traces.find(at->second)->second.spans.data());
    for (auto at = by_arrival.begin(); at != end; ++at) {
      for (const tracing::SpanRef& span : traces.find(at->second)->second.spans) span.Prefetch();
    }
  }

  // Removes a trace and returns its spans, if any.
  Spans Take(TraceId id) {
    const auto at = traces.find(id);
    if (at == traces.end()) return {};
    Spans taken = std::move(at->second.spans);
    spans -= taken.size();
    bytes -= at->second.bytes;
    by_arrival.erase(id == oldest() ? by_arrival.begin() : by_arrival.find(at->second.arrival));
    traces.erase(at);
    return taken;
  }

  void DiscardAll(DiscardReason reason, const Context& context) {
    while (!empty()) context.Discard(Take(oldest()), reason);
  }
};

}  // namespace collector::inline shipped::tiers
