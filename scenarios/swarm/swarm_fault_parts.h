// The parts of a drawn fault that recurring faults and sequences share.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "scenarios/swarm/swarm_faults.h"
#include "scenarios/swarm/swarm_stream.h"
#include "sim/faults/targets.h"

namespace scenarios {

inline bool AllowsFault(const Scenario& scenario, std::string_view kind) {
  return std::ranges::count(scenario.swarm().without(), kind) == 0;
}

inline void SetFaultParameter(std::string_view key, std::string value, faultline::scenarios::Fault& fault) {
  faultline::scenarios::Parameter& added = *fault.add_params();
  added.set_key(std::string(key));
  added.set_value(std::move(value));
}

inline bool AllowsHandovers(const Scenario& scenario) {
  const auto allows = [&](const char* kind) { return AllowsFault(scenario, kind); };
  return std::ranges::all_of(std::array{"handover", "crash", "partition", "pause"}, allows);
}

inline void AddHandovers(core::Between period, core::Duration pace, Scenario& scenario) {
  faultline::scenarios::Fault& fault = *scenario.add_faults();
  fault.set_kind("handover");
  fault.set_at(core::FormatDuration(period.min));
  fault.set_lasts(core::FormatDuration(period.max - period.min));
  SetFaultParameter("pace", core::FormatDuration(pace), fault);
}

// Each type has the same chance, however seldom it occurs. So windows begin at moments that a clock would miss.
inline void DrawTrigger(Stream& draw, const StormConditions& conditions, faultline::scenarios::Fault& fault) {
  const auto& [facts, messages, states, fault_points] = conditions.names;
  if (facts.empty() && messages.empty()) return;
  const std::size_t type = draw(facts.size() + messages.size());
  const core::Duration after =
      draw.Chance(50) ? std::chrono::microseconds(1) : draw.Length(conditions.timeout / 500, conditions.timeout / 5);
  fault.set_when((type < facts.size() ? facts[type] : messages[type - facts.size()]) + " +" +
                 core::FormatDuration(after));
}

// A protocol's own states replace the roles of an election, or half of them if it has elections too.
inline void DrawState(Stream& draw, const SwarmNames& names, faultline::scenarios::Fault& fault) {
  constexpr std::array kRoles{"leader", "follower", "shortest_log", "candidate", "voter"};
  if (names.states.empty() || fault.targets().empty()) return;
  if (std::find(kRoles.begin(), kRoles.end(), fault.targets(0)) == kRoles.end()) return;
  if (std::count(names.facts.begin(), names.facts.end(), "LeaderElected") > 0 && draw.Chance(50)) return;
  fault.set_targets(0, std::string(sim::kStatePrefix) + draw.OneOf(names.states));
}

}  // namespace scenarios
