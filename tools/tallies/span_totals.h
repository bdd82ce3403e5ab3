// Span totals: the lost spans and early timestamps of one run or of many.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/core/types.h"
#include "sim/counts.h"

namespace tools {

struct SpanTotals {
  std::uint64_t runs = 0;  // with traces
  std::uint64_t runs_with_loss = 0;
  std::uint64_t spans = 0, lost = 0;  // distinct spans
  std::uint64_t traces = 0, incomplete_traces = 0;
  std::uint64_t children = 0, early_children = 0;
  core::Duration most_early{};

  static SpanTotals Of(const sim::SpanCounts& run) {
    return {1,
            run.lost > 0 ? 1U : 0U,
            run.emitted - run.duplicates,
            run.lost,
            run.traces,
            run.incomplete_traces,
            run.children,
            run.early_children,
            run.most_early};
  }

  void Add(const SpanTotals& other) {
    runs += other.runs;
    runs_with_loss += other.runs_with_loss;
    spans += other.spans;
    lost += other.lost;
    traces += other.traces;
    incomplete_traces += other.incomplete_traces;
    children += other.children;
    early_children += other.early_children;
    most_early = std::max(most_early, other.most_early);
  }
};

}  // namespace tools
