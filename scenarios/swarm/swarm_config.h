// Swarm configuration: draws the parameters of a protocol around those that a scenario gives.
//
// A protocol draws all of its timers from one round trip, which keeps them in proportion. Replacing one of them could
// put a heartbeat beyond the election timeout. So the other timers are drawn for the round trip at which the protocol
// would have drawn the given one.
#pragma once

#include <optional>
#include <vector>

#include "protocols/core/params.h"
#include "scenarios/swarm/draws.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {

// The round trips for which `configure` draws the given timers from `draw`: 0 for a timer shorter than any that it
// draws. Nothing if no given parameter depends on the round trip.
std::optional<core::Between> RoundTripsOf(const std::vector<core::Parameter>& given, const DrawConfig& configure,
                                          const Stream& draw);

// A configuration with the given values. It is drawn for the longest of `round_trips`, except for the timers that must
// stay below a shorter given one.
std::vector<core::Parameter> DrawAround(const std::vector<core::Parameter>& given, const DrawConfig& configure,
                                        const Stream& draw, core::Between round_trips);

// Gives the protocol small random numbers. Its snapshots, batches and tables then reach their limits all the time.
DrawConfig WithLowLimits(DrawConfig configure);

}  // namespace scenarios
