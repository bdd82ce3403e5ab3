// Settled history: tells replicas that have diverged from replicas that are only behind when the run ends.
//
// The invariants exempt the last commits of a run, but a history's audits show every difference. So a run whose
// replicas differ is repeated with more time to settle, until they agree or nothing changes any more.
#pragma once

#include <atomic>

#include "absl/status/statusor.h"
#include "sim/report.h"
#include "tools/inputs/histories/history_recorder.h"
#include "tools/running/experiment.h"

namespace tools {

// `recorded` is the history of registers from the run of `report`. If the replicas never come to rest, the result has
// no audits, which leaves convergence undecided.
absl::StatusOr<RecordedHistory> SettledHistory(const Experiment& experiment, const sim::Report& report,
                                               RecordedHistory recorded, std::atomic<bool>* stop);

}  // namespace tools
