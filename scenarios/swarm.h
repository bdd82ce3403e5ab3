// Swarm: what one seed makes of a scenario that leaves things open.
//
// A test that switches everything on finds less than many tests that each leave
// something out: faults mask one another, and a run in which everything breaks
// gets nowhere (Groce et al., "Swarm Testing", 2012). So the seed draws which
// faults take part and how big they are, and what the scenario does not fix:
// size, network, disks, clocks, configuration, load, and the order of what is
// due at the same instant. What it does fix stays as written.
//
// The result is a scenario like any other: it can be printed, saved and run
// without the seed's having drawn it.
#pragma once

#include <cstdint>

#include "protocols/core/fingerprint.h"
#include "scenarios/draws.h"
#include "scenarios/load.h"

namespace scenarios {

// A cluster is given so many timeouts to settle, or more: no protocol that is right has ever needed them.
inline constexpr std::uint64_t kFewestTimeouts = 10;

// `base.swarm` must be set; the result's is not. Without `needs` the configuration needs nothing.
// `has_log`: the protocol orders all commands, so that drawn tiers can decide traces by it.
Scenario DrawSwarm(const Scenario& base, std::uint64_t seed, const DrawConfig& configure,
                   const NeedsOfConfig& needs = {}, bool has_log = false);

// Tells configurations apart: of the scenario's text, whatever its comments and layout.
core::Fingerprint ConfigurationOf(const Scenario& scenario);

}  // namespace scenarios
