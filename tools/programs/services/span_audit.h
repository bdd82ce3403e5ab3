// The audit of a wire log: which spans are missing, which calls were judged, and why that may not be enough.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/results/counts.h"
#include "tools/programs/services/missing_spans.h"

namespace tools::programs::services {

struct Audit {
  std::vector<MissingSpan> missing;  // the earliest first
  std::vector<sim::programs::CallCounts> calls;
  std::uint64_t judged_calls = 0;
  // Calls whose receiver began a new trace, each with the root span of that trace.
  std::vector<std::pair<std::uint32_t, std::uint32_t>> restarts;
  std::string doubt;  // why the run cannot hold; empty: it can
};

Audit AuditSpans(const TraceIndex& index, const Circumstances& circumstances);

// Whether more time could change the result.
bool IsPending(const Audit& audit, const TraceIndex& index);

sim::SpanCounts CountSpans(const std::vector<MissingSpan>& missing, const TraceIndex& index,
                           const Circumstances& circumstances);

}  // namespace tools::programs::services
