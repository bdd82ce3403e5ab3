// Readers: prepares them for a run, and counts their answers afterwards.
#pragma once

#include <memory>

#include "invariants/answer_view.h"
#include "protocols/collector/reading.h"
#include "protocols/collector/traffic.h"
#include "sim/plan.h"
#include "sim/service_levels.h"

namespace tools {

// Gives readers to a backend that needs them, and fills in its promise where the scenario states none. The run then
// lasts beyond the horizon. `plan.needs` must be set.
void CompleteReaders(sim::Plan& plan);

// Null: the plan has no readers.
std::shared_ptr<collector::Reading> ReadingOf(const sim::Plan& plan, const collector::Traffic& traffic,
                                              const collector::Assignment& assignment);

// `now` is the end of the run.
sim::QueryCounts QueryCountsOf(const invariants::AnswerView& answers, const invariants::SpanIndex& index,
                               core::TrueTime now);

}  // namespace tools
