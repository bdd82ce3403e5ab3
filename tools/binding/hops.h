// Hops: tells the engine and the timer of spans where a scenario's exports go, in the engine's own terms.
#pragma once

#include <vector>

#include "protocols/collector/traffic.h"
#include "sim/plan.h"
#include "tools/binding/tallies/span_timer.h"

namespace tools {

// The tiers in their order, and then the backend if anything exports to it.
std::vector<sim::HopPlan> HopsOf(const collector::Traffic& traffic, const sim::Plan& plan);

SpanTimer::Backend TimedBackendOf(const collector::Traffic& traffic, const sim::Plan& plan);

}  // namespace tools
