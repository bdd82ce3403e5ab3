// Which members owe one another their data at this moment (facts::Health).
//
// A member that is half alive can hold the others up without any bug, for example as a leader that loses most packets.
// So members count as healthy only while every other member is down, paused or cut off from them in both directions.
#include <algorithm>

#include "sim/engine.h"
#include "sim/liveness/calm.h"
#include "sim/liveness/time_bounds.h"

namespace sim {

facts::Health Engine::HealthOfMembers() const {
  facts::Health health;
  for (const std::uint32_t node : HealthyMembers()) health.healthy.push_back(core::NodeId{node});
  health.since = std::max(changed_at_, aftermath_until_);
  health.spread_within = SpreadWithin(*plan_, {requests().sent, callers_.liveness.spans()});
  health.is_calm =
      !health.healthy.empty() && disturbances_ == 0 && (settling_ || health.healthy.size() == physics_.members);
  health.has_sound_quorum = physics_.HasSoundQuorum();
  health.members = physics_.members;
  health.undisturbed = [this] { return UndisturbedEndpoints(); };
  health.is_cut = [this](core::NodeId from, core::NodeId to) {
    return physics_.network.IsCut(core::Number(from), core::Number(to));
  };
  health.undisturbed_since = [this](core::NodeId node) { return disturbed_.UndisturbedSince(core::Number(node)); };
  health.link_since = [this](core::NodeId from, core::NodeId to) {
    return disturbed_.LinkSince(core::Number(from), core::Number(to));
  };
  health.messages = physics_.network.counts().sent;
  health.requests = requests().sent;
  return health;
}

void Engine::NoteDisturbances(const ActiveFault* cause) {
  if (cause != nullptr && FaultKinds()[cause->kind]->cuts_links) disturbed_.NoteLinks(physics_.network, physics_.now);
  const bool affects_all = has_fault_without_victim_ || MayHaveQueuesLeft(physics_);
  for (std::uint32_t endpoint = 0; endpoint < is_victim_.size(); ++endpoint) {
    bool is_disturbed = affects_all || is_victim_[endpoint] != 0;
    if (endpoint < node_count()) {
      const Process& process = physics_.processes[endpoint];
      is_disturbed |= !process.stands() || process.pauses > 0 || process.slow();
    }
    if (endpoint < physics_.members)
      is_disturbed |= !physics_.Intact(endpoint) || (settling_ && std::ranges::count(core_, endpoint) == 0);
    disturbed_.NoteEndpoint(endpoint, is_disturbed, physics_.now);
  }
}

// A late copy may repeat a heartbeat, and so hide a partition from its receiver.
void Engine::NoteLateCopies(const ActiveFault& active) {
  const FaultKind& kind = *FaultKinds()[active.kind];
  if (!kind.traits.delays_only_copies) return;
  const auto after = std::ranges::find(kind.parameters, kind.traits.outlasts_by, &FaultParameter::name);
  may_have_late_copies_ |= active.values[static_cast<std::size_t>(after - kind.parameters.begin())].max > 0;
}

void Engine::TellPauses(NodeControl& control) {
  for (std::uint32_t node = 0; node < physics_.first_application(); ++node) {
    const bool is_paused = physics_.processes[node].pauses > 0;
    if (is_paused == (is_paused_[node] != 0)) continue;
    is_paused_[node] = is_paused ? 1 : 0;
    control.Tell(core::NodeId{node}, facts::PauseChanged{is_paused});
  }
}

// Empty after the storm, since the damage outside the core then remains without an open fault.
core::List<core::NodeId> Engine::UndisturbedEndpoints() const {
  if (settling_ || has_fault_without_victim_ || may_have_late_copies_ || MayHaveQueuesLeft(physics_)) return {};
  core::List<core::NodeId> undisturbed;
  for (std::uint32_t endpoint = 0; endpoint < is_victim_.size(); ++endpoint) {
    const bool runs = endpoint >= node_count() || physics_.processes[endpoint].attentive();
    const bool is_intact = endpoint >= physics_.members || physics_.Intact(endpoint);
    if (runs && is_intact && is_victim_[endpoint] == 0) undisturbed.push_back(core::NodeId{endpoint});
  }
  return undisturbed;
}

std::vector<std::uint32_t> Engine::HealthyMembers() const {
  if (settling_) return core_;
  if (has_fault_without_victim_ || !physics_.HasSoundQuorum()) return {};
  std::vector<std::uint32_t> healthy;
  for (std::uint32_t node = 0; node < physics_.members; ++node) {
    if (physics_.processes[node].attentive() && is_victim_[node] == 0 && physics_.Intact(node)) healthy.push_back(node);
  }
  if (open_.empty() && healthy.size() == physics_.members) return healthy;
  if (physics_.network.endpoints() > kMostEndpoints) return {};
  healthy = LinkedMajority(std::move(healthy), physics_.members);
  for (std::uint32_t other = 0; other < physics_.members; ++other) {
    const Process& process = physics_.processes[other];
    if (!process.up() || process.pauses > 0 || std::ranges::binary_search(healthy, other)) continue;
    const auto is_cut = [&](std::uint32_t node) {
      return physics_.network.IsCut(node, other) && physics_.network.IsCut(other, node);
    };
    if (!std::ranges::all_of(healthy, is_cut)) return {};
  }
  return healthy;
}

}  // namespace sim
