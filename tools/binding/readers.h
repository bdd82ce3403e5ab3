// Readers: prepares them for a run, and counts their answers afterwards.
#pragma once

#include <cstdint>
#include <memory>

#include "invariants/answer_view.h"
#include "protocols/collector/reading.h"
#include "protocols/collector/traffic.h"
#include "sim/plan.h"
#include "sim/results/service_levels.h"
#include "tools/binding/audit.h"

namespace tools {

// Gives readers to a backend that needs them, and fills in its promise where the scenario states none. The run then
// lasts beyond the horizon. `plan.needs` must be set.
void CompleteReaders(sim::Plan& plan);
// A run that settles until it is done begins with the time that its audit needs. `plan.settle_needed` must be set.
void MakeTimeForAudit(sim::Plan& plan);

// Null: the plan has no readers.
std::shared_ptr<collector::Reading> ReadingOf(const sim::Plan& plan, const collector::Traffic& traffic,
                                              const collector::Assignment& assignment);
// Also gives it to `reading`. Null: the run has no audit.
std::unique_ptr<TraceAudit> AuditOf(const sim::Plan& plan, std::uint64_t seed, collector::Reading* reading);

// `now` is the end of the run.
sim::QueryCounts QueryCountsOf(const invariants::AnswerView& answers, const invariants::SpanIndex& index,
                               core::TrueTime now);

}  // namespace tools
