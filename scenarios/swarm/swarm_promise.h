// The faults of a run with readers: rolling restarts, and no more crashes than the backend's promise allows.
#pragma once

#include "protocols/core/chooser.h"
#include "protocols/core/needs.h"
#include "scenarios/swarm/swarm_faults.h"

namespace scenarios {

// Call it after the other faults are drawn. It changes none of `given`. `own` is the promise of the backend.
void DrawStormWithinPromise(core::Chooser& chooser, const StormConditions& conditions, core::AnswerPromise own,
                            const Scenario& given, Scenario& scenario);

}  // namespace scenarios
