// A swarm's runs in which a node fetches a snapshot over a link so slow that one chunk takes several heartbeats.
//
// Drawn timers and faults assume that a message's size does not matter. On such a link most of them would prevent all
// progress. So these runs keep the protocol's default timers, and have one long outage.
#pragma once

#include <cstdint>
#include <optional>

#include "scenarios/swarm/swarm.h"

namespace scenarios {

// Empty for most seeds, for a protocol without snapshot chunks, and if `base` has settings of its own.
std::optional<Scenario> DrawThinLink(const Scenario& base, std::uint64_t seed, const SwarmProtocol& protocol);

}  // namespace scenarios
