// The faults in the story of one wait (sim/results/waits.h).
#pragma once

#include <vector>

#include "sim/plan.h"
#include "sim/report.h"
#include "sim/results/waits.h"
#include "tools/reports/explaining/story.h"

namespace tools::story {

// The windows that are the culprits of its steps, in the order of those steps.
std::vector<const sim::FaultWindow*> FaultsThatTouched(const sim::Wait& wait,
                                                       const std::vector<sim::FaultWindow>& windows);

// Whether the story of this run is about the time that its span or request took: it holds, or a span was stored late.
bool IsAboutDelay(const sim::Report& report);

// Leaves out the lines of all other faults, and the stops and elections of their time.
void KeepFaultsOfWait(const sim::Report& report, Story& story);

}  // namespace tools::story
