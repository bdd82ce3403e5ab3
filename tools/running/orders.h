// Orders: checks that a protocol supports the operator commands in a scenario.
#pragma once

#include <string>
#include <vector>

#include "protocols/core/params.h"
#include "sim/plan.h"
#include "tools/binding/catalog.h"

namespace tools {

// An error in a fault, and the field that has it.
struct OrderProblem {
  std::string field;  // "kind", "targets" or "params.set"; empty: nothing is wrong
  std::string text;
};

// Checks a fault of a known kind. The protocol must support such commands and have leaders if the fault targets them. A
// parameter to be changed must exist and accept its new value.
OrderProblem CheckOrder(const Protocol& protocol, const Vocabulary& known, const sim::Plan& plan,
                        const std::string& kind, const std::vector<std::string>& targets,
                        const std::vector<core::Parameter>& params);

}  // namespace tools
