// The faults that a swarm draws for programs. They know no server: they aim at actions that the kernel sees.
#pragma once

#include <chrono>

#include "protocols/core/chooser.h"
#include "protocols/core/types.h"
#include "scenarios/format/load.h"

namespace scenarios {

// Faults are scaled to a storm of at least this length.
inline constexpr core::Duration kShortestDrawnStorm = std::chrono::seconds(1);

// Otherwise a drawn time might lie in the scenario's warm-up, or after its storm.
bool AllowsFixedTimes(const Scenario& scenario);

// The size of the cluster must be drawn already.
void DrawProgramFaults(core::Chooser& chooser, core::Duration storm, Scenario& scenario);

// Instead: rounds, each of which deposes the leader in the same way.
void DrawFailovers(core::Chooser& chooser, core::Duration storm, Scenario& scenario);

// Instead: a chain of handovers (sim/faults/handovers.h).
void DrawHandovers(core::Chooser& chooser, core::Duration storm, Scenario& scenario);

// Instead: one short fault that deposes the leader again and again.
void DrawRepeats(core::Chooser& chooser, core::Duration storm, Scenario& scenario);

// Instead: a node or two are absent in the first moments of a short run.
void DrawEarlyAbsences(core::Chooser& chooser, core::Duration storm, Scenario& scenario);

// Instead, for programs that make their own spans.
void DrawServiceFaults(core::Chooser& chooser, core::Duration storm, Scenario& scenario);

// Adds outages of the backend, for programs that forward the spans of faultline's applications.
void DrawBackendOutages(core::Chooser& chooser, core::Duration storm, Scenario& scenario);

// Adds faults at the first actions of the programs, for `run.first_start`.
void DrawFaultsOfFirstStart(core::Chooser& chooser, core::Duration storm, Scenario& scenario);

// Adds most of the `operations` that the programs declare. With `repeats`, those that stop no node are frequent.
void DrawOperations(core::Chooser& chooser, core::Duration storm, bool repeats, Scenario& scenario);

// These two add one fault to any pattern. The first leaves a member down at the end of the storm.
void DrawLastingCrash(core::Chooser& chooser, core::Duration storm, Scenario& scenario);
void DrawIsolationAtEarlyCommit(core::Chooser& chooser, Scenario& scenario);

}  // namespace scenarios
