// The fields about programs that store: a program's `query`, and `cluster.object_store`.
#pragma once

#include <string>

#include "scenarios/format/field_reader.h"
#include "scenarios/format/load.h"
#include "scenarios/format/programs/program_trust.h"
#include "sim/programs/plan.h"

namespace scenarios {

// Whether some program is the backend of the scenario's traces.
bool HasQueries(const Scenario& scenario);

sim::programs::QueryPlan ReadQuery(const std::string& field, const Program::Query& from, FieldReader& reader);

// Decides which server faultline plays. The groups and the faults must have been read.
void ReadOwnServer(const Scenario& scenario, FieldReader& reader, sim::Plan& plan, sim::programs::ProgramsPlan& to);

}  // namespace scenarios
