// Program machines: expands each program's block for each of its nodes.
#pragma once

#include <string>
#include <vector>

#include "scenarios/format/field_reader.h"
#include "scenarios/format/load.h"
#include "sim/programs/machine.h"

namespace scenarios {

// `plan` has its groups and its clients. A command such as ./server is one of the node's files, or else lies beside the
// scenario.
std::vector<sim::programs::MachinePlan> ReadMachines(const Scenario& scenario, const sim::Plan& plan,
                                                     FieldReader& reader);

// Gives all machines the scenario's folder, if any of them mentions it. Otherwise a seed file needs no such path.
void ShareScenarioFolder(const std::string& folder, std::vector<sim::programs::MachinePlan>& machines);

}  // namespace scenarios
