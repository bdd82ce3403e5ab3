#include "sim/liveness/health.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "sim/liveness/calm.h"
#include "sim/liveness/service_rule.h"

namespace sim {

Health::Health(const Plan& plan, std::uint32_t endpoints)
    : needs_all_(plan.may_block && plan.serve_within == core::Duration{}),
      is_victim_(endpoints),
      disturbances_(endpoints) {}

// A late copy may repeat a heartbeat, and so hide a partition from its receiver.
void Health::NoteLateCopies(const ActiveFault& active) {
  const FaultKind& kind = *FaultKinds()[active.kind];
  if (!kind.traits.delays_only_copies) return;
  const auto after = std::ranges::find(kind.parameters, kind.traits.outlasts_by, &FaultParameter::name);
  may_have_late_copies_ |= active.values[static_cast<std::size_t>(after - kind.parameters.begin())].max > 0;
}

// An operator's order does its addressee no harm.
void Health::NoteVictims(std::span<const ActiveFault> windows, std::span<const std::uint32_t> open) {
  std::ranges::fill(is_victim_, 0);
  has_open_fault_ = !open.empty();
  has_fault_without_victim_ = false;
  const std::vector<const FaultKind*>& kinds = FaultKinds();
  for (const std::uint32_t place : open) {
    const FaultKind& kind = *kinds[windows[place].kind];
    const core::List<core::NodeId>& victims = windows[place].window.nodes;
    has_fault_without_victim_ |= kind.order || victims.empty();
    if (kind.cuts_links || kind.order) continue;
    for (const core::NodeId victim : victims) is_victim_[core::Number(victim)] = 1;
  }
}

void Health::NoteDisturbances(const Physics& physics, const ActiveFault* cause) {
  if (cause != nullptr && FaultKinds()[cause->kind]->cuts_links) disturbances_.NoteLinks(physics.network, physics.now);
  const bool affects_all = has_fault_without_victim_ || MayHaveQueuesLeft(physics);
  for (std::uint32_t endpoint = 0; endpoint < is_victim_.size(); ++endpoint) {
    bool is_disturbed = affects_all || is_victim_[endpoint] != 0;
    if (endpoint < physics.network.nodes()) {
      const Process& process = physics.processes[endpoint];
      is_disturbed |= !process.stands() || process.pauses > 0 || process.slow();
    }
    if (endpoint < physics.members)
      is_disturbed |= !physics.Intact(endpoint) || (is_settling_ && std::ranges::count(core_, endpoint) == 0);
    disturbances_.NoteEndpoint(endpoint, is_disturbed, physics.now);
  }
}

void Health::NoteCore(const std::vector<std::uint32_t>& core) {
  is_settling_ = true;
  core_.assign(core.begin(), core.end());
}

// After the storm, the invariant `progress` takes over.
core::List<std::uint32_t> Health::MembersThatCanServe(const Physics& physics) const {
  if (is_settling_ || physics.network.endpoints() > kMostEndpoints) return {};
  core::List<std::uint32_t> whole;
  whole.reserve(physics.members);
  for (std::uint32_t node = 0; node < physics.network.nodes(); ++node) {
    const Process& process = physics.processes[node];
    const bool is_held_up = process.stands() && (process.pauses > 0 || process.slow());
    const bool is_application = node >= physics.members;
    if (is_application && (is_held_up || is_victim_[node] != 0)) return {};  // it may be the cause of its own wait
    if (physics.roles.missing[node] != core::Index{}) continue;              // it may not be able to vote yet
    if (!is_application && process.stands() && !is_held_up && is_victim_[node] == 0) whole.push_back(node);
  }
  return whole;
}

// A member that is half alive can hold the others up without any bug, for example as a leader that loses most packets.
// So members count as healthy only while every other member is down, paused or cut off from them in both directions.
core::List<std::uint32_t> Health::HealthyMembers(const Physics& physics) const {
  if (is_settling_) return core_;
  if (has_fault_without_victim_ || !physics.HasSoundQuorum()) return {};
  core::List<std::uint32_t> healthy;
  healthy.reserve(physics.members);
  for (std::uint32_t node = 0; node < physics.members; ++node) {
    if (physics.processes[node].attentive() && is_victim_[node] == 0 && physics.Intact(node)) healthy.push_back(node);
  }
  if (!has_open_fault_ && healthy.size() == physics.members) return healthy;
  if (physics.network.endpoints() > kMostEndpoints) return {};
  healthy = LinkedMajority(physics, std::move(healthy), physics.members);
  for (std::uint32_t other = 0; other < physics.members; ++other) {
    const Process& process = physics.processes[other];
    if (!process.up() || process.pauses > 0 || std::ranges::binary_search(healthy, other)) continue;
    const auto is_cut = [&](std::uint32_t node) {
      return physics.network.IsCut(node, other) && physics.network.IsCut(other, node);
    };
    if (!std::ranges::all_of(healthy, is_cut)) return {};
  }
  return healthy;
}

// After the storm, the damage outside the core remains without an open fault.
core::List<core::NodeId> Health::Undisturbed(const Physics& physics) const {
  if (is_settling_ || has_fault_without_victim_ || may_have_late_copies_ || MayHaveQueuesLeft(physics)) return {};
  core::List<core::NodeId> undisturbed;
  for (std::uint32_t endpoint = 0; endpoint < is_victim_.size(); ++endpoint) {
    const bool runs = endpoint >= physics.network.nodes() || physics.processes[endpoint].attentive();
    const bool is_intact = endpoint >= physics.members || physics.Intact(endpoint);
    if (runs && is_intact && is_victim_[endpoint] == 0) undisturbed.push_back(core::NodeId{endpoint});
  }
  return undisturbed;
}

// Repeatedly removes the node with the most cut links. Of two sides, this removes the smaller one.
core::List<std::uint32_t> Health::LinkedMajority(const Physics& physics, core::List<std::uint32_t> members,
                                                 std::uint32_t endpoints) const {
  if (physics.owes_service) return LinkedServers(physics, std::move(members), endpoints);
  const Network& network = physics.network;
  const std::size_t least = needs_all_ ? physics.members : physics.quorum;
  if (members.size() < least) return {};
  core::List<std::uint32_t> cuts(network.has_cuts() ? members.size() : 0);  // to the other members and the clients
  for (std::size_t place = 0; place < cuts.size(); ++place) {
    for (const std::uint32_t other : members) cuts[place] += network.Linked(members[place], other) ? 0 : 1;
    for (std::uint32_t client = physics.members; client < endpoints; ++client)
      cuts[place] += network.Linked(members[place], client) ? 0 : 1;
  }
  for (auto worst = std::ranges::max_element(cuts); worst != cuts.end() && *worst > 0;
       worst = std::ranges::max_element(cuts)) {
    if (members.size() == least) return {};
    const auto removed = members.begin() + (worst - cuts.begin());
    for (std::size_t place = 0; place < members.size(); ++place)
      cuts[place] -= network.Linked(members[place], *removed) ? 0 : 1;
    members.erase(removed);
    cuts.erase(worst);
  }
  const auto is_unreplicated = [&](std::uint32_t node) { return node >= physics.members - physics.unreplicated; };
  if (std::ranges::count_if(members, is_unreplicated) < std::int64_t{physics.unreplicated}) return {};
  return members;
}

}  // namespace sim
