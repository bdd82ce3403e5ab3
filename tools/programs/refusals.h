// Refusals: the faults, targets and settings that would have no effect on programs, or a misleading one.
#pragma once

#include <string>
#include <vector>

#include "sim/plan.h"
#include "tools/binding/seam.h"

namespace tools::programs {

// `prefix` precedes the paths of the scenario's fields, but not those of a seed file's windows.
std::vector<RefusedField> RefusedFields(const sim::Plan& plan, bool has_traces, const std::string& prefix);

}  // namespace tools::programs
