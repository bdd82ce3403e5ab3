// Exploring: the rules by which `swarm.explore` only adds to the runs of a scenario as typed.
//
// Of the seeds 1 to 20, the seeds 1 and 11 run the scenario as typed. The others add faults and draw its open
// settings. Drawn faults may make correct code lose spans or refuse requests, so those runs judge a stated limit only
// if it is still in reach.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "scenarios/format/load.h"
#include "sim/report.h"

namespace tools {

// Whether an explored scenario runs as typed under this seed.
bool RunsAsTyped(const scenarios::LoadedScenario& explored, std::uint64_t seed);
// A seed that does so, and differs from this one in its last digit.
std::uint64_t TypedSeedNear(std::uint64_t seed);

// The swarm has drawn nothing, since the typed spans leave a link no room. Returns the note that says so.
std::optional<sim::Note> NoteIfUndrawn(const scenarios::LoadedScenario& explored,
                                       const scenarios::LoadedScenario& drawn);

// The scenario without `explore`, and with its own demands. It may still have a swarm of its own. None: it cannot run
// without the draws.
std::optional<scenarios::LoadedScenario> AsTyped(const scenarios::LoadedScenario& explored);

// Removes the limits and invariants that correct code may break under the draws. Returns a note for each.
std::vector<sim::Note> LeaveOutUnreachable(const scenarios::LoadedScenario& explored, scenarios::LoadedScenario& drawn);

}  // namespace tools
