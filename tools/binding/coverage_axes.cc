#include "tools/binding/coverage_axes.h"

#include <algorithm>

#include "protocols/core/env.h"
#include "protocols/core/text.h"
#include "sim/faults/own_states.h"
#include "sim/faults/roles.h"
#include "tools/binding/catalog.h"

namespace tools {

namespace coverage_axes {
namespace {

// A node that is down counts as recovering, and a cluster with a leader is not electing.
bool CanOccur(sim::Role role, sim::Phase phase, bool has_leader) {
  if (role == sim::Role::kDown) return phase == sim::Phase::kRecovering;
  if (!has_leader) return role == sim::Role::kFollower && phase != sim::Phase::kSteady;
  return role != sim::Role::kLeader || phase != sim::Phase::kElecting;
}

CoverageAxes OfElections(bool has_leader) {
  CoverageAxes axes{.roles = {}, .cells = {}, .has_leader = has_leader};
  for (std::size_t role = 0; role < sim::kRoleNames.size(); ++role) {
    for (std::size_t phase = 0; phase < sim::kPhaseNames.size(); ++phase) {
      if (CanOccur(static_cast<sim::Role>(role), static_cast<sim::Phase>(phase), has_leader))
        axes.Include(sim::kRoleNames[role], sim::kPhaseNames[phase]);
    }
  }
  return axes;
}

}  // namespace
}  // namespace coverage_axes

void CoverageAxes::Include(std::string_view role, std::string_view phase) {
  if (std::ranges::count(roles, role) == 0) roles.emplace_back(role);
  std::pair<std::string, std::string> cell(role, phase);
  if (std::ranges::count(cells, cell) == 0) cells.push_back(std::move(cell));
}

std::vector<std::string> CoverageAxes::PhasesOf(std::string_view role) const {
  std::vector<std::string> phases;
  for (const auto& [of, phase] : cells) {
    if (of == role) phases.push_back(phase);
  }
  return phases;
}

std::string CoverageAxes::Shown(const std::string& name) const {
  if (has_leader) return name;
  if (name == "follower") return "node";
  return name == "electing" ? "steady" : name;
}

CoverageAxes CoverageAxesOf(std::string_view protocol) {
  const Protocol* const known = FindProtocol(protocol);
  if (known == nullptr || !known->ways.has_handlers) return coverage_axes::OfElections(true);
  const Vocabulary& words = known->of_clients;
  if (words.states.empty())
    return coverage_axes::OfElections(std::ranges::count(words.facts, core::TypeName<facts::LeaderElected>()) > 0);
  CoverageAxes axes;
  for (const std::string& state : words.states) {
    for (const std::string& fact : words.facts) {
      if (fact != core::TypeName<core::None>()) axes.Include(state, fact);
    }
    axes.Include(state, sim::OwnStates::kWriting);
    axes.Include(state, sim::OwnStates::kSilent);
  }
  axes.Include(sim::OwnStates::kDown, sim::OwnStates::kSilent);
  return axes;
}

}  // namespace tools
