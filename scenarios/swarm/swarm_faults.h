// The faults that a swarm draws. docs/development/swarms.md gives the chances.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/chooser.h"
#include "protocols/core/types.h"
#include "scenarios/swarm/swarm.h"
#include "scenarios/swarm/swarm_features.h"

namespace scenarios {

struct StormConditions {
  core::Duration storm;
  core::Duration timeout;  // the protocol's recovery timeout
  SwarmNames names;
  // How much faults may add to the clocks' drift, in parts per million. Empty: no guarantee depends on clocks.
  std::optional<std::uint32_t> spare_drift{};
  bool can_remove = false;  // an operator can remove a member
  SwarmFeatures features{};
  bool members_rejoin = false;  // an operator can replace a member by giving it a new disk
};

// Appends to the scenario's faults. The rest of the scenario must have been drawn.
void DrawFaults(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario);
// Turns some of the protocol's fault points on, in some runs.
void DrawFaultPoints(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario);
// Adds faults of applications and of the tiers' links, as far as the scenario's limits on skew and losses allow.
void DrawFaultsOutsideCluster(core::Chooser& chooser, const StormConditions& conditions, Scenario& scenario);

}  // namespace scenarios
