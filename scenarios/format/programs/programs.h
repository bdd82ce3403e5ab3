// Programs: reads `cluster.programs` and `workload.client` into one plan for each machine.
#pragma once

#include <cstdint>
#include <string>

#include "scenarios/format/field_reader.h"
#include "scenarios/format/load.h"

namespace scenarios {

inline bool HasPrograms(const Scenario& scenario) { return scenario.cluster().programs_size() > 0; }

inline bool IsLoneTest(const Scenario& scenario) {
  return HasPrograms(scenario) && scenario.cluster().programs(0).is_test();
}

// Its `name`, or else the name of its command.
std::string NameOfProgram(const faultline::scenarios::Program& program);

// The size of a cluster that has programs.
std::uint32_t MembersOf(const faultline::scenarios::Cluster& cluster);

// Call it after the rest of the plan is read. It copies the contents of files into `scenario` (program_trust.h). After
// an error the plan has no machines. Without programs, it rejects the fields that need them.
void ReadPrograms(Scenario& scenario, const Origin& origin, FieldReader& reader, LoadedScenario& to);

}  // namespace scenarios
