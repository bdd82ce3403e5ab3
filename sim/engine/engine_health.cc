// The engine's facts about the health of the cluster: facts::Health, lost packets, long queues and pauses.
#include <algorithm>

#include "sim/engine/engine.h"
#include "sim/liveness/time_bounds.h"

namespace sim {

facts::Health Engine::HealthOfMembers() const {
  facts::Health health;
  health.healthy.reserve(physics_.members);
  for (const std::uint32_t node : health_.HealthyMembers(physics_)) health.healthy.push_back(core::NodeId{node});
  health.since = std::max(changed_at_, aftermath_until_);
  if (BrokenForSpread() == nullptr)
    health.spread_within = SpreadWithin(*plan_, {requests().sent, callers_.liveness.spans()});
  health.is_calm =
      !health.healthy.empty() && disturbances_ == 0 && (settling_ || health.healthy.size() == physics_.members);
  health.has_sound_quorum = physics_.HasSoundQuorum();
  health.members = physics_.members;
  health.undisturbed = [this] { return health_.Undisturbed(physics_); };
  health.is_cut = [this](core::NodeId from, core::NodeId to) {
    return physics_.network.IsCut(core::Number(from), core::Number(to));
  };
  health.undisturbed_since = [this](core::NodeId node) {
    return health_.disturbances().UndisturbedSince(core::Number(node));
  };
  health.link_since = [this](core::NodeId from, core::NodeId to) {
    return health_.disturbances().LinkSince(core::Number(from), core::Number(to));
  };
  health.lost_at = [this](core::NodeId a, core::NodeId b) {
    return health_.disturbances().LostAt(core::Number(a), core::Number(b));
  };
  health.messages = physics_.network.counts().sent;
  if (plan_->exports.applications > 0 && kOnceInOrder.is_met(*plan_))
    health.messages = physics_.network.SentByMembers();
  health.spans = callers_.liveness.spans();
  health.requests = requests().sent;
  return health;
}

void Engine::NoteLoss(std::uint32_t from, std::uint32_t to) {
  if (carried_ && carried_->is_query) return;  // its fate excuses no failed export
  health_.disturbances().NoteLoss(from, to, physics_.now);
}

void Engine::TellMishap(std::uint32_t from, std::uint32_t to) {
  waits_.Struck(carried_, from, to, physics_.network.TakeMishap(), physics_);
}

void Engine::NoteUnready(std::uint32_t from, std::uint32_t to) {
  const Culprit culprit = waits_.troubles().HindranceOf(to, physics_);
  if (culprit != Culprit::kNone) waits_.troubles().Note(from, culprit, physics_.now, physics_);
}

bool Engine::HasBroken(const Assumption& assumption) const {
  const Network& network = physics_.network;
  if (&assumption == &kWithinPromise) return promise_.exceeded_at().has_value();
  if (&assumption == &kNoGracefulStop) return promise_.has_had_stop();
  if (&assumption == &kShortQueues) return network.HadLongWait(LinkClass::kPeer);
  return network.HadLongWait(LinkClass::kClient) || network.HadLongWait(LinkClass::kExport);
}

std::vector<Exclusion> Engine::Lapsed() const {
  std::vector<Exclusion> lapsed;
  for (const Exclusion& exclusion : plan_->provisional) {
    if (HasBroken(*exclusion.broken)) lapsed.push_back(exclusion);
  }
  return lapsed;
}

const Assumption* Engine::BrokenForSpread() const {
  const Network& network = physics_.network;
  const bool had_long_wait = network.HadLongWait(LinkClass::kPeer) || network.HadLongWait(LinkClass::kClient) ||
                             network.HadLongWait(LinkClass::kExport);
  return plan_->peer.bandwidth != 0 && had_long_wait ? &kShortQueues : sim::BrokenForSpread(*plan_);
}

void Engine::TellPauses(NodeControl& control) {
  for (std::uint32_t node = 0; node < physics_.first_application(); ++node) {
    const bool is_paused = physics_.processes[node].pauses > 0;
    if (is_paused == (is_paused_[node] != 0)) continue;
    is_paused_[node] = is_paused ? 1 : 0;
    control.Tell(core::NodeId{node}, facts::PauseChanged{is_paused});
  }
}

}  // namespace sim
