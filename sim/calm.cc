#include "sim/calm.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "sim/fault.h"
#include "sim/time_bounds.h"
#include "sim/timeliness.h"

namespace sim {
namespace {

bool MayHaveQueuesLeft(const Physics& physics) {
  for (std::size_t kind = 0; kind < FaultKinds().size(); ++kind) {
    if (physics.effects[kind] > 0 && FaultKinds()[kind]->traits.leaves_queues) return true;
  }
  return false;
}

bool HasPatientClients(const Plan& plan) {
  constexpr std::int64_t kRounds =
      3;  // a request may wait for the round before its own, and be resent after reordering
  const WorkloadPlan& workload = plan.workload;
  if (workload.sticky || IsLossy(plan.client) || plan.client.bandwidth != 0) return false;
  if (workload.clients > std::min<std::uint64_t>(plan.needs.room, plan.needs.clients.value_or(UINT32_MAX)))
    return false;
  return workload.timeout >= kRounds * RequestOf(plan).longest + plan.needs.request;
}

}  // namespace

bool CanBeCalm(const Plan& plan) {
  const OperationMix& mix = plan.workload.mix;
  return plan.workload.clients > 0 && mix.changes == Ratio{} && mix.transfers == Ratio{} &&
         plan.needs.obstacle.empty() && IsTimely(plan);
}

std::optional<facts::Calm> CalmAfter(core::TrueTime aftermath, const Plan& plan, const Physics& physics) {
  if (!CanBeCalm(plan) || MayHaveQueuesLeft(physics)) return std::nullopt;
  for (std::uint32_t node = 0; node < physics.members; ++node) {
    if (!physics.Intact(node)) return std::nullopt;
  }
  return facts::Calm{std::max(physics.now, aftermath) + plan.patience, plan.patience, physics.members,
                     HasPatientClients(plan)};
}

}  // namespace sim
