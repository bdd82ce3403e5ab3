#include "tools/binding/coverage_axes.h"

#include <algorithm>

#include "protocols/core/env.h"
#include "protocols/core/text.h"
#include "sim/own_states.h"
#include "sim/roles.h"
#include "tools/binding/catalog.h"

namespace tools {

void CoverageAxes::Include(std::string_view role, std::string_view phase) {
  if (std::find(roles.begin(), roles.end(), role) == roles.end()) roles.emplace_back(role);
  if (std::find(phases.begin(), phases.end(), phase) == phases.end()) phases.emplace_back(phase);
}

CoverageAxes CoverageAxesOf(std::string_view protocol) {
  const Protocol* const known = FindProtocol(protocol);
  if (known == nullptr || known->of_clients.states.empty())
    return {{sim::kRoleNames.begin(), sim::kRoleNames.end()}, {sim::kPhaseNames.begin(), sim::kPhaseNames.end()}};
  CoverageAxes axes{known->of_clients.states, known->of_clients.facts};
  std::erase(axes.phases, core::TypeName<core::None>());
  axes.phases.emplace_back(sim::OwnStates::kWriting);
  axes.Include(sim::OwnStates::kDown, sim::OwnStates::kSilent);
  return axes;
}

}  // namespace tools
