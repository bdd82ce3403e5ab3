#include "tools/reports/comparing/pipeline_model.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/core/text.h"
#include "sim/programs/plan.h"
#include "tools/inputs/collector_config/findings.h"
#include "tools/inputs/collector_config/running.h"

namespace tools {
namespace {

using sim::programs::GroupPlan;

constexpr const char* kDeliveryOfPrograms = "trace-completeness";

std::vector<std::string> HostsOfNodes(const sim::Plan& plan, std::uint32_t first, std::uint32_t nodes) {
  std::vector<std::string> hosts;
  for (std::uint32_t node = first; node < first + nodes; ++node) {
    const std::vector<std::string>& names = plan.programs->machines.front().hosts[node];
    hosts.insert(hosts.end(), names.begin(), names.end());
    hosts.push_back(sim::programs::IpText(sim::programs::IpOf(node)));
  }
  return hosts;
}

absl::StatusOr<Imported> ImportPrograms(const sim::Plan& plan) {
  std::vector<RunningCollector> running;
  for (const GroupPlan& group : plan.programs->groups) {
    const sim::programs::MachinePlan& first = plan.programs->machines[group.first];
    running.push_back({group.name, group.nodes, first.command, first.environment,
                       std::string(sim::programs::kNodeFolder), first.files,
                       HostsOfNodes(plan, group.first, group.nodes)});
    if (group.otlp_port != 0) std::swap(running.front(), running.back());
  }
  return ImportRunning(running, HostsOfNodes(plan, plan.nodes, 1));
}

// These settings refer to the members of the cluster, and the model's only member is its backend.
absl::Status CheckHasModel(const scenarios::LoadedScenario& scenario) {
  const auto refuse = [&](const char* field, const char* why) {
    return absl::InvalidArgumentError(scenario.where.Error(field, why));
  };
  const sim::Plan& plan = scenario.plan;
  if (!plan.regions.empty()) return refuse("cluster.regions", "the model would assign its nodes to other regions");
  if (plan.keep_quorum) return refuse("run.keep_quorum", "the model's tiers have no quorum");
  if (plan.core != sim::Core::kAll) return refuse("run.core", "the model's tiers have no quorum");
  if (std::ranges::count_if(plan.programs->groups, &GroupPlan::otlp_port) > 1)
    return refuse("cluster.programs", "the model has one first tier, so only one program may have an otlp_port");
  return absl::OkStatus();
}

bool CutsPower(const sim::FaultPlan& fault) {
  return importing::Among(fault.kind, "crash crash_at_storage_op hazard wipe zone_failure") &&
         std::ranges::count(fault.params, core::Parameter{"keeps", "all"}) == 0;
}

bool DropsPackets(const sim::FaultPlan& fault) {
  return importing::Among(fault.kind, "partition packet_loss packet_corruption loss_burst clog");
}

void NoteSettingsOfPrograms(const sim::Plan& plan, std::vector<ImportNote>& not_modelled) {
  if (std::ranges::any_of(plan.faults, CutsPower)) {
    not_modelled.push_back(
        {"", {.key = "faults"}, "a machine without power is silent, but the model's refuses connections"});
    not_modelled.push_back({"", {.key = "faults"}, "a power failure can corrupt a queue's file if fsync is off"});
  }
  if (std::ranges::any_of(plan.faults, DropsPackets))
    not_modelled.push_back({"", {.key = "faults"}, "TCP resends a lost packet, but the model loses the whole message"});
  if (plan.nodes > 1 && plan.peer != plan.exporter)
    not_modelled.push_back({"", {.key = "cluster.network"}, "the links between tiers follow cluster.exports"});
  for (const GroupPlan& group : plan.programs->groups) {
    const auto first = plan.programs->machines.begin() + group.first;
    const auto differs = [&](const sim::programs::MachinePlan& other) {
      return other.command != first->command || other.environment != first->environment || other.files != first->files;
    };
    if (std::any_of(first, first + group.nodes, differs))
      not_modelled.push_back({group.name, {.key = group.name}, "its nodes differ, but all run like the first"});
  }
}

scenarios::Scenario WithTiersForPrograms(const scenarios::LoadedScenario& programs,
                                         const scenarios::Scenario& imported) {
  scenarios::Scenario model = programs.proto;
  model.clear_faults();
  model.mutable_run()->clear_max_calls();
  model.mutable_run()->clear_max_calls_after_violation();
  model.mutable_run()->clear_until();
  auto& cluster = *model.mutable_cluster();
  cluster.clear_programs();
  cluster.clear_threads();
  cluster.clear_protocol();
  cluster.clear_nodes();

  auto& traces = *model.mutable_traces();
  *traces.mutable_tiers() = imported.traces().tiers();
  traces.mutable_tiers(0)->set_durable(!programs.plan.max_dropped);
  // As around programs: applications use HTTP, and the backend takes any valid request.
  traces.mutable_tiers(0)->clear_max_recv_msg_size_mib();
  traces.mutable_backend()->set_max_recv_msg_size_mib(tracing::Batch::kMaxBytes >> 20);

  model.clear_expect();
  auto& expect = *model.mutable_expect();
  expect.set_max_dropped(programs.proto.expect().max_dropped());
  expect.set_max_clock_skew(programs.proto.expect().max_clock_skew());
  *(programs.plan.violates == kDeliveryOfPrograms ? expect.mutable_violates() : expect.add_holds()) =
      InvariantInModel(kDeliveryOfPrograms, programs.plan);
  return model;
}

std::vector<PipelineModel::Node> NodesInModel(const sim::Plan& programs, const sim::Plan& model) {
  std::vector<PipelineModel::Node> nodes;
  for (const GroupPlan& group : programs.programs->groups) {
    const sim::TierPlan& tier = *std::ranges::find(model.tiers, group.name, &sim::TierPlan::name);
    for (std::uint32_t i = 0; i < group.nodes; ++i)
      nodes.push_back({core::NodeId{tier.first + i}, absl::StrCat(tier.name, "/", i)});
  }
  nodes.push_back({core::NodeId{0}, "backend"});
  return nodes;
}

// False: the parameter selects links or messages that the model lacks, and now has its default.
bool TranslateParameter(core::Parameter& parameter, const PipelineModel& model) {
  auto& [key, value] = parameter;
  if (key == "with" && value != "all") {
    std::uint32_t node = 0;
    while (node + 1 < model.nodes.size() && value != core::Text(core::NodeId{node})) ++node;
    const bool found = node + 1 < model.nodes.size();
    value = found ? "tier:" + model.nodes[node].name : "all";
    return found;
  }
  // After a partition into two sides, the window's victims are one side.
  constexpr const char* kOfTwoSides = "victims halves minority_third isolate_one uniform_size uniform_partition";
  if (key == "shape") return importing::Among(std::exchange(value, "victims"), kOfTwoSides);
  if (key == "links" || key == "message") return std::exchange(value, "all") == "all";
  if (key != "scope" || value != "link") return true;
  value = "both";
  return false;
}

}  // namespace

absl::StatusOr<PipelineModel> ModelOfPrograms(const Experiment& programs) {
  const scenarios::LoadedScenario& scenario = programs.scenario;
  if (absl::Status possible = CheckHasModel(scenario); !possible.ok()) return possible;
  absl::StatusOr<Imported> imported = ImportPrograms(scenario.plan);
  if (!imported.ok()) return imported.status();
  NoteSettingsOfPrograms(scenario.plan, imported->not_modelled);
  auto tiers = scenarios::ParseScenario(imported->scenario, {.name = "model", .file = "the model", .folder = ""});
  if (tiers.ok())
    tiers = scenarios::Resolve(WithTiersForPrograms(scenario, tiers->proto), scenario.where, scenario.origin);
  if (!tiers.ok()) return tiers.status();
  absl::StatusOr<Experiment> experiment = Prepare(*std::move(tiers), "");
  if (!experiment.ok()) return experiment.status();
  experiment->scenario.plan.settle = scenario.plan.settle;  // "20 timeouts" would differ
  experiment->scenario.plan.settles_until_done = scenario.plan.settles_until_done;
  std::vector<PipelineModel::Node> nodes = NodesInModel(scenario.plan, experiment->scenario.plan);
  return PipelineModel{*std::move(experiment), *std::move(imported), std::move(nodes)};
}

std::string InvariantInModel(const std::string& invariant, const sim::Plan& programs) {
  if (invariant != kDeliveryOfPrograms) return invariant;
  return programs.max_dropped ? "end-to-end-delivery" : "acknowledged-is-delivered";
}

sim::FaultWindow WindowInModel(sim::FaultWindow window, const PipelineModel& model, std::set<std::string>& mismatches) {
  if (importing::Among(window.kind, "crash_at_storage_op hazard"))
    mismatches.insert(window.kind + " follows a node's own steps, so it strikes the model at other times");
  if (!window.targets.empty()) mismatches.insert(window.kind + " follows the leader, and the model has none");
  window.targets.clear();
  window.when.reset();
  for (core::NodeId& node : window.nodes) {
    if (core::Number(node) < model.nodes.size()) node = model.nodes[core::Number(node)].id;
  }
  for (core::Parameter& parameter : window.params) {
    if (!TranslateParameter(parameter, model))
      mismatches.insert(absl::StrCat("the model runs ", window.kind, " without its `", parameter.key, "`"));
  }
  return window;
}

}  // namespace tools
