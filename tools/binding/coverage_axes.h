// Coverage axes: the roles and phases in which a fault may find the nodes of a protocol. They are those of an election
// (sim/faults/roles.h), unless the protocol declares states (sim/faults/own_states.h).
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace tools {

struct CoverageAxes {
  std::vector<std::string> roles;
  std::vector<std::pair<std::string, std::string>> cells;  // each role with each phase that it can be in
  bool has_leader = true;

  // Adds a cell, if it is new. A run may meet an undeclared state, or a fact of collectors.
  void Include(std::string_view role, std::string_view phase);
  [[nodiscard]] std::vector<std::string> PhasesOf(std::string_view role) const;
  // A role or phase for people. Without elections, the engine counts each running node as a follower that is electing.
  [[nodiscard]] std::string Shown(const std::string& name) const;
};

CoverageAxes CoverageAxesOf(std::string_view protocol);

}  // namespace tools
