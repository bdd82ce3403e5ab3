// Pipeline recorder: fills a pipeline picture from the facts of one run. It gives each span the fate that the report
// gives it (invariants/span_ledger.h), and adds the time.
//
// Memory follows the spans in flight. A span without copies is counted and forgotten after a generation of newer spans.
// A copy that arrives even later is missed, and so is a second decision after a generation of newer traces.
#pragma once

#include <cstddef>
#include <functional>

#include "absl/status/statusor.h"
#include "tools/reports/pictures/pipeline.h"

namespace tools {

struct PipelineRecorderOptions {
  std::size_t generation = 200'000;               // spans
  std::function<void(core::Duration)> reached{};  // told the simulated time, at most once for each of its seconds
};

// If `layout` has traces, only their spans are recorded, with every hop.
absl::StatusOr<PipelinePicture> RecordPipeline(const Experiment& experiment, sim::RunOptions request,
                                               PipelinePicture layout, const PipelineRecorderOptions& options = {});

}  // namespace tools
