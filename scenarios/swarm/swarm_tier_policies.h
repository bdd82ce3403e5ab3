// The sampling policies that a swarm draws.
#pragma once

#include "scenarios/scenario.pb.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {

// These read only the trace's id, so every sampler decides the same about any part of a trace.
void DrawPoliciesById(Stream& draw, faultline::scenarios::Tier::TailSampling& sampling);

// These may decide differently about two parts of a trace. They reveal a split trace or a forgotten decision.
void DrawPoliciesByContent(Stream& draw, faultline::scenarios::Tier::TailSampling& sampling);

// The same for the fields that only rich spans have.
void DrawPoliciesByDetail(Stream& draw, faultline::scenarios::Tier::TailSampling& sampling);

}  // namespace scenarios
