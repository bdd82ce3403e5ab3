// ProgramsPlan: the programs of a scenario, with every placeholder replaced.
//
// Nodes are numbered in this order: the members, then one node for each client program. With `traces`, the backend
// follows the members, and the applications follow it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/types.h"
#include "sim/programs/machine.h"

namespace sim::programs {

// The plan's protocol if its cluster consists of programs.
inline constexpr std::string_view kProtocol = "programs";

// Patterns of the log lines with which a node announces each role.
struct RolePatterns {
  std::vector<std::string> leader{}, follower{}, candidate{};
};

// Consecutive members that run the same program.
struct GroupPlan {
  std::string name;
  std::uint32_t first = 0;
  std::uint32_t nodes = 0;
  std::uint32_t otlp_port = 0;  // 0: applications do not export to it
  RolePatterns roles{};
};

enum class Consistency : std::uint8_t { kLinearizable, kSequential, kNone };

struct ProgramsPlan {
  std::vector<GroupPlan> groups{};
  std::vector<MachinePlan> machines{};  // of the members, then of the clients
  std::string maelstrom{};              // the workload; empty: the members are not Maelstrom nodes
  Consistency consistency = Consistency::kLinearizable;
  std::uint32_t served_by = 0;  // the group whose nodes the requests name
  core::Duration recovery_timeout{};
  std::uint64_t max_calls = 0;  // of all machines together
  // The scenario has clients and no run.settle. So they get the time that `progress` needs, but the run ends
  // once all are served and every process has run for a while.
  bool settles_until_served = false;
  std::uint32_t value_size = 0;
};

}  // namespace sim::programs
