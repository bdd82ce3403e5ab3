#include "tools/running/casting.h"

#include <algorithm>
#include <utility>

#include "scenarios/format/text.h"
#include "sim/faults/fault.h"
#include "sim/faults/targets.h"
#include "tools/running/orders.h"

namespace tools {
namespace {

bool Accepts(const Protocol& protocol, const sim::Plan& plan, const core::Parameter& parameter) {
  const auto known = std::find_if(protocol.parameters.begin(), protocol.parameters.end(),
                                  [&](const Parameter& each) { return each.name == parameter.key; });
  if (known == protocol.parameters.end()) return false;
  sim::Plan alone;
  alone.nodes = plan.nodes;
  alone.config = {parameter};
  return !protocol.check || protocol.check(alone).ok();
}

bool IsTyped(const std::string& key, const std::vector<std::string>& sets) {
  return std::any_of(sets.begin(), sets.end(),
                     [&](const std::string& set) { return set.starts_with("cluster.config." + key + "="); });
}

bool Knows(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

}  // namespace

absl::StatusOr<Experiment> CastFor(const std::string& protocol, const std::string& scenario,
                                   const std::vector<std::string>& sets) {
  return PrepareOn(protocol, scenario, sets, "");
}

absl::StatusOr<Experiment> PrepareOn(const std::string& protocol, const std::string& scenario,
                                     const std::vector<std::string>& sets, const std::string& traces) {
  if (protocol.empty()) {
    absl::StatusOr<scenarios::LoadedScenario> loaded = Load(scenario, sets, traces);
    if (absl::IsNotFound(loaded.status()) && Catalog().contains(scenario))
      return absl::NotFoundError(scenario + " is a protocol, not a scenario: write --protocol " + scenario);
    return loaded.ok() ? Prepare(*std::move(loaded), traces) : loaded.status();
  }
  std::vector<std::string> all = sets;
  all.push_back("cluster.protocol=" + protocol);
  absl::StatusOr<scenarios::LoadedScenario> cast = scenarios::LoadScenario(scenario, all, {}, !traces.empty());
  if (!cast.ok()) return cast.status();
  const absl::StatusOr<scenarios::LoadedScenario> own = scenarios::LoadScenario(scenario, {}, {}, !traces.empty());
  const Protocol* const known = FindProtocol(protocol);
  const bool names_another = own.ok() && !own->proto.cluster().protocol().empty() && own->plan.protocol != protocol;
  if (!names_another || known == nullptr) return Prepare(*std::move(cast), traces);
  scenarios::Scenario proto = cast->proto;
  auto& config = *proto.mutable_cluster()->mutable_config();
  config.erase(
      std::remove_if(config.begin(), config.end(),
                     [&](const auto& given) {
                       return !IsTyped(given.key(), sets) && !Accepts(*known, cast->plan, {given.key(), given.value()});
                     }),
      config.end());
  // The scenario guarantees that each invariant has something to check only on its own protocol.
  if (cast->plan.holds.empty()) proto.mutable_expect()->set_pooled(true);
  absl::StatusOr<scenarios::LoadedScenario> fitted = scenarios::Resolve(std::move(proto), cast->where, cast->origin);
  if (!fitted.ok()) return fitted.status();
  fitted->has_own_swarm = cast->has_own_swarm;
  fitted->is_pooled_to_explore = cast->is_pooled_to_explore && !cast->plan.holds.empty();
  absl::StatusOr<Experiment> experiment = Prepare(*std::move(fitted), traces);
  for (const core::Parameter& given : cast->plan.config) {
    if (!experiment.ok() || std::ranges::count(experiment->scenario.plan.config, given) > 0) continue;
    experiment->notes.push_back({"cluster.config." + given.key, "is left out: " + protocol + " does not take it"});
  }
  return experiment;
}

std::string WhyNotPlayedBy(const Protocol& protocol, const scenarios::LoadedScenario& scenario) {
  if (scenario.traces && !protocol.collect) return "it carries no collectors";
  const bool may_draw_traces = scenario.proto.has_swarm() && !scenario.proto.has_workload();
  if (!scenario.traces && !protocol.run && !may_draw_traces) return "it serves no clients";
  faultline::scenarios::Expect limits = scenario.proto.expect();
  limits.clear_pooled();
  const auto first = Catalog().find(scenario.plan.protocol);
  const bool is_own_hidden = first != Catalog().end() && HidesStore(first->second);
  if ((HidesStore(protocol) || is_own_hidden) && protocol.name != scenario.plan.protocol && limits.ByteSizeLong() > 0)
    return "the scenario's expectations rest on the promises of another backend";
  if (scenario.plan.readers && !protocol.answers_queries) return "it has no store that can be queried";
  if (scenario.plan.protocol == scenarios::kPlainBackend && protocol.name != scenarios::kPlainBackend)
    return "the scenario has a plain backend";
  // Timeouts, faults and expectations of a scenario suit one kind of request.
  const auto own = Catalog().find(scenario.plan.protocol);
  if (!scenario.proto.has_swarm() && own != Catalog().end() && own->second.workload != protocol.workload)
    return "it serves a different kind of request";
  if (protocol.known_bad && protocol.name != scenario.plan.protocol) return "it is known to break";
  // Such a scenario breaks an assumption of every protocol, and lists the protocols that then show its violation.
  const auto& expect = scenario.proto.expect();
  const std::vector<std::string> meant(expect.protocols().begin(), expect.protocols().end());
  if (!expect.violates().empty() && !meant.empty() && !Knows(meant, protocol.name))
    return "the scenario expects a violation of other protocols only";
  const Vocabulary& known = scenario.traces ? protocol.of_collectors : protocol.of_clients;
  for (const auto& tier : scenario.proto.traces().tiers()) {
    if (tier.has_assemble() && tier.nodes() > 1 && !HasLog(protocol))
      return "it has no replicated log for decisions about traces";
  }
  for (const sim::FaultPlan& fault : scenario.plan.faults) {
    if (sim::FindFaultKind(fault.kind) >= 0) {
      const OrderProblem problem = CheckOrder(protocol, known, scenario.plan, fault.kind, fault.targets, fault.params);
      if (!problem.field.empty()) return problem.text;
    }
    for (const auto& [key, value] : fault.params) {
      if (key == sim::kMessageParameter.name && !value.empty() && value != sim::kAnyMessage &&
          !Knows(known.messages, value))
        return "this protocol has no message " + value;
    }
    for (const std::string& target : fault.targets) {
      const std::optional<std::string> state = sim::StateOfTarget(target);
      if (state && !Knows(known.states, *state)) return "this protocol has no state " + *state;
    }
    if (!fault.when || Knows(known.facts, fault.when->what) ||
        sim::FindTriggerName(*fault.when, known.messages) != known.messages.end())
      continue;
    return "the trigger " + fault.when->what + " never occurs in this protocol";
  }
  return "";
}

}  // namespace tools
