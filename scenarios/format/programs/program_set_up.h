// Program set-up: reads when programs count as ready, and checks their `operations`.
#pragma once

#include "scenarios/format/field_reader.h"
#include "scenarios/format/load.h"
#include "sim/programs/plan.h"

namespace scenarios {

// Load and faults then wait until it is ready.
bool HasSetUp(const faultline::scenarios::Program& program);

void ReadSetUp(const Scenario& scenario, FieldReader& reader, sim::programs::ProgramsPlan& to);

// With a test, no client tries a write. So a block `ready` needs something else to wait for.
void CheckReadyWithoutClients(const Scenario& scenario, FieldReader& reader);

}  // namespace scenarios
