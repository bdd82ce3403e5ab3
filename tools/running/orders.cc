#include "tools/running/orders.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "protocols/core/support/nearest.h"
#include "sim/faults/fault.h"
#include "sim/faults/targets.h"
#include "tools/binding/registries.h"

namespace tools {
namespace {

// Checks the new value only if the plan's own configuration is valid.
OrderProblem CheckChange(const Protocol& protocol, sim::Plan plan, const core::Parameter& changed) {
  constexpr const char* kField = "params.set";
  if (changed.key.empty()) return {kField, "want a parameter and its new value, as in \"election_timeout=1s..2s\""};
  const std::vector<std::string> names = Names(protocol.parameters);
  if (std::find(names.begin(), names.end(), changed.key) == names.end())
    return {kField,
            "no parameter of " + protocol.name + " \"" + changed.key + "\"" + core::DidYouMean(changed.key, names)};
  if (!protocol.check || !protocol.check(plan).ok()) return {};
  std::erase_if(plan.config, [&](const core::Parameter& given) { return given.key == changed.key; });
  plan.config.push_back(changed);
  const absl::Status status = protocol.check(plan);
  if (status.ok()) return {};
  std::string text(status.message());
  constexpr std::string_view kOfCluster = "cluster.config.";  // wrong path here: the operator sets the value
  if (text.starts_with(kOfCluster)) text.erase(0, kOfCluster.size());
  return {kField, std::move(text)};
}

}  // namespace

OrderProblem CheckOrder(const Protocol& protocol, const Vocabulary& known, const sim::Plan& plan,
                        const std::string& kind, const std::vector<std::string>& targets,
                        const std::vector<core::Parameter>& params) {
  const sim::FaultKind& fault = *sim::FaultKinds()[static_cast<std::size_t>(sim::FindFaultKind(kind))];
  if (fault.traits.needs_programs) return {"kind", kind + " needs cluster.programs"};
  if (fault.order) {
    std::string refusal =
        protocol.refuses ? protocol.refuses(plan, *fault.order) : protocol.name + " accepts no operator commands";
    if (!refusal.empty()) return {"kind", std::move(refusal)};
  }
  const bool has_leaders = std::count(known.facts.begin(), known.facts.end(), "LeaderElected") > 0;
  if (sim::FollowsLeader(targets) && !has_leaders) return {"targets", protocol.name + " elects no leader to follow"};
  const std::optional<core::Parameter> changed = sim::SettingOf(fault, params);
  return changed ? CheckChange(protocol, plan, *changed) : OrderProblem{};
}

}  // namespace tools
