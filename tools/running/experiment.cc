#include "tools/running/experiment.h"

#include <algorithm>
#include <exception>
#include <functional>
#include <new>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/core/check.h"
#include "protocols/core/guard.h"
#include "protocols/core/text.h"
#include "scenarios/embedded.h"
#include "scenarios/format/programs/platform.h"
#include "scenarios/format/programs/program_variables.h"
#include "scenarios/swarm/swarm.h"
#include "sim/faults/fault.h"
#include "tools/inputs/traces/trace_files.h"
#include "tools/running/caveats.h"
#include "tools/running/exploring.h"
#include "tools/running/hints.h"
#include "tools/running/names.h"
#include "tools/running/notes.h"
#include "tools/running/overwrite.h"
#include "tools/running/service_targets.h"
#include "tools/running/validation.h"
#include "tools/running/verdicts/verdict.h"

namespace tools {
namespace {

absl::StatusOr<std::vector<tracing::RecordedExport>> ReadEmbedded(const std::string& source) {
  const std::string folder = "data/" + source + "/";
  std::vector<tracing::TraceFile> files;
  for (const scenarios::EmbeddedFile& file : scenarios::EmbeddedFiles()) {
    if (file.path.starts_with(folder)) files.push_back({file.path, file.bytes});
  }
  return tracing::ParseTraces(source, files);
}

absl::StatusOr<std::vector<tracing::RecordedExport>> ReadInput(const scenarios::LoadedSeed& seed) {
  std::vector<tracing::RecordedExport> recorded;
  for (std::size_t i = 0; i < seed.input.size(); ++i) {
    absl::StatusOr<tracing::Batch> batch = tracing::Batch::FromBytes(seed.input[i].request);
    const std::string path = "input[" + std::to_string(i) + "].request";
    if (!batch.ok())
      return absl::InvalidArgumentError(seed.scenario.where.Error(path, std::string(batch.status().message())));
    recorded.push_back({seed.input[i].at, *std::move(batch)});
  }
  return recorded;
}

collector::ExporterConfig ExporterOf(const scenarios::ExporterPlan& e) {
  return {e.schedule_delay, e.max_batch, e.max_queue, e.timeout,      e.initial_backoff,
          e.max_backoff,    e.give_up,   e.deadline,  e.one_endpoint, e.regional};
}

// Members fill the regions in order, and the nodes of a tier are assigned to them round-robin (sim/model/network.h).
std::vector<collector::Home> HomesOf(const sim::Plan& plan) {
  std::vector<collector::Home> homes;
  const auto regions = static_cast<std::uint32_t>(plan.regions.size());
  for (std::uint32_t region = 0, member = 0; region < regions; member += plan.regions[region++].nodes) {
    if (plan.tiers.empty() || plan.programs) {
      homes.push_back({member, plan.regions[region].nodes});
    } else {
      const sim::TierPlan& tier = plan.tiers.front();
      homes.push_back({tier.first + region, (tier.nodes + regions - 1 - region) / regions, regions});
    }
  }
  return homes;
}

std::shared_ptr<const collector::Traffic> MakeTraffic(const scenarios::LoadedScenario& scenario,
                                                      std::vector<tracing::RecordedExport> recorded) {
  const scenarios::TracesPlan& plan = *scenario.traces;
  const scenarios::GeneratedPlan& g = plan.generated;
  auto traffic = std::make_shared<collector::Traffic>();
  traffic->recorded = std::move(recorded);
  traffic->speed = plan.speed;
  traffic->generated = {g.services,  g.every,         g.depth,       g.fan_out,       g.work,
                        g.slow,      g.slow_work,     g.shared_ids,  g.early_reports, g.spans_per_second,
                        g.span_size, g.failed_traces, g.slow_traces, g.rich};
  if (plan.topology) {
    const collector::tiers::Tier& first = plan.topology->tiers.front();
    traffic->tiers = {plan.topology, plan.topology->nodes(), first.nodes.count / first.regions, first.regions,
                      first.has_service};
  }
  traffic->exporter = ExporterOf(plan.exporter);
  if (plan.exporter.regional) traffic->homes = HomesOf(scenario.plan);
  return traffic;
}

// Converts "20 timeouts" to true time. One timeout is the longest wait before the next attempt: the protocol's recovery
// timeout plus the longest silence of a client or exporter.
void ResolveSettle(const Protocol& protocol, scenarios::LoadedScenario& scenario) {
  if (scenario.settle_timeouts == 0) return;
  core::Duration recovery_timeout = protocol.patience(scenario.plan);
  if (scenario.traces) {
    const collector::ExporterConfig exporter = ExporterOf(scenario.traces->exporter);
    recovery_timeout += exporter.schedule_delay + collector::AskAgain(exporter);
    if (scenario.traces->topology) recovery_timeout += TimeToDrain(*scenario.traces->topology);
  } else {
    recovery_timeout += scenario.plan.workload.timeout + scenario.plan.workload.think.max;
  }
  recovery_timeout = std::min(recovery_timeout, kLongestSettleInTimeouts);  // the product must not overflow
  scenario.plan.settle =
      std::min<core::Duration>(scenario.settle_timeouts * recovery_timeout, kLongestSettleInTimeouts);
}

// `nodes`: the size of the cluster, until the swarm has drawn one.
scenarios::SwarmProtocol SwarmProtocolOf(const Protocol& protocol, std::uint32_t nodes) {
  const auto plan_of = [](std::uint32_t size, const std::vector<core::Parameter>& config) {
    sim::Plan plan;
    plan.nodes = size;
    plan.config = config;
    return plan;
  };
  const auto needs = [&protocol, plan_of, nodes](const std::vector<core::Parameter>& config) {
    return protocol.needs ? protocol.needs(plan_of(nodes, config)) : core::Needs{};
  };
  const auto recovery_timeout = [&protocol, plan_of](std::uint32_t size, const std::vector<core::Parameter>& config) {
    const sim::Plan plan = plan_of(size, config);
    return protocol.check(plan).ok() ? protocol.patience(plan) : core::Duration{};
  };
  const auto can_remove = [&protocol, plan_of](std::uint32_t size, const std::vector<core::Parameter>& config) {
    return protocol.refuses && protocol.refuses(plan_of(size, config), core::Order::Kind::kRemove).empty();
  };
  const auto accepts = [&](core::Order::Kind kind) {
    return protocol.refuses && protocol.refuses(plan_of(nodes, {}), kind).empty();
  };
  return {protocol.draw_config,
          needs,
          HasLog(protocol),
          recovery_timeout,
          {protocol.of_clients.facts, protocol.of_clients.messages, protocol.of_clients.states,
           protocol.of_clients.FaultPoints()},
          {protocol.of_collectors.facts, protocol.of_collectors.messages, protocol.of_collectors.states,
           protocol.of_collectors.FaultPoints()},
          false,
          can_remove,
          accepts(core::Order::Kind::kAdd) && !accepts(core::Order::Kind::kTransfer),
          HidesStore(protocol)};
}

Experiment Assemble(scenarios::LoadedScenario scenario, std::vector<tracing::RecordedExport> recorded, bool own_input) {
  Experiment experiment;
  if (scenario.traces) experiment.traffic = MakeTraffic(scenario, std::move(recorded));
  experiment.protocol = FindProtocol(scenario.plan.protocol);
  experiment.own_input = own_input;
  experiment.inputs = scenarios::InputsOfPrograms(scenario);
  ResolveSettle(*experiment.protocol, scenario);
  experiment.scenario = std::move(scenario);
  internal::NameServices(experiment);
  return experiment;
}

}  // namespace

absl::StatusOr<scenarios::LoadedScenario> Load(const std::string& scenario, const std::vector<std::string>& sets,
                                               const std::string& traces) {
  return scenarios::LoadScenario(
      scenario, sets, [](const scenarios::LoadedScenario& loaded) { return internal::CheckNames(loaded, ""); },
      !traces.empty());
}

absl::StatusOr<Experiment> Prepare(scenarios::LoadedScenario scenario, const std::string& traces) {
  if (absl::Status names = internal::CheckNames(scenario, ""); !names.ok()) return names;
  if (absl::Status losses = internal::CheckLosses(scenario); !losses.ok()) return losses;
  if (!traces.empty() && !scenario.traces) {
    return absl::InvalidArgumentError("--traces: the scenario " + scenario.plan.name +
                                      " has no collectors; pick one with a `traces` block");
  }
  std::vector<tracing::RecordedExport> recorded;
  std::vector<std::string> left_out;
  const std::string source = !traces.empty() ? traces : scenario.traces ? scenario.traces->source : "";
  const bool embedded = traces.empty() && scenario.traces && scenario.traces->embedded;
  if (!source.empty()) {
    absl::StatusOr<std::vector<tracing::RecordedExport>> read =
        embedded ? ReadEmbedded(source) : tracing::ReadTraces(source, &left_out);
    for (std::string& file : left_out) file = scenarios::Printable(file);
    if (!read.ok()) {
      std::string problem = scenarios::Printable(std::string(read.status().message()));
      for (const std::string& file : left_out) problem.append("\n  left out: ").append(file);
      return absl::InvalidArgumentError(problem);
    }
    recorded = *std::move(read);
  }
  Experiment experiment = Assemble(std::move(scenario), std::move(recorded), !source.empty() && !embedded);
  experiment.left_out = std::move(left_out);
  experiment.notes = NotesOn(experiment);
  experiment.inputs.insert(experiment.inputs.end(), {experiment.scenario.origin.file, embedded ? "" : source});
  if (absl::Status services = internal::CheckServiceTargets(experiment); !services.ok()) return services;
  if (absl::Status length = internal::CheckRecordingLength(experiment); !length.ok()) return length;
  if (absl::Status envelopes = internal::CheckEnvelopes(experiment); !envelopes.ok()) return envelopes;
  return experiment;
}

absl::StatusOr<Experiment> Prepare(scenarios::LoadedSeed seed) {
  if (absl::Status names = internal::CheckNames(seed.scenario, "scenario."); !names.ok()) return names;
  const bool own_input = !seed.input.empty();
  const bool reads_embedded = !own_input && seed.scenario.traces && seed.scenario.traces->embedded;
  auto recorded = reads_embedded ? ReadEmbedded(seed.scenario.traces->source) : ReadInput(seed);
  if (!recorded.ok()) return recorded.status();
  Experiment experiment = Assemble(std::move(seed.scenario), *std::move(recorded), own_input);
  experiment.inputs.push_back(seed.file);
  if (absl::Status victims = internal::CheckVictims(experiment); !victims.ok()) return victims;
  if (absl::Status envelopes = internal::CheckEnvelopes(experiment); !envelopes.ok()) return envelopes;
  return experiment;
}

namespace {

// The experiment with another form of its scenario.
Experiment WithScenario(const Experiment& experiment, scenarios::LoadedScenario scenario) {
  std::vector<tracing::RecordedExport> recorded;
  if (experiment.traffic) recorded = experiment.traffic->recorded;
  Experiment one = Assemble(std::move(scenario), std::move(recorded), experiment.own_input);
  one.scenario.plan.typed_faults = static_cast<std::uint32_t>(experiment.scenario.plan.faults.size());
  one.scenario.plan.needs_effect = experiment.scenario.plan.needs_effect;
  one.notes = experiment.notes;
  return one;
}

absl::StatusOr<scenarios::LoadedScenario> Draw(const Experiment& experiment, std::uint64_t seed, bool is_compared) {
  const scenarios::LoadedScenario& base = experiment.scenario;
  scenarios::Scenario open = base.proto;
  if (base.plan.protocol == scenarios::kPlainBackend) {
    open.mutable_cluster()->set_nodes(base.plan.nodes);
    if (!open.has_workload() && open.expect().availability().empty()) open.mutable_traces();
  }
  const Protocol& protocol = *experiment.protocol;
  // A protocol with a workload of its own is compared by that workload, unless the scenario has traces.
  const bool needs_clients = !protocol.collect || (is_compared && !protocol.workload.empty());
  if (needs_clients && !open.has_traces()) open.mutable_workload();
  if (is_compared && HidesStore(protocol) && !open.has_workload()) open.mutable_traces();
  // The limit is meant for clients, unless the scenario asks for collectors.
  if (!open.expect().availability().empty() && !open.has_traces() && !open.swarm().tiers() && protocol.run)
    open.mutable_workload();
  scenarios::SwarmProtocol for_swarm = SwarmProtocolOf(protocol, base.plan.nodes);
  if (is_compared) {
    for_swarm = {
        .configure = for_swarm.configure, .needs = for_swarm.needs, .has_log = for_swarm.has_log, .is_compared = true};
  }
  const auto draw = [&] {
    auto drawn = scenarios::Resolve(scenarios::DrawSwarm(open, seed, for_swarm), {}, base.origin);
    if (absl::Status names = drawn.ok() ? internal::CheckNames(*drawn, "") : absl::OkStatus(); !names.ok())
      drawn = names;
    return drawn;
  };
  auto drawn = draw();
  if (!drawn.ok() && open.cluster().nodes() == 0) {
    // The nodes and regions that the scenario names may exist only at the cluster size that it was validated with.
    open.mutable_cluster()->set_nodes(base.plan.nodes);
    drawn = draw();
  }
  if (!drawn.ok()) {
    if (absl::Status defaults = internal::CheckDefaults(protocol); !defaults.ok()) return defaults;
    return absl::InternalError("internal error: the swarm drew an invalid scenario for seed " + std::to_string(seed) +
                               ":\n" + std::string(drawn.status().message()));
  }
  return drawn;
}

absl::StatusOr<Experiment> DrawnFor(const Experiment& experiment, std::uint64_t seed, bool is_compared) {
  const scenarios::LoadedScenario& base = experiment.scenario;
  if (!base.proto.has_swarm()) return experiment;
  const bool explores = base.proto.swarm().explore();
  const auto as_typed = [&](scenarios::LoadedScenario typed, const std::optional<sim::Note>& why) {
    absl::StatusOr<Experiment> one = DrawnFor(WithScenario(experiment, std::move(typed)), seed, is_compared);
    if (one.ok()) one->scenario.plan.is_typed_seed = one->scenario.plan.violates_in_some_run = true;
    if (one.ok() && why) one->notes.push_back(*why);
    return one;
  };
  if (auto typed = explores && RunsAsTyped(base, seed) ? AsTyped(base) : std::nullopt)
    return as_typed(*std::move(typed), std::nullopt);
  absl::StatusOr<scenarios::LoadedScenario> drawn = Draw(experiment, seed, is_compared);
  if (!drawn.ok()) return drawn.status();
  const std::optional<sim::Note> undrawn = explores ? NoteIfUndrawn(base, *drawn) : std::nullopt;
  if (auto typed = undrawn && !base.has_own_swarm ? AsTyped(base) : std::nullopt)
    return as_typed(*std::move(typed), undrawn);
  const std::vector<sim::Note> lifted = explores ? LeaveOutUnreachable(base, *drawn) : std::vector<sim::Note>{};
  Experiment one = WithScenario(experiment, *std::move(drawn));
  one.notes.insert(one.notes.end(), lifted.begin(), lifted.end());
  return one;
}

// The drawn values that a summary reports besides faults: protocol parameters, cluster size and operator workload.
std::vector<core::Parameter> DrawnParameters(const scenarios::LoadedScenario& scenario) {
  const sim::Plan& plan = scenario.plan;
  std::vector<core::Parameter> drawn = plan.config;
  for (const auto& program : scenario.proto.cluster().programs()) {
    for (const core::Parameter& variable : scenarios::VariablesOf(program)) {
      if (std::ranges::count(drawn, variable) == 0) drawn.push_back(variable);
    }
  }
  drawn.push_back({"nodes", std::to_string(plan.nodes)});
  if (plan.workload.clients == 0) return drawn;
  drawn.push_back({"clients", std::to_string(plan.workload.clients)});
  if (plan.programs) return drawn;
  drawn.push_back({"changes", plan.workload.mix.changes.parts_per_billion == 0 ? "off" : "on"});
  drawn.push_back({"transfers", plan.workload.mix.transfers.parts_per_billion == 0 ? "off" : "on"});
  return drawn;
}

}  // namespace

absl::StatusOr<Experiment> ForSeed(const Experiment& experiment, std::uint64_t seed) {
  return DrawnFor(experiment, seed, false);
}

absl::StatusOr<Experiment> ForComparedSeed(const Experiment& experiment, std::uint64_t seed) {
  return DrawnFor(experiment, seed, true);
}

bool HasHistory(const Experiment& experiment) {
  if (experiment.traffic || experiment.scenario.plan.workload.clients == 0) return false;
  const Protocol& protocol = *experiment.protocol;
  return !protocol.workload.empty() || (protocol.histories && protocol.histories(experiment.scenario.plan));
}

namespace {

// Makes one run of a scenario without a swarm.
absl::StatusOr<sim::Report> RunOnce(const Experiment& experiment, const sim::RunOptions& request) {
  Job job{&experiment.scenario.plan, experiment.traffic, request, CaveatsOf(experiment)};
  job.options.is_pending = std::bind_front(IsPending, std::cref(experiment.scenario.plan));
  core::ThisThreadsCheckContext() = {request.seed, 0};
  const auto& entry = experiment.traffic ? experiment.protocol->collect : experiment.protocol->run;
  if (!entry) {
    return absl::InvalidArgumentError(
        experiment.protocol->name +
        (experiment.traffic
             ? " cannot carry collectors; give the scenario a `workload` block instead of `traces`, or write "
               "the node as a backend: docs/collectors/own-backend.md"
             : " serves no clients; give the scenario a `traces` block"));
  }
  absl::StatusOr<sim::Report> report = entry(job);
  if (report.ok()) report->notes.insert(report->notes.begin(), experiment.notes.begin(), experiment.notes.end());
  return report;
}

// Gives the report its verdict and its names. With `seeks_causes`, a failure costs further runs: control runs for its
// hints, and one that finds the name of its span or of a missed write.
void Diagnose(const Experiment& experiment, const sim::RunOptions& request, sim::Report& report) {
  NameOverwrite(experiment, request, report);
  if (request.seeks_causes && !request.fresh) AddHints(experiment, request, report);
  AllowForImpatientClients(experiment, report);
  Judge(experiment.scenario.plan, report);
  AddNames(experiment, request, report);
}

}  // namespace

absl::StatusOr<sim::Report> Run(const Experiment& experiment, const sim::RunOptions& request) {
  if (absl::Status installed = scenarios::CheckInstalled(experiment.scenario); !installed.ok()) return installed;
  if (experiment.scenario.proto.has_swarm()) {
    const absl::StatusOr<Experiment> drawn = ForSeed(experiment, request.seed);
    if (!drawn.ok()) return drawn.status();
    absl::StatusOr<sim::Report> report = Run(*drawn, request);
    if (report.ok()) {
      if (request.hashes_draw) report->configuration = scenarios::ConfigurationOf(drawn->scenario.proto);
      report->drawn = DrawnParameters(drawn->scenario);
    } else if (absl::IsInvalidArgument(report.status())) {
      // A program may refuse a drawn size or setting.
      std::string text = absl::StrCat(report.status().message(), "\n  seed ", request.seed, " drew");
      for (const auto& [key, value] : DrawnParameters(drawn->scenario)) absl::StrAppend(&text, " ", key, "=", value);
      return absl::InvalidArgumentError(text);
    }
    return report;
  }
  try {
    absl::StatusOr<sim::Report> report = RunOnce(experiment, request);
    if (report.ok()) Diagnose(experiment, request, *report);
    return report;
  } catch (const std::bad_alloc&) {
    return absl::ResourceExhaustedError(absl::StrCat("memory ran out in the run of seed ", request.seed,
                                                     ", after event ", core::ThisThreadsCheckContext().event,
                                                     "; reduce run.duration, the load, cluster.nodes or --jobs"));
  } catch (const std::exception& thrown) {
    const core::CheckContext& at = core::ThisThreadsCheckContext();
    return absl::InternalError("internal error: " + std::string(thrown.what()) + "\n  in the run of seed " +
                               std::to_string(at.seed) + ", after event " + std::to_string(at.event) + "\n  " +
                               core::crashes::kWhoseBug);
  }
}

std::vector<scenarios::InputExport> AllInput(const Experiment& experiment) {
  std::vector<scenarios::InputExport> input;
  if (!experiment.traffic) return input;
  for (const tracing::RecordedExport& recorded : experiment.traffic->recorded) {
    input.push_back({recorded.at, std::string(recorded.batch.bytes())});
  }
  return input;
}

std::vector<scenarios::InputExport> OwnInput(const Experiment& experiment) {
  return experiment.own_input ? AllInput(experiment) : std::vector<scenarios::InputExport>{};
}

}  // namespace tools
