// The fields about the traces of programs: `workload.urls`, `traces.exempt` and `traces.backend.aliases`.
#pragma once

#include "scenarios/format/field_reader.h"
#include "scenarios/format/load.h"
#include "sim/programs/plan.h"

namespace scenarios {

// Whether the programs make their own spans, and do not get them from faultline's applications.
bool HasServices(const Scenario& scenario, bool own_input = false);

// Call it after the machines are read, since it adds to their host names.
void ReadTracesOfPrograms(const Scenario& scenario, FieldReader& reader, sim::programs::ProgramsPlan& to);

// For a scenario that has no services, or no programs either.
void RejectFieldsOfServices(const Scenario& scenario, FieldReader& reader);

}  // namespace scenarios
