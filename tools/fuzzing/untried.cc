#include "tools/fuzzing/untried.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/faults/fault.h"

namespace tools {

std::optional<Untried> UntriedBy(const Experiment& experiment) {
  const scenarios::Scenario& scenario = experiment.scenario.proto;
  if (scenario.has_swarm() || !experiment.protocol->ways.has_handlers) return std::nullopt;
  Untried untried;
  for (const sim::FaultKind* kind : sim::FaultKinds()) {
    const bool is_drawn = kind->traits.needs_traces ? scenario.has_traces() : kind->beyond.empty();
    if (is_drawn && std::ranges::count(experiment.scenario.plan.faults, kind->name, &sim::FaultPlan::kind) == 0)
      untried.faults.emplace_back(kind->name);
  }
  const auto add_if = [&](bool is_open, const char* path) {
    if (is_open) untried.settings.emplace_back(path);
  };
  const faultline::scenarios::Cluster& cluster = scenario.cluster();
  add_if(cluster.nodes() == 0 && !cluster.protocol().empty(), "cluster.nodes");
  add_if(static_cast<std::size_t>(cluster.config_size()) < experiment.protocol->parameters.size(), "cluster.config");
  add_if(cluster.network().latency().empty(), "cluster.network");
  add_if(cluster.disk().sync_latency().empty(), "cluster.disk");
  add_if(!cluster.has_clock(), "cluster.clock");
  add_if(true, scenario.has_traces() ? "traces" : "workload");
  add_if(scenario.run().order().empty(), "run.order");
  return untried;
}

std::string UntriedText(const Untried& untried, bool verbose) {
  std::string text = "  untried     only the seed changed; --explore also varies\n";
  const std::string indent(14, ' ');
  if (!untried.faults.empty()) {
    absl::StrAppend(&text, indent, untried.faults.size(),
                    untried.faults.size() == 1 ? " kind of fault" : " kinds of faults",
                    verbose ? ": " + absl::StrJoin(untried.faults, " ") : "", "\n");
  }
  return absl::StrCat(text, indent, "the defaults in ", absl::StrJoin(untried.settings, ", "), "\n");
}

}  // namespace tools
