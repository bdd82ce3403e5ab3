#include "sim/liveness/assumptions.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "protocols/core/params.h"
#include "sim/faults/fault.h"
#include "sim/liveness/health.h"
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

bool IsLight(const LinkPlan& link) {
  constexpr std::uint32_t kAttemptsAtTwoPercent = 9;
  const std::uint32_t attempts = AttemptsUnderLoss(link);
  return attempts > 0 && attempts <= kAttemptsAtTwoPercent;
}

}  // namespace
}  // namespace assumptions

const Assumption* FirstBroken(const Plan& plan, std::initializer_list<const Assumption*> assumptions) {
  const auto* const broken =
      std::ranges::find_if(assumptions, [&](const Assumption* one) { return !one->is_met(plan); });
  return broken == assumptions.end() ? nullptr : *broken;
}

bool MeetsAll(const Plan& plan, std::initializer_list<const Assumption*> assumptions) {
  return FirstBroken(plan, assumptions) == nullptr;
}

constexpr Assumption kNotLeftOut{"not_left_out", "to be absent from expect.without, to which --explore adds", ""};

constexpr Assumption kSteadyConfig{"steady_config", "a run without the fault change_parameter",
                                   "An operator may change the parameter on which a promise rests.",
                                   [](const Plan& plan) { return Revisions(plan).empty(); }};

constexpr Assumption kNoObstacle{"no_obstacle", "a cluster.config that allows progress on any network",
                                 "With too narrow a range of election timeouts, votes may split without end.",
                                 [](const Plan& plan) { return plan.needs.obstacle.empty(); }};

constexpr Assumption kKnownRecoveryTimeout{"known_recovery_timeout", "a protocol that states its RecoveryTimeout",
                                           "The bounds are multiples of that timeout.",
                                           [](const Plan& plan) { return plan.patience > core::Duration{}; }};

constexpr Assumption kNoTiers{"no_tiers", "a run without traces.tiers",
                              "Tiers send requests that carry no span, so the cluster is never known to be idle.",
                              [](const Plan& plan) { return plan.tiers.empty(); }, Assumption::Of::kKindOfRun};

