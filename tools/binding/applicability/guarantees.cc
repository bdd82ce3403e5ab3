#include "tools/binding/applicability/guarantees.h"

#include <algorithm>
#include <initializer_list>

#include "protocols/core/facts/coordination_facts.h"
#include "protocols/core/facts/read_facts.h"
#include "sim/liveness/time_bounds.h"

namespace tools {
namespace guarantees {
namespace {

using invariants::TagOf;
using sim::Plan;
using List = std::vector<const sim::Assumption*>;

List All(std::initializer_list<List> lists) {
  List all;
  for (const List& list : lists) {
    for (const sim::Assumption* assumption : list) {
      if (std::ranges::count(all, assumption) == 0) all.push_back(assumption);
    }
  }
  return all;
}

// A member passes an export on to its leader only once, but the network may deliver that packet twice.
Bounds ExecutionsOf(const Plan& plan) {
  const auto duplicates = [](const auto& fault) { return fault.kind == "packet_duplication"; };
  const bool has_fault =
      plan.windows ? std::ranges::any_of(*plan.windows, duplicates) : std::ranges::any_of(plan.faults, duplicates);
  const bool may_duplicate = has_fault || plan.peer.duplicate != sim::Ratio{};
  return facts::ExecutionsBounded{may_duplicate && !plan.needs.exchanges_updates ? 2U : 1U};
}

std::vector<Guarantee> Table() {
  using namespace sim;  // NOLINT(google-build-using-namespace): the table is a list of that namespace's assumptions
  const List steady{&kSteadyConfig, &kNoObstacle};
  const List paced = All({steady, {&kKnownRecoveryTimeout, &kSyncedDisks}});
  const List in_time{&kSmallDrift, &kShortQueues, &kUsualAnswerInTime};
  const List always_in_time{&kSmallDrift, &kShortQueues, &kLongestAnswerInTime};
  const List timely = All({{&kNoTiers, &kSteadyConfig, &kLosslessMembers}, always_in_time});
  const List plain_callers{&kDirectCallers, &kLightLossOfCallers, &kShortQueuesOfCallers};
  const List patient_callers = All({plain_callers, {&kRoomForCallers, &kPatientCallers}});
  const List served_by_all =
      All({steady, {&kSyncedDisks, &kLightLoss}, in_time, patient_callers, {&kCallersMoveOn, &kNoOrders}});
  const List recovering = All({paced, in_time, {&kBoundedLoss, &kSyncWithinSilence}});
  const List kept_data{&kSyncedDisks, &kProtectedDisks};
  const auto is_prompt = [](const Plan& plan) { return plan.needs.is_prompt; };
  // A failure detector has no leader to keep, but owes its accuracy on the same timely network.
  static constexpr auto kIsStable = [](const Plan& plan) {
    return plan.answer_within || (plan.needs.keeps_leader && plan.needs.answer);
  };

  return {
      {.fact = TagOf<facts::OwnCopyRead>(),
       .is_stated = [](const Plan& plan) { return plan.needs.reads_own_copy; },
       .assumes = {},
       .bounds = [](const Plan& /*plan*/) -> Bounds { return facts::OwnCopyRead{}; }},
      {.fact = TagOf<facts::MinorityServes>(),
       .is_stated = [](const Plan& plan) { return plan.needs.minority_serves; },
       .assumes = All({steady, patient_callers}),
       .bounds = [](const Plan& /*plan*/) -> Bounds { return facts::MinorityServes{}; }},
      {.fact = TagOf<facts::MinorityStops>(),
       .is_stated = [](const Plan& plan) { return plan.needs.minority_stops; },
       .assumes = All({steady, {&kKnownRecoveryTimeout, &kSyncedDisks, &kLightLoss}, in_time}),
       .bounds = [](const Plan& plan) -> Bounds { return facts::MinorityStops{plan.patience}; }},
      {.fact = TagOf<facts::RefusalsPromised>(),
       .is_stated = is_prompt,
       .assumes = All({steady, plain_callers}),
       .bounds = [](const Plan& plan) -> Bounds { return facts::RefusalsPromised{DeliveryWithin(plan)}; }},
      {.fact = TagOf<facts::EveryMemberServes>(),
       .is_stated = [](const Plan& plan) { return plan.needs.every_member_serves; },
       .assumes = served_by_all,
       .bounds = [](const Plan& plan) -> Bounds {
         return facts::EveryMemberServes{plan.patience, AttemptsOfRequest(plan)};
       }},
      {.fact = TagOf<facts::AnswersPromised>(),
       .is_stated = [](const Plan& plan) { return plan.needs.every_member_serves && plan.needs.is_prompt; },
       .assumes = All({served_by_all, {&kAnswerBeforeTimeout}}),
       .bounds = [](const Plan& plan) -> Bounds {
         return facts::AnswersPromised{plan.patience, AnswerWithin(plan)};
       }},
      {.fact = TagOf<facts::CatchUpPromised>(),
       .is_stated = [](const Plan& plan) { return plan.needs.catch_up_batch > 0; },
       .assumes = All({paced, {&kBoundedLoss, &kSmallDrift, &kShortQueues, &kUsualAnswerWithinTwice}}),
       .bounds = [](const Plan& plan) -> Bounds { return CatchUpBounds(plan); }},
      {.fact = TagOf<facts::LeaderKept>(),
       .is_stated = [](const Plan& plan) { return plan.needs.resists_disruption && kIsStable(plan); },
       .assumes = All({paced, always_in_time, {&kLightLoss}}),
       .bounds = [](const Plan& plan) -> Bounds { return facts::LeaderKept{plan.patience}; }},
      {.fact = TagOf<facts::MessageBudget>(),
       .is_stated =
           [](const Plan& plan) {
             return plan.needs.catch_up_batch > 0 && plan.needs.heartbeat > core::Duration{} && kIsStable(plan);
           },
       .assumes = All({paced, timely, {&kOnceInOrder}}),
       .bounds = [](const Plan& plan) -> Bounds {
         return facts::MessageBudget{plan.patience, plan.needs.heartbeat};
       }},
      {.fact = TagOf<facts::SpreadPromised>(),
       .is_stated = [](const Plan& plan) { return plan.needs.exchanges_updates; },
       .assumes = All({paced, in_time, {&kBoundedLoss}}),
       .bounds = [](const Plan& plan) -> Bounds {
         return facts::SpreadPromised{plan.patience, ExchangeWithin(plan), FetchingSpan(plan)};
       }},
      {.fact = TagOf<facts::DetectionPromised>(),
       .is_stated = [](const Plan& plan) { return plan.needs.probe > core::Duration{}; },
       .assumes = All({paced, in_time, {&kBoundedLoss}}),
       .bounds = [](const Plan& plan) -> Bounds { return DetectionBounds(plan); }},
      {.fact = TagOf<facts::RecoveryPromised>(),
       .is_stated = is_prompt,
       .assumes = recovering,
       .bounds = [](const Plan& plan) -> Bounds {
         return facts::RecoveryPromised{plan.patience, FinishWithin(plan), FetchingSpan(plan)};
       }},
      {.fact = TagOf<facts::PromptnessPromised>(),
       .is_stated = is_prompt,
       .assumes = All({recovering, {&kLightLoss}}),
       .bounds = [](const Plan& plan) -> Bounds {
         return facts::PromptnessPromised{plan.patience, QueuedAnswerOf(plan)};
       }},
      // A protocol that is not prompt may pass an export on again after a timeout of its own.
      {.fact = TagOf<facts::ExecutionsBounded>(), .is_stated = is_prompt, .assumes = {}, .bounds = ExecutionsOf},
      {.fact = TagOf<facts::Timely>(), .is_stated = kIsStable, .assumes = timely},
      {.fact = TagOf<facts::Calm>(),
       .is_stated = kIsStable,
       .assumes = All({steady, kept_data, timely, {&kCallers, &kNoOrders}})},
      {.fact = TagOf<facts::LeasesHold>(),
       .is_stated = [](const Plan& plan) { return plan.needs.drift.has_value(); },
       .assumes = All({kept_data, {&kDriftWithinLease, &kSteadyConfig}})},
      {.fact = TagOf<facts::CounterAccessed>(),
       .is_stated = [](const Plan& /*plan*/) { return true; },
       .assumes = kept_data},
  };
}

}  // namespace
}  // namespace guarantees

const std::vector<Guarantee>& Guarantees() {
  static const std::vector<Guarantee> kTable = guarantees::Table();
  return kTable;
}

std::vector<const sim::Assumption*> AssumptionsOf(const invariants::Invariant& invariant) {
  const std::vector<invariants::FactTag> needed = invariant.make()->Facts();
  guarantees::List all;
  for (const Guarantee& guarantee : Guarantees()) {
    if (std::ranges::count(needed, guarantee.fact) > 0) all = guarantees::All({all, guarantee.assumes});
  }
  return all;
}

}  // namespace tools
