// Caveats: the settings of a scenario that may keep a correct protocol from making progress, found before the run.
//
// A fault of the callers, such as a timeout that is shorter than a request takes, says nothing about the cluster. It
// excuses the invariants about serving them. A fault of the cluster's own settings is a real outage. Its violation
// counts, and the explanation names the setting if control runs confirm it (hints.h).
#pragma once

#include <vector>

#include "sim/plan.h"
#include "sim/report.h"

namespace tools {

struct Experiment;

// How long a request usually takes. Callers take turns if the protocol has no room for all of them.
core::Duration RequestAmong(std::uint64_t callers, const sim::Plan& plan, const core::Needs& needs);

std::vector<sim::Caveat> CaveatsOf(const Experiment& experiment);

// An excused stall is hopeless. But clients that time out too soon only need more time, and a swarm may draw them.
void AllowForImpatientClients(const Experiment& experiment, sim::Report& report);

}  // namespace tools
