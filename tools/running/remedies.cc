#include "tools/running/remedies.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <set>
#include <utility>

#include "protocols/core/params.h"
#include "sim/liveness/time_bounds.h"
#include "tools/binding/catalog.h"
#include "tools/running/timeouts.h"

namespace tools {
namespace remedies {
namespace {

using Settings = std::vector<std::string>;

Settings Those(std::initializer_list<std::pair<bool, std::string>> candidates) {
  Settings settings;
  for (const auto& [is_needed, setting] : candidates) {
    if (is_needed) settings.push_back(setting);
  }
  return settings;
}

// The links of callers are those of the cluster, unless the scenario gives them their own.
std::string PathOf(const sim::LinkPlan& link, const sim::Plan& plan) {
  sim::LinkPlan peer = plan.peer;
  peer.tcp = link.tcp;
  peer.duplicate = link.duplicate;
  return link == peer ? "cluster.network" : &link == &plan.client ? "cluster.clients" : "cluster.exports";
}

Settings WithoutLoss(const sim::LinkPlan& link, const sim::Plan& plan) {
  const std::string path = PathOf(link, plan);
  return Those({{link.loss != sim::Ratio{}, path + ".loss=0%"},
                {link.corrupt != sim::Ratio{}, path + ".corrupt=0%"},
                {link.loss_burst != sim::LossBurst{}, path + ".loss_burst="},
                {link.queue != 0 && link.overflow != sim::Overflow::kBackpressure, path + ".overflow=backpressure"}});
}

Settings WithoutBandwidth(const sim::LinkPlan& link, const sim::Plan& plan) {
  const std::string path = PathOf(link, plan);
  return Those({{link.bandwidth != 0, path + ".bandwidth="},
                {link.queue != 0, path + ".queue="},
                {link.overflow != sim::Overflow::kTail, path + ".overflow="}});
}

// The time that a packet may wait for its link grows with the timeouts, so they get a quarter more.
Settings LongerTimeouts(const Protocol& protocol, const sim::Plan& plan) {
  const core::Duration answer = sim::AnswerOf(plan).longest + plan.clock.timer_slack.Longest();
  sim::Plan longer = plan;
  LengthenTimeouts(protocol, plan.peer.bandwidth == 0 ? answer : answer + answer / 4, longer);
  Settings settings;
  for (const core::Parameter& parameter : longer.config) {
    const auto before = std::ranges::find(plan.config, parameter.key, &core::Parameter::key);
    if (before == plan.config.end() || before->value != parameter.value)
      settings.push_back("cluster.config." + parameter.key + "=" + parameter.value);
  }
  return settings;
}

Settings MorePatience(const Protocol& protocol, sim::Plan plan) {
  plan.needs = protocol.needs(plan);
  const std::string timeout = core::FormatDuration(std::chrono::ceil<std::chrono::seconds>(sim::AnswerWithin(plan)));
  return {(plan.workload.clients > 0 ? "workload.timeout=" : "traces.exporter.timeout=") + timeout};
}

}  // namespace
}  // namespace remedies

std::vector<std::string> SettingsThatMeet(const sim::Assumption& assumption, const sim::Plan& plan) {
  using namespace sim;  // NOLINT(google-build-using-namespace): this is a list of that namespace's assumptions
  using remedies::Those;
  const auto is = [&assumption](const auto&... one) { return ((&assumption == &one) || ...); };
  const LinkPlan& of_callers = CallersLink(plan);
  if (is(kLosslessMembers, kBoundedLoss, kModerateLoss, kLightLoss)) return remedies::WithoutLoss(plan.peer, plan);
  if (is(kLightLossOfCallers) || (is(kPerfectLinksOfCallers) && of_callers.bandwidth == 0))
    return remedies::WithoutLoss(of_callers, plan);
  if (is(kShortQueues)) return remedies::WithoutBandwidth(plan.peer, plan);
  if (is(kShortQueuesOfCallers, kPerfectLinksOfCallers)) return remedies::WithoutBandwidth(of_callers, plan);
  if (is(kOnceInOrder)) {
    return Those({{!plan.peer.fifo, "cluster.network.fifo=true"},
                  {plan.peer.reorder != Ratio{}, "cluster.network.reorder=0%"},
                  {plan.peer.duplicate != Ratio{}, "cluster.network.duplicate=0%"}});
  }
  if (is(kSmallDrift)) return {"cluster.clock.drift=1%"};
  if (is(kSyncedDisks))
    return {plan.disk.write_back > core::Duration{} ? "cluster.disk.write_back=" : "cluster.disk.no_sync=false"};
  if (is(kProtectedDisks)) return {"cluster.disk.budget=quorum"};
  if (is(kNoOrders)) {
    return Those({{plan.workload.mix.changes != Ratio{}, "workload.changes=0%"},
                  {plan.workload.mix.transfers != Ratio{}, "workload.transfers=0%"}});
  }
  if (is(kCallersMoveOn)) {
    return Those({{plan.workload.sticky, "workload.sticky=false"},
                  {plan.regional_exports && plan.tiers.empty(), "traces.exporter.regional=false"}});
  }
  const auto protocol = Catalog().find(plan.protocol);
  if (protocol == Catalog().end() || !protocol->second.needs) return {};
  if (is(kPatientCallers, kAnswerBeforeTimeout)) return remedies::MorePatience(protocol->second, plan);
  if (is(kLongestAnswerInTime, kUsualAnswerInTime, kUsualAnswerWithinTwice))
    return remedies::LongerTimeouts(protocol->second, plan);
  return {};
}

Remedy BestRemedy(std::span<const sim::NotJudged> left_out, const sim::Plan& plan) {
  std::map<std::string, std::set<std::string>> wanted;  // by invariant; "" stands for an unknown setting
  for (const sim::NotJudged& one : left_out) {
    const remedies::Settings settings = SettingsThatMeet(*one.broken, plan);
    if (settings.empty()) wanted[one.invariant].insert("");
    wanted[one.invariant].insert(settings.begin(), settings.end());
  }
  const auto cost_of = [](const Remedy& remedy) {
    return std::pair(remedy.settings.size(), SIZE_MAX - remedy.invariants);
  };
  Remedy best;
  for (const auto& entry : wanted) {
    const std::set<std::string>& settings = entry.second;
    if (settings.contains("")) continue;
    const auto is_back = [&](const auto& other) { return std::ranges::includes(settings, other.second); };
    const Remedy remedy{{settings.begin(), settings.end()},
                        static_cast<std::size_t>(std::ranges::count_if(wanted, is_back))};
    if (best.invariants == 0 || cost_of(remedy) < cost_of(best)) best = remedy;
  }
  return best;
}

}  // namespace tools