constexpr Assumption kSyncedDisks{"synced_disks", "disks without cluster.disk.no_sync and write_back",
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

constexpr Assumption kLosslessMembers{
    "lossless_members", "links between members without cluster.network.loss, loss_burst, corrupt or a queue that drops",
    "Lost heartbeats may rightly depose a leader, and these rules count all elections and messages of a long time.",
    [](const Plan& plan) { return !IsLossy(plan.peer); }};

constexpr Assumption kBoundedLoss{"bounded_loss", "a cluster.network.loss that lets some exchanges through",
                                  "No bound exists if even a thousand attempts may all fail.",
                                  [](const Plan& plan) { return AttemptsUnderLoss(plan.peer) > 0; }};

constexpr Assumption kModerateLoss{
    "moderate_loss", "a cluster.network.loss of at most 5 %, without bursts",
    "With more loss, elections may fail more often than the bound allows for.", [](const Plan& plan) {
      constexpr std::uint64_t kMostLoss = Ratio::kBillion / 20;
      const LinkPlan& link = plan.peer;
      return link.loss_burst == LossBurst{} &&
             std::uint64_t{link.loss.parts_per_billion} + link.corrupt.parts_per_billion <= kMostLoss;
    }};

constexpr Assumption kLightLoss{
    "light_loss", "a cluster.network.loss of at most 2 %, corrupt packets included, and no long loss_burst",
    "A lost packet excuses the nodes at its ends, so with more loss nearly every failure would be excused.",
    [](const Plan& plan) { return assumptions::IsLight(plan.peer); }};

constexpr Assumption kShortQueues{
    "short_queues", "a cluster.network.bandwidth so far above the load that no packet waits long",
    "A queue delays packets without a bound. The bounds allow for a tenth of the time in which a member must answer.",
    [](const Plan& /*plan*/) { return true; }};

constexpr Assumption kOnceInOrder{
    "once_in_order", "links that deliver each packet once and in order, as with cluster.network.fifo",
    "A pipeline repeats all entries behind one that was overtaken (Ongaro's thesis, §10.2.2).", [](const Plan& plan) {
      const LinkPlan& link = plan.peer;
      const bool is_constant = link.latency.shape == Latency::Shape::kConstant && link.jitter == core::Duration{} &&
                               plan.region_links.empty();
      return (link.fifo || is_constant) && link.reorder == Ratio{} && link.duplicate == Ratio{} &&
             CallersLink(plan).duplicate == Ratio{};
    }};

constexpr Assumption kLongestAnswerInTime{
    "longest_answer_in_time", "timeouts in cluster.config that allow for the longest round trip and its two syncs",
    "One late heartbeat may rightly depose a leader.", [](const Plan& plan) {
      return QueuedAnswerOf(plan) + plan.clock.timer_slack.Longest() <= SlowestAllowedAnswer(plan);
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

constexpr Assumption kClients{"clients", "workload.clients", "Only a client's request shows whether a node serves.",
                              [](const Plan& plan) { return plan.workload.clients > 0; }, Assumption::Of::kKindOfRun};

constexpr Assumption kNoOrders{"no_orders", "clients without workload.changes and workload.transfers",
                               "A change of the members or of the leader rightly fails requests.",
                               [](const Plan& plan) {
                                 const OperationMix& mix = plan.workload.mix;
                                 return !plan.elects || (mix.changes == Ratio{} && mix.transfers == Ratio{});
                               }};

constexpr Assumption kCallers{"callers", "workload.clients or traces",
                              "An idle cluster has no load to be steady under.",
                              [](const Plan& plan) { return CallersOf(plan) > 0; }, Assumption::Of::kKindOfRun};

constexpr Assumption kDirectCallers{
    "direct_callers", "callers that ask the cluster, and not traces.tiers",
    "A tier's collector has many exports in flight at one node, so one slow sync fails them all.",
    [](const Plan& plan) { return plan.tiers.empty(); }, Assumption::Of::kKindOfRun};

constexpr Assumption kLightLossOfCallers{
    "light_loss_of_callers", "a loss of at most 2 % on the links of the callers",
    "A lost packet excuses a failed request, so with more loss nearly every failure would be excused.",
    [](const Plan& plan) { return assumptions::IsLight(CallersLink(plan)); }};

constexpr Assumption kShortQueuesOfCallers{
    "short_queues_of_callers", "links of the callers with so much bandwidth that no packet waits long",
    "A request that waits for its link may time out through no fault of its node.",
    [](const Plan& /*plan*/) { return true; }};

constexpr Assumption kPerfectLinksOfCallers{
    "perfect_links_of_callers", "links of the callers that lose no packet and have no bandwidth",
    "The rule counts every failed request, and has no excuse for a lost or queued packet.",
    [](const Plan& plan) { return !IsLossy(CallersLink(plan)) && CallersLink(plan).bandwidth == 0; }};

constexpr Assumption kFewEndpoints{
    "few_endpoints", "at most 256 nodes and callers, or no faults",
    "With more, the search for a connected majority would take too long.", [](const Plan& plan) {
      std::uint32_t endpoints = plan.nodes + CallersOf(plan);
      for (const TierPlan& tier : plan.tiers) endpoints += tier.nodes;
      return endpoints <= Health::kMostEndpoints || (plan.windows ? plan.windows->empty() : plan.faults.empty());
    }};

constexpr Assumption kRoomForCallers{
    "room_for_callers", "no more callers than cluster.config has sessions and room for",
    "Further callers wait, or evict the sessions of others.", [](const Plan& plan) {
      return CallersOf(plan) <= std::min<std::uint64_t>(plan.needs.room, plan.needs.clients.value_or(UINT32_MAX));
    }};

constexpr Assumption kPatientCallers{
    "patient_callers", "callers whose timeout allows for three whole requests",
    "A request may wait for the round before its own, and be resent after it was overtaken.",
    [](const Plan& plan) { return CallersTimeout(plan) >= 3 * QueuedRequestOf(plan) + plan.needs.request; }};

constexpr Assumption kAnswerBeforeTimeout{
    "answer_before_timeout",
    "callers whose timeout allows for three whole requests, and for heartbeats that repair a loss",
    "A message that is overtaken may have to wait for a heartbeat, on the way to the leader and back.",
    [](const Plan& plan) { return CallersTimeout(plan) >= AnswerWithin(plan); }};

constexpr Assumption kCallersMoveOn{"callers_move_on", "callers without workload.sticky or traces.exporter.regional",
                                    "A caller that stays with a removed or lagging member rightly keeps failing.",
                                    [](const Plan& plan) { return !plan.workload.sticky && !plan.regional_exports; }};

constexpr Assumption kWithinPromise{"within_promise", "no more crashed nodes than traces.readers.crashes allows",
                                    "A backend promises nothing after more crashes.",
                                    [](const Plan& /*plan*/) { return true; }};

constexpr Assumption kNoGracefulStop{"no_graceful_stop", "a run without a graceful stop, or a traces.readers.promise",
                                     "This backend's answers may lack the spans of a stopped node until it returns.",
                                     [](const Plan& /*plan*/) { return true; }};

}  // namespace sim
