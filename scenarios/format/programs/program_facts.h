// Reads the block `facts` of a program.
#pragma once

#include <string_view>

#include "scenarios/format/field_reader.h"
#include "scenarios/scenario.pb.h"
#include "sim/programs/plan.h"

namespace scenarios {

// The groups of `to` must have been read.
void ReadFacts(const faultline::scenarios::Scenario& scenario, FieldReader& reader, sim::programs::ProgramsPlan& to);

// Whether some program of the cluster writes or logs this fact.
bool AnnouncesFact(const faultline::scenarios::Cluster& cluster, std::string_view fact);

}  // namespace scenarios
