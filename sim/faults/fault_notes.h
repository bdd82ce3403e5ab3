// Fault notes: where the faults of a run differ from those that its scenario asks for.
#pragma once

#include <vector>

#include "sim/engine/engine.h"
#include "sim/plan.h"
#include "sim/report.h"

namespace sim {

// Sets `is_withheld`. If a protocol needs all of its members, the disk budget lets no fault destroy their data, and
// `keep_quorum` lets none take them down.
void MarkWithheld(const Plan& plan, const Engine& engine, std::vector<TypedFaultReport>& typed);

// Names each typed fault that never began, was cut short, found no victim, spared one or is withheld.
std::vector<Note> NotesOnFaults(const Plan& plan, const Engine& engine);

}  // namespace sim
