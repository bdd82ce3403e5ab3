// Coverage axes: the roles and phases in which a fault may find the nodes of a protocol. They are those of an election
// (sim/roles.h), unless the protocol declares states (sim/own_states.h).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tools {

struct CoverageAxes {
  std::vector<std::string> roles, phases;

  // Adds the names that are new. A run may meet an undeclared state, or a fact of collectors.
  void Include(std::string_view role, std::string_view phase);
};

CoverageAxes CoverageAxesOf(std::string_view protocol);

}  // namespace tools
