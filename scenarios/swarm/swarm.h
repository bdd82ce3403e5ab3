// Swarm: fills in, from a seed, the fields that a scenario leaves open.
//
// One test with every fault enabled finds fewer bugs than many tests that each omit some (Groce et al., "Swarm
// Testing", 2012). Faults mask one another, and a run in which everything breaks makes no progress. So the seed selects
// the faults and their magnitudes. It also draws size, network, disks, clocks, configuration, load, and the order of
// simultaneous events, unless the scenario sets them. Most times are multiples of the protocol's recovery timeout.
//
// The result is an ordinary scenario, which can be printed, saved and run without the swarm.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "protocols/core/fingerprint.h"
#include "scenarios/format/load.h"
#include "scenarios/swarm/draws.h"

namespace scenarios {

// The shortest settle time that a swarm draws, in timeouts. No correct protocol has needed that long.
inline constexpr std::uint64_t kFewestTimeouts = 10;

// The names of a protocol's types of facts and messages, of its declared states, and of its fault points.
struct SwarmNames {
  std::span<const std::string> facts{}, messages{}, states{};
  std::vector<std::string> fault_points{};
};

// Everything that a swarm knows about its protocol. Only `configure` is required.
struct SwarmProtocol {
  DrawConfig configure;
  NeedsOfConfig needs{};
  bool has_log = false;  // it orders all commands, so drawn tiers can use its log to agree on decisions about traces
  std::function<core::Duration(std::uint32_t nodes, const std::vector<core::Parameter>& config)> recovery_timeout{};
  SwarmNames of_clients{}, of_collectors{};
  bool is_compared = false;  // other protocols get the same cluster and storm, so neither may depend on this one
  // Whether an operator can remove a member.
  std::function<bool(std::uint32_t nodes, const std::vector<core::Parameter>& config)> can_remove{};
  bool members_rejoin = false;  // a member that gets a new disk returns by itself, since no leader adds members
  bool is_backend = false;      // it takes only spans, and only readers can judge it
};

// `base.swarm` must be set, and is cleared in the result.
Scenario DrawSwarm(const Scenario& base, std::uint64_t seed, const SwarmProtocol& protocol);
Scenario DrawSwarm(const Scenario& base, std::uint64_t seed, const DrawConfig& configure,
                   const NeedsOfConfig& needs = {}, bool has_log = false);

// A fingerprint that identifies a drawn scenario. Comments and layout do not affect it.
core::Fingerprint ConfigurationOf(const Scenario& scenario);

}  // namespace scenarios
