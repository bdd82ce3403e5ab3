#include "sim/liveness/calm.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "sim/fault.h"
#include "sim/liveness/time_bounds.h"
#include "sim/timeliness.h"

namespace sim {
namespace {

// A pipeline repeats all entries behind one that was overtaken (Ongaro's thesis, §10.2.2).
bool DeliversOnceInOrder(const Plan& plan) {
  const LinkPlan& link = plan.peer;
  const bool is_constant =
      link.latency.shape == Latency::Shape::kConstant && link.jitter == core::Duration{} && plan.region_links.empty();
  return (link.fifo || is_constant) && link.reorder == Ratio{} && link.duplicate == Ratio{} &&
         plan.client.duplicate == Ratio{};
}

}  // namespace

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

bool HasPatientClients(const Plan& plan) { return !plan.workload.sticky && HasTimeForRequests(plan); }

bool HasTimeForRequests(const Plan& plan) {
  constexpr std::int64_t kRounds =
      3;  // a request may wait for the round before its own, and be resent after reordering
  const WorkloadPlan& workload = plan.workload;
  if (IsLossy(plan.client) || plan.client.bandwidth != 0) return false;
  if (workload.clients > std::min<std::uint64_t>(plan.needs.room, plan.needs.clients.value_or(UINT32_MAX)))
    return false;
  return workload.timeout >= kRounds * RequestOf(plan).longest + plan.needs.request;
}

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

bool HasMessageBudget(const Plan& plan) { return plan.needs.heartbeat > core::Duration{} && DeliversOnceInOrder(plan); }

facts::CalmEnded EndOfFirstCalm(std::uint64_t requests, const Plan& plan, const Physics& physics) {
  const bool has_applications = physics.network.nodes() > physics.members;
  if (has_applications || !HasMessageBudget(plan)) return {};
  const auto heartbeats = static_cast<std::uint64_t>(physics.now.time_since_epoch() / plan.needs.heartbeat);
  return {physics.network.counts().sent, requests, heartbeats};
}

}  // namespace sim
