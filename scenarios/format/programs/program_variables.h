// Variables: the settings of a program that a swarm may vary. Each is a placeholder, whose default is its first value.
#pragma once

#include <string>
#include <vector>

#include "protocols/core/params.h"
#include "scenarios/format/field_reader.h"
#include "scenarios/scenario.pb.h"

namespace scenarios {

void CheckVariables(const std::string& field, const faultline::scenarios::Program& program, FieldReader& reader);

// Each key with its present value.
std::vector<core::Parameter> VariablesOf(const faultline::scenarios::Program& program);

}  // namespace scenarios
