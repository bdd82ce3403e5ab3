// The callbacks through which a swarm draws a protocol's configuration.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "protocols/core/needs.h"
#include "protocols/core/params.h"
#include "protocols/core/types.h"

namespace scenarios {

// Returns a random number below `bound`, from the configuration's own stream.
using SwarmDraw = std::function<std::uint64_t(std::uint64_t bound)>;
// Draws a protocol's parameters to suit a network and disks on which a reply usually takes at most `round_trip`.
using DrawConfig = std::function<std::vector<core::Parameter>(core::Duration round_trip, const SwarmDraw& draw)>;
// Returns the assumptions of a configuration, so that the swarm can draw clocks, clients and faults that meet them.
using NeedsOfConfig = std::function<core::Needs(const std::vector<core::Parameter>& config)>;

}  // namespace scenarios
