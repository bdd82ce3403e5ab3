#include "tools/binding/promises.h"

#include <cstdint>

#include "sim/fault.h"
#include "sim/liveness/calm.h"
#include "sim/liveness/time_bounds.h"
#include "sim/timeliness.h"

namespace tools {
namespace {

// Whether the protocol's timeouts suit the delays between members. A rare late heartbeat does too little to matter.
bool HasTimeForAnswers(const sim::Plan& plan, int allowance = 1) {
  constexpr std::uint32_t kMostDriftPerBillion = 100'000'000;  // as for a stable leader
  const core::Duration answer = sim::AnswerOf(plan).typical + plan.clock.timer_slack.Longest();
  return answer / allowance <= plan.needs.answer.value_or(core::Duration::max()) &&
         plan.clock.max_drift_ppb <= kMostDriftPerBillion && plan.peer.bandwidth == 0;
}
bool HasTimelyMembers(const sim::Plan& plan) { return HasTimeForAnswers(plan) && !sim::IsLossy(plan.peer); }

// A sync holds all of a member's messages, so even one rare slow sync silences it. A view then rightly excludes that
// member. The shortest silence that a view allows is two heartbeats.
bool MayBeExcludedForSync(const sim::Plan& plan) {
  return plan.needs.minority_stops && plan.needs.answer && plan.disk.sync_latency.Longest() > 2 * *plan.needs.answer;
}

// An operator may change the parameter on which a promise rests.
bool HasSteadyConfig(const sim::Plan& plan) { return sim::Revisions(plan).empty() && plan.needs.obstacle.empty(); }

// A change of members or of the leader rightly fails requests.
bool PromisesEveryMember(const sim::Plan& plan) {
  if (!plan.needs.every_member_serves || !plan.disk.sync || !sim::HasPatientClients(plan)) return false;
  const sim::OperationMix& mix = plan.workload.mix;
  const bool has_orders = plan.elects && (mix.changes != sim::Ratio{} || mix.transfers != sim::Ratio{});
  return !has_orders && HasTimelyMembers(plan);
}

void AddPromisesOfService(const sim::Plan& plan, std::vector<Promise>& promises) {
  if (plan.needs.minority_serves && sim::HasTimeForRequests(plan)) promises.emplace_back(facts::MinorityServes{});
  if (plan.needs.minority_stops && plan.patience > core::Duration{} && plan.disk.sync && HasTimelyMembers(plan))
    promises.emplace_back(facts::MinorityStops{plan.patience});
  const bool has_plain_links = !sim::IsLossy(plan.client) && plan.client.bandwidth == 0;
  if (plan.needs.is_prompt && has_plain_links)
    promises.emplace_back(facts::RefusalsPromised{sim::DeliveryWithin(plan)});
  if (!PromisesEveryMember(plan)) return;
  promises.emplace_back(facts::EveryMemberServes{plan.patience});
  if (plan.needs.is_prompt && plan.workload.timeout >= sim::AnswerWithin(plan))
    promises.emplace_back(facts::AnswersPromised{plan.patience, sim::AnswerWithin(plan)});
}

// Their invariants look at the cluster about once in a recovery timeout. A look takes cubic time in the worst case.
void AddPromisesOfPace(const sim::Plan& plan, std::vector<Promise>& promises) {
  constexpr std::uint32_t kMostMembers = 64;
  const core::Needs& needs = plan.needs;
  const core::Duration recovery = plan.patience;
  if (plan.nodes > kMostMembers || recovery == core::Duration{} || !plan.disk.sync) return;
  const bool has_bound = sim::AttemptsUnderLoss(plan.peer) > 0;
  // Catching up is owed only under a steady leader, so slow answers may cause an election now and then.
  constexpr int kAllowanceUnderLeader = 2;
  if (needs.catch_up_batch > 0 && has_bound && HasTimeForAnswers(plan, kAllowanceUnderLeader))
    promises.emplace_back(sim::CatchUpBounds(plan));
  if (!HasTimeForAnswers(plan)) return;
  if (needs.resists_disruption && sim::IsTimely(plan)) promises.emplace_back(facts::LeaderKept{recovery});
  if (needs.catch_up_batch > 0 && sim::IsTimely(plan) && sim::HasMessageBudget(plan))
    promises.emplace_back(facts::MessageBudget{recovery, needs.heartbeat});
  if (!has_bound) return;
  if (needs.exchanges_updates) promises.emplace_back(facts::SpreadPromised{recovery, sim::ExchangeWithin(plan)});
  if (needs.probe > core::Duration{}) promises.emplace_back(sim::DetectionBounds(plan));
  if (!needs.is_prompt || MayBeExcludedForSync(plan)) return;
  promises.emplace_back(facts::RecoveryPromised{recovery, sim::FinishWithin(plan)});
  if (!sim::IsLossy(plan.peer)) promises.emplace_back(facts::PromptnessPromised{recovery, sim::AnswerOf(plan).longest});
}

}  // namespace

std::vector<Promise> PromisesOf(const sim::Plan& plan) {
  std::vector<Promise> promises;
  if (plan.needs.reads_own_copy) promises.emplace_back(facts::OwnCopyRead{});
  if (!HasSteadyConfig(plan)) return promises;
  AddPromisesOfService(plan, promises);
  AddPromisesOfPace(plan, promises);
  return promises;
}

}  // namespace tools
