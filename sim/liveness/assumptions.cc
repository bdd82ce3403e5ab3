#include "sim/liveness/assumptions.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "protocols/core/params.h"
#include "sim/fault.h"
#include "sim/liveness/time_bounds.h"
#include "sim/plan.h"

namespace sim {
namespace assumptions {
namespace {

// How much this parameter of a fault may change the rate of a monotonic clock, in parts per billion.
std::uint64_t DriftByParameter(const FaultParameter& parameter, const std::vector<core::Parameter>& given) {
  const auto set = std::ranges::find(given, parameter.name, &core::Parameter::key);
  std::string_view value = set == given.end() ? parameter.fallback : set->value;
  if (parameter.steady != kMostDrift) return value == parameter.steady ? 0 : Ratio::kBillion;
  if (const std::size_t dots = value.find(".."); dots != std::string_view::npos) value.remove_prefix(dots + 2);
  return core::ParsePartsPerBillion(value).value_or(Ratio::kBillion);
}

// Faults of different kinds may affect the same clock.
std::uint64_t DriftOfPlan(const Plan& plan) {
  std::uint64_t sum = plan.clock.max_drift_ppb;
  for (const FaultKind* kind : FaultKinds()) {
    for (const FaultParameter& parameter : kind->parameters) {
      if (parameter.steady.empty()) continue;
      std::uint64_t most = 0;
      const auto look_at = [&](const auto& fault) {
        if (fault.kind == kind->name) most = std::max(most, DriftByParameter(parameter, fault.params));
      };
      std::ranges::for_each(plan.faults, look_at);
      if (plan.windows) std::ranges::for_each(*plan.windows, look_at);
      sum += most;
    }
  }
  return sum;
}

core::Duration AllowedAnswer(const Plan& plan) { return plan.needs.answer.value_or(core::Duration::max()); }
core::Duration UsualAnswer(const Plan& plan) { return AnswerOf(plan).typical + plan.clock.timer_slack.Longest(); }

}  // namespace
}  // namespace assumptions

bool MeetsAll(const Plan& plan, std::initializer_list<const Assumption*> assumptions) {
  return std::ranges::all_of(assumptions, [&](const Assumption* assumption) { return assumption->is_met(plan); });
}

constexpr Assumption kNotLeftOut{"not_left_out", "to be removed from expect.without", ""};

constexpr Assumption kSteadyConfig{"steady_config", "a run without the fault change_parameter",
                                   "An operator may change the parameter on which a promise rests.",
                                   [](const Plan& plan) { return Revisions(plan).empty(); }};

constexpr Assumption kNoObstacle{"no_obstacle", "a cluster.config that allows progress on any network",
                                 "With too narrow a range of election timeouts, votes may split without end.",
                                 [](const Plan& plan) { return plan.needs.obstacle.empty(); }};

constexpr Assumption kKnownRecoveryTimeout{"known_recovery_timeout", "a protocol that states its RecoveryTimeout",
                                           "The bounds are multiples of that timeout.",
                                           [](const Plan& plan) { return plan.patience > core::Duration{}; }};

constexpr Assumption kAtMost64Members{"at_most_64_members", "at most 64 cluster.nodes",
                                      "A look at the cluster takes cubic time in the worst case.",
                                      [](const Plan& plan) { return plan.nodes <= 64; }};

constexpr Assumption kNoTiers{"no_tiers", "a run without traces.tiers",
                              "Tiers send requests that carry no span, so the cluster is never known to be idle.",
                              [](const Plan& plan) { return plan.tiers.empty(); }};

constexpr Assumption kSyncedDisks{"synced_disks", "cluster.disk.sync",
                                  "A node that forgets its promises is no correct member.",
                                  [](const Plan& plan) { return plan.disk.sync; }};

constexpr Assumption kProtectedDisks{"protected_disks", "a cluster.disk.budget that protects a quorum",
                                     "A cluster may rightly stop, or forget a lease, once most disks are damaged.",
                                     [](const Plan& plan) { return plan.disk.budget != DiskBudget::kUnrestricted; }};

constexpr Assumption kSmallDrift{"small_drift", "a cluster.clock.drift of at most 10 %",
                                 "Timeouts have that margin, and a quicker clock lets them expire early.",
                                 [](const Plan& plan) { return plan.clock.max_drift_ppb <= Ratio::kBillion / 10; }};

constexpr Assumption kDriftWithinLease{
    "drift_within_lease", "clocks that drift no more than the protocol allows for, faults included",
    "A lease is measured on two clocks.", [](const Plan& plan) {
      constexpr std::uint64_t kBillionthsPerMillionth = 1000;
      return assumptions::DriftOfPlan(plan) <= plan.needs.drift.value_or(0) * kBillionthsPerMillionth;
    }};

constexpr Assumption kLosslessMembers{"lossless_members", "links between members without cluster.network.loss",
                                      "One lost heartbeat may rightly depose a leader, or exclude a member.",
                                      [](const Plan& plan) { return !IsLossy(plan.peer); }};

constexpr Assumption kBoundedLoss{"bounded_loss", "a cluster.network.loss that lets some exchanges through",
                                  "No bound exists if even a thousand attempts may all fail.",
                                  [](const Plan& plan) { return AttemptsUnderLoss(plan.peer) > 0; }};

constexpr Assumption kNoBandwidth{"no_bandwidth", "links between members without cluster.network.bandwidth",
                                  "With a bandwidth, the delay depends on the load.",
                                  [](const Plan& plan) { return plan.peer.bandwidth == 0; }};

constexpr Assumption kOnceInOrder{
    "once_in_order", "links that deliver each packet once and in order, as with cluster.network.fifo",
    "A pipeline repeats all entries behind one that was overtaken (Ongaro's thesis, §10.2.2).", [](const Plan& plan) {
      const LinkPlan& link = plan.peer;
      const bool is_constant = link.latency.shape == Latency::Shape::kConstant && link.jitter == core::Duration{} &&
                               plan.region_links.empty();
      return (link.fifo || is_constant) && link.reorder == Ratio{} && link.duplicate == Ratio{} &&
             plan.client.duplicate == Ratio{};
    }};

constexpr Assumption kLongestAnswerInTime{
    "longest_answer_in_time", "timeouts in cluster.config that allow for the longest round trip and its two syncs",
    "One late heartbeat may rightly depose a leader.", [](const Plan& plan) {
      const core::Duration allowed = plan.answer_within.value_or(assumptions::AllowedAnswer(plan));
      return AnswerOf(plan).longest + plan.clock.timer_slack.Longest() <= allowed;
    }};

constexpr Assumption kUsualAnswerInTime{
    "usual_answer_in_time", "timeouts in cluster.config that allow for a usual round trip and its two syncs",
    "Shorter timeouts abort healthy operations again and again.",
    [](const Plan& plan) { return assumptions::UsualAnswer(plan) <= assumptions::AllowedAnswer(plan); }};

constexpr Assumption kUsualAnswerWithinTwice{
    "usual_answer_within_twice", "timeouts in cluster.config that allow for half of a usual round trip and its syncs",
    "With shorter timeouts, no leader stays for long.",
    [](const Plan& plan) { return assumptions::UsualAnswer(plan) / 2 <= assumptions::AllowedAnswer(plan); }};

// The shortest silence that a view allows is two heartbeats.
constexpr Assumption kSyncWithinSilence{
    "sync_within_silence", "a cluster.disk.sync_latency within the silence that a view allows",
    "A sync holds all of a member's messages, so a view rightly excludes a member for one slow sync.",
    [](const Plan& plan) {
      const core::Needs& needs = plan.needs;
      return !needs.minority_stops || !needs.answer || plan.disk.sync_latency.Longest() <= 2 * *needs.answer;
    }};

constexpr Assumption kNoCollectors{"no_collectors", "clients instead of traces",
                                   "An export only writes, and returns no value.",
                                   [](const Plan& plan) { return plan.hops.empty(); }, Assumption::Of::kKindOfRun};

constexpr Assumption kClients{"clients", "workload.clients", "Only a client's request shows whether a node serves.",
                              [](const Plan& plan) { return plan.workload.clients > 0; }, Assumption::Of::kKindOfRun};

constexpr Assumption kNoOrders{"no_orders", "clients without workload.changes and workload.transfers",
                               "A change of the members or of the leader rightly fails requests.",
                               [](const Plan& plan) {
                                 const OperationMix& mix = plan.workload.mix;
                                 return !plan.elects || (mix.changes == Ratio{} && mix.transfers == Ratio{});
                               }};

constexpr Assumption kLosslessCallers{"lossless_callers", "links to the callers without loss",
                                      "A lost request fails through no fault of its node.",
                                      [](const Plan& plan) { return !IsLossy(plan.client); }};

constexpr Assumption kNoCallersBandwidth{"no_callers_bandwidth", "links to the callers without a bandwidth",
                                         "With a bandwidth, the delay depends on the load.",
                                         [](const Plan& plan) { return plan.client.bandwidth == 0; }};

constexpr Assumption kRoomForCallers{
    "room_for_callers", "no more callers than cluster.config has sessions and room for",
    "Further callers wait, or evict the sessions of others.", [](const Plan& plan) {
      return plan.workload.clients <= std::min<std::uint64_t>(plan.needs.room, plan.needs.clients.value_or(UINT32_MAX));
    }};

constexpr Assumption kPatientCallers{
    "patient_callers", "callers whose timeout allows for three whole requests",
    "A request may wait for the round before its own, and be resent after it was overtaken.",
    [](const Plan& plan) { return plan.workload.timeout >= 3 * RequestOf(plan).longest + plan.needs.request; }};

constexpr Assumption kAnswerBeforeTimeout{
    "answer_before_timeout", "callers whose timeout allows for three whole requests and two heartbeats",
    "A message that is overtaken may have to wait for a heartbeat, on the way to the leader and back.",
    [](const Plan& plan) { return plan.workload.timeout >= AnswerWithin(plan); }};

constexpr Assumption kCallersMoveOn{"callers_move_on", "clients without workload.sticky",
                                    "A client that stays with a removed or lagging member rightly keeps failing.",
                                    [](const Plan& plan) { return !plan.workload.sticky; }};

}  // namespace sim
