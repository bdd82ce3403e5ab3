#include "sim/liveness/calm.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "sim/faults/fault.h"
#include "sim/liveness/assumptions.h"
#include "sim/liveness/time_bounds.h"
#include "sim/liveness/timeliness.h"

namespace sim {

bool MayHaveQueuesLeft(const Physics& physics) {
  static const std::vector<std::size_t> kLeaving = [] {
    std::vector<std::size_t> kinds;
    for (std::size_t kind = 0; kind < FaultKinds().size(); ++kind) {
      if (FaultKinds()[kind]->traits.leaves_queues) kinds.push_back(kind);
    }
    return kinds;
  }();
  return std::ranges::any_of(kLeaving, [&](std::size_t kind) { return physics.effects[kind] > 0; });
}

bool CanBeCalm(const Plan& plan) { return MeetsAll(plan, {&kCallers, &kNoOrders, &kNoObstacle}) && IsTimely(plan); }

const Assumption* BrokenForServedShare(const Plan& plan) {
  return FirstBroken(plan, {&kPerfectLinksOfCallers, &kCallersMoveOn, &kRoomForCallers, &kPatientCallers});
}

std::optional<facts::Calm> CalmAfter(core::TrueTime aftermath, const Plan& plan, const Physics& physics) {
  if (!CanBeCalm(plan) || MayHaveQueuesLeft(physics)) return std::nullopt;
  for (std::uint32_t node = 0; node < physics.members; ++node) {
    if (!physics.Intact(node)) return std::nullopt;
  }
  const bool has_patient_callers = BrokenForServedShare(plan) == nullptr;
  return facts::Calm{std::max(physics.now, aftermath) + plan.patience, plan.patience, physics.members,
                     has_patient_callers};
}

facts::CalmEnded EndOfFirstCalm(std::uint64_t requests, const Plan& plan, const Physics& physics) {
  const bool has_applications = physics.network.nodes() > physics.members;
  if (has_applications || plan.needs.heartbeat == core::Duration{} || !kOnceInOrder.is_met(plan)) return {};
  const auto heartbeats = static_cast<std::uint64_t>(physics.now.time_since_epoch() / plan.needs.heartbeat);
  return {physics.network.counts().sent, requests, heartbeats};
}

}  // namespace sim
