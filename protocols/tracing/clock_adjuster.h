// Clock adjuster: moves the spans of one trace so that no child starts before its parent.
//
// Each span moves forward by the minimum necessary, like a receive event in Lamport's rule IR2' ("Time, Clocks, and the
// Ordering of Events", 1978). Its end moves with its start (Jaeger #8167). Unlike Jaeger, this never centres a span in
// its parent, because a child may outlive the parent. So a clock that is ahead of its caller's is not corrected.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "protocols/tracing/span_graph.h"

namespace tracing::inline shipped {

// The result is in the order of SpanGraph::spans. A time of 0 means absent and stays 0. A cycle is cut at one link.
inline core::List<SpanOutline> AdjustClocks(const SpanGraph& graph) {
  core::List<SpanOutline> spans(graph.spans().begin(), graph.spans().end());
  const auto parent_of = [&](std::size_t child) {  // the child itself if it has no parent
    const auto parents = graph.WithId(spans[child].summary.parent);
    return parents.empty() ? child : static_cast<std::size_t>(parents.data() - graph.spans().data());
  };
  core::List<std::uint8_t> reached(spans.size());
  core::List<std::size_t> path;
  for (std::size_t first = 0; first < spans.size(); ++first) {
    for (std::size_t at = first; std::exchange(reached[at], 1) == 0; at = parent_of(at)) path.push_back(at);
    for (; !path.empty(); path.pop_back()) {
      SpanSummary& span = spans[path.back()].summary;
      const std::uint64_t earliest = spans[parent_of(path.back())].summary.start_nanos;
      if (span.start_nanos == 0 || span.start_nanos >= earliest) continue;
      if (span.end_nanos != 0) span.end_nanos += earliest - span.start_nanos;
      span.start_nanos = earliest;
    }
  }
  return spans;
}

}  // namespace tracing::inline shipped
