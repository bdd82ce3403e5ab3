// The swarm of a cluster of programs. It draws latencies, clocks and a few faults that any real server must survive.
//
// Size, load and times stay as the scenario has them, since faultline cannot fit a program's own timeouts to them.
#pragma once

#include <cstdint>

#include "scenarios/format/load.h"

namespace scenarios {

Scenario DrawSwarmOfPrograms(Scenario scenario, std::uint64_t seed);

}  // namespace scenarios
