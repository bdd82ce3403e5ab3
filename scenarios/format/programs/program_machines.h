// Program machines: expands each program's block for each of its nodes.
#pragma once

#include <string>
#include <vector>

#include "scenarios/format/field_reader.h"
#include "scenarios/format/load.h"
#include "sim/programs/plan.h"

namespace scenarios {

bool IsHostName(const std::string& name);
sim::programs::Ip FirstIpOf(const faultline::scenarios::Cluster& cluster);

// Reads the machines and the operator's commands. `plan` has its clients, and `to` its groups. A command such as
// ./server is one of the node's files, or else lies beside the scenario.
void ReadMachines(const Scenario& scenario, const Origin& origin, const sim::Plan& plan, FieldReader& reader,
                  sim::programs::ProgramsPlan& to);

// Gives all machines the scenario's folder, if any of them mentions it. Otherwise a seed file needs no such path.
void ShareScenarioFolder(const Scenario& scenario, const Origin& origin, sim::programs::ProgramsPlan& plan);

}  // namespace scenarios
