#include "tools/experiments/experiment.h"

#include <algorithm>
#include <exception>
#include <new>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "protocols/collector/tiers/topology.h"
#include "protocols/core/check.h"
#include "protocols/core/failed_check.h"
#include "protocols/core/nearest.h"
#include "protocols/core/text.h"
#include "protocols/tracing/files/trace_files.h"
#include "protocols/tracing/span_ref.h"
#include "scenarios/embedded.h"
#include "scenarios/swarm/swarm.h"
#include "sim/fault.h"
#include "sim/targets.h"
#include "tools/binding/registries.h"
#include "tools/experiments/caveats.h"
#include "tools/experiments/notes.h"
#include "tools/experiments/orders.h"
#include "tools/experiments/verdict.h"

namespace tools {
namespace {

constexpr std::size_t kMostProblems = 100;

// Collects errors: unknown names, each with the closest known name, and invalid values.
class NameCheck {
 public:
  explicit NameCheck(const scenarios::Locations& where) : where_(where) {}

  void Check(const std::string& path, const std::string& what, const std::string& name,
             const std::vector<std::string>& known) {
    for (const std::string& candidate : known) {
      if (candidate == name) return;
    }
    const std::string nearest = core::DidYouMean(name, known);
    const bool few = known.size() <= 12;
    const std::string choice = !nearest.empty()        ? nearest
                               : few && !known.empty() ? "; want one of " + absl::StrJoin(known, ", ")
                                                       : "";
    Add(path, absl::NotFoundError("no " + what + " \"" + name + "\"" + choice));
  }
  void Add(const std::string& path, const absl::Status& status) {
    if (!status.ok() && problems_.size() < kMostProblems)
      problems_.push_back(where_.Error(path, std::string(status.message())));
  }
  std::size_t problems() const { return problems_.size(); }
  absl::Status status() const {
    return problems_.empty() ? absl::OkStatus() : absl::InvalidArgumentError(absl::StrJoin(problems_, "\n"));
  }

 private:
  const scenarios::Locations& where_;
  std::vector<std::string> problems_;
};

// These lists are cached, because a swarm needs them for every run.
const std::vector<std::string>& ProtocolNames() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const auto& [name, protocol] : Catalog()) all.push_back(name);
    return all;
  }();
  return names;
}
const std::vector<FaultEntry>& KnownFaults() {
  static const std::vector<FaultEntry> faults = Faults();
  return faults;
}
const std::vector<std::string>& MonitorNames() {
  static const std::vector<std::string> names = Names(Invariants());
  return names;
}

void CheckParameters(NameCheck& check, const std::string& path, const std::string& owner,
                     const std::vector<core::Parameter>& given, const std::vector<Parameter>& known) {
  for (const core::Parameter& parameter : given) {
    if (std::ranges::find(known, parameter.key, &Parameter::name) != known.end()) continue;
    check.Check(absl::StrCat(path, ".", parameter.key), "parameter of " + owner, parameter.key, Names(known));
  }
}

// A fault's trigger must be a fact or message of this protocol. A trigger with a sender must be a message, since a fact
// belongs to a single node.
template <class Faults>
void CheckTriggers(NameCheck& check, const std::string& list, const Faults& faults, const Vocabulary& known) {
  if (std::ranges::none_of(faults, [](const auto& fault) { return fault.when.has_value(); })) return;
  std::vector<std::string> all = known.facts;
  all.insert(all.end(), known.messages.begin(), known.messages.end());
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (!faults[i].when) continue;
    const bool message = faults[i].when->from.has_value();
    const std::vector<std::string>& names = message ? known.messages : all;
    if (sim::FindTriggerName(*faults[i].when, names) != names.end()) continue;
    check.Check(list + "[" + std::to_string(i) + "].when", message ? "message" : "fact or message",
                faults[i].when->what, names);
  }
}

// A fault may be limited to one type of the protocol's messages.
template <class Faults>
void CheckMessages(NameCheck& check, const std::string& list, const Faults& faults, const Vocabulary& known) {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    for (const auto& [key, value] : faults[i].params) {
      if (key != sim::kMessageParameter.name || value.empty() || value == sim::kAnyMessage) continue;
      check.Check(absl::StrCat(list, "[", i, "].params.", key), "message", value, known.messages);
    }
  }
}

// Reports each value that cannot be parsed. If all can, reports values that are inconsistent with each other.
void CheckConfig(NameCheck& check, const std::string& path, const Protocol& protocol, const sim::Plan& plan) {
  if (!protocol.check) return;
  absl::Status status = protocol.check(plan);
  if (status.ok()) return;
  sim::Plan rest = plan;
  bool read = true;
  for (const core::Parameter& parameter : plan.config) {
    const std::string about = "cluster.config." + parameter.key + ": ";
    const std::string problem(status.message());
    if (!problem.starts_with(about)) continue;
    read = false;
    check.Add(path + "." + parameter.key, absl::InvalidArgumentError(problem.substr(about.size())));
    std::erase(rest.config, parameter);
    status = protocol.check(rest);
  }
  if (read) check.Add(path, status);
}

// Checks each target and parameter separately, so that every error is reported.
void CheckFault(NameCheck& check, const std::string& path, const sim::FaultPlan& fault, const sim::Plan& plan) {
  if (sim::CheckFault(fault, plan.nodes, plan.regions, plan.tiers).ok()) return;
  sim::FaultPlan part = fault;
  part.targets.clear();
  part.params.clear();
  check.Add(path, sim::CheckFault(part, plan.nodes, plan.regions, plan.tiers));
  for (std::size_t i = 0; i < fault.targets.size(); ++i)
    check.Add(absl::StrCat(path, ".targets[", i, "]"),
              sim::CheckTarget(fault.targets[i], plan.nodes, plan.regions, plan.tiers));
  const auto kind = static_cast<std::size_t>(sim::FindFaultKind(fault.kind));
  for (const core::Parameter& parameter : fault.params) {
    const std::string about = parameter.key + ": ";
    absl::Status status = sim::CheckParameters(*sim::FaultKinds()[kind], {parameter});
    if (status.ok())
      status = sim::CheckPlaces(*sim::FaultKinds()[kind], {parameter}, plan.nodes, plan.regions, plan.tiers);
    const std::string problem(status.message());
    if (problem.empty()) continue;
    check.Add(path + ".params." + parameter.key,
              absl::InvalidArgumentError(problem.substr(problem.starts_with(about) ? about.size() : 0)));
  }
}

// `judge` is called only for faults whose names are valid.
template <class Faults, class Judge>
void CheckFaults(NameCheck& check, const std::string& list, const Faults& faults, const std::vector<FaultEntry>& known,
                 const Judge& judge) {
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const std::string path = list + "[" + std::to_string(i) + "]";
    const std::size_t before = check.problems();
    const auto entry = std::ranges::find(known, faults[i].kind, &FaultEntry::name);
    if (entry == known.end()) {
      check.Check(path + ".kind", "fault", faults[i].kind, Names(known));
      continue;
    }
    CheckParameters(check, path + ".params", entry->name, faults[i].params, entry->parameters);
    if (check.problems() == before) judge(path, faults[i]);
  }
}

// `prefix` is the path of the scenario within its file: "scenario." in a seed file.
absl::Status CheckNames(const scenarios::LoadedScenario& scenario, const std::string& prefix) {
  const sim::Plan& plan = scenario.plan;
  NameCheck check(scenario.where);
  check.Check(prefix + "cluster.protocol", "protocol", plan.protocol, ProtocolNames());
  const auto protocol = Catalog().find(plan.protocol);
  if (protocol != Catalog().end()) {
    const std::size_t before = check.problems();
    CheckParameters(check, prefix + "cluster.config", plan.protocol, plan.config, protocol->second.parameters);
    if (check.problems() == before) CheckConfig(check, prefix + "cluster.config", protocol->second, plan);
    const Vocabulary& known = scenario.traces ? protocol->second.of_collectors : protocol->second.of_clients;
    CheckTriggers(check, prefix + "faults", plan.faults, known);
    if (plan.windows) CheckTriggers(check, "windows", *plan.windows, known);
    CheckMessages(check, prefix + "faults", plan.faults, known);
    if (plan.windows) CheckMessages(check, "windows", *plan.windows, known);
  }
  const auto check_order = [&](const std::string& path, const auto& fault) {
    if (protocol == Catalog().end()) return;
    const Vocabulary& known = scenario.traces ? protocol->second.of_collectors : protocol->second.of_clients;
    const OrderProblem problem = CheckOrder(protocol->second, known, plan, fault.kind, fault.targets, fault.params);
    if (!problem.field.empty()) check.Add(path + "." + problem.field, absl::InvalidArgumentError(problem.text));
  };
  CheckFaults(check, prefix + "faults", plan.faults, KnownFaults(),
              [&](const std::string& path, const sim::FaultPlan& fault) {
                CheckFault(check, path, fault, plan);
                check_order(path, fault);
              });
  if (plan.windows) {
    CheckFaults(
        check, "windows", *plan.windows, KnownFaults(), [&](const std::string& path, const sim::FaultWindow& window) {
          const auto kind = static_cast<std::size_t>(sim::FindFaultKind(window.kind));
          check.Add(path + ".params", sim::CheckParameters(*sim::FaultKinds()[kind], window.params));
          check.Add(path + ".params",
                    sim::CheckPlaces(*sim::FaultKinds()[kind], window.params, plan.nodes, plan.regions, plan.tiers));
          for (const std::string& target : window.targets)
            check.Add(path + ".targets", sim::CheckTarget(target, plan.nodes, plan.regions, plan.tiers));
          check_order(path, window);
        });
  }
  const std::vector<std::string>& monitors = MonitorNames();
  for (std::size_t i = 0; i < plan.holds.size(); ++i) {
    check.Check(prefix + "expect.holds[" + std::to_string(i) + "]", "invariant", plan.holds[i], monitors);
  }
  if (!plan.violates.empty()) check.Check(prefix + "expect.violates", "invariant", plan.violates, monitors);
  if (!plan.until.empty()) check.Check(prefix + "run.until", "invariant", plan.until, monitors);
  const auto check_gaps = [&](const std::string& field, const auto& gaps) {
    for (int i = 0; i < gaps.size(); ++i)
      check.Check(prefix + field + "[" + std::to_string(i) + "].monitor", "invariant", gaps[i].monitor(), monitors);
  };
  check_gaps("expect.known_gaps", scenario.proto.expect().known_gaps());
  check_gaps("expect.sooner", scenario.proto.expect().sooner());
  return scenarios::Together(scenario.where, {check.status()});
}

// Rejects span-delivery without a limit, and a limit without collectors. Both would look like a checked guarantee.
absl::Status CheckLosses(const scenarios::LoadedScenario& scenario) {
  constexpr std::string_view kRule = "span-delivery";
  const sim::Plan& plan = scenario.plan;
  const bool named =
      plan.violates == kRule || std::find(plan.holds.begin(), plan.holds.end(), kRule) != plan.holds.end();
  std::string problem;
  if (named && !plan.max_dropped)
    problem = "span-delivery judges this share of spans: \"0%\" allows none to be dropped";
  if (plan.max_dropped && !scenario.traces && !scenario.proto.has_swarm())
    problem = "without a `traces` block there are no spans to drop";
  if (problem.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(scenario.where.Error("expect.max_dropped", problem));
}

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
  return {e.schedule_delay,  e.max_batch,   e.max_queue, e.timeout,
          e.initial_backoff, e.max_backoff, e.give_up,   e.deadline};
}

std::shared_ptr<const collector::Traffic> MakeTraffic(const scenarios::TracesPlan& plan,
                                                      std::vector<tracing::RecordedExport> recorded) {
  const scenarios::GeneratedPlan& g = plan.generated;
  auto traffic = std::make_shared<collector::Traffic>();
  traffic->recorded = std::move(recorded);
  traffic->speed = plan.speed;
  traffic->generated = {g.services, g.every,     g.depth,      g.fan_out,      g.work,
                        g.slow,     g.slow_work, g.shared_ids, g.early_reports};
  if (plan.topology) {
    const collector::tiers::Tier& first = plan.topology->tiers.front();
    traffic->tiers = {plan.topology, plan.topology->nodes(), first.nodes.count / first.regions, first.regions};
  }
  traffic->exporter = ExporterOf(plan.exporter);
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

// A fault's victims may include applications, whose number follows from the traces.
absl::Status CheckVictims(const Experiment& experiment) {
  const sim::Plan& plan = experiment.scenario.plan;
  if (!experiment.traffic || !plan.windows) return absl::OkStatus();
  const std::uint32_t applications = collector::Assign(*experiment.traffic).applications();
  for (std::size_t i = 0; i < plan.windows->size(); ++i) {
    for (const core::NodeId node : (*plan.windows)[i].nodes) {
      if (core::Number(node) < plan.nodes + experiment.traffic->tiers.nodes + applications) continue;
      return absl::InvalidArgumentError(experiment.scenario.where.Error(
          absl::StrCat("windows[", i, "].nodes"),
          absl::StrCat("no node ", core::Text(node), " in a cluster of ", plan.nodes, " with ", applications,
                       applications == 1 ? " application" : " applications")));
    }
  }
  return absl::OkStatus();
}

// Tiers may send each span separately, with a copy of its resource. A small file could exhaust memory that way.
absl::Status CheckEnvelopes(const Experiment& experiment) {
  constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 30;
  if (!experiment.traffic || !experiment.traffic->tiers.topology) return absl::OkStatus();
  std::uint64_t bytes = 0;
  for (const tracing::RecordedExport& recorded : experiment.traffic->recorded) {
    for (const tracing::SpanRef& span : tracing::Split(recorded.batch)) bytes += span.envelope_size();
  }
  if (bytes <= kMostBytes) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "too many traces for tiers: with a copy for each span, their resources take over 1 GiB; replay fewer");
}

// A recording lengthens the storm, and with it the number of windows that recurring faults have.
absl::Status CheckRecordingLength(const Experiment& experiment) {
  constexpr auto kLongestStorm = std::chrono::hours(24);
  const auto recurs = [](const sim::FaultPlan& fault) { return fault.every.has_value(); };
  if (!experiment.traffic || std::ranges::none_of(experiment.scenario.plan.faults, recurs)) return absl::OkStatus();
  const auto length = std::chrono::ceil<std::chrono::hours>(collector::ReplayLength(*experiment.traffic));
  if (length <= kLongestStorm) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "traces.speed: the recording takes ", length.count(), "h to replay, and faults may recur for at most 24h; ",
      "raise traces.speed (up to 1000), or leave out the spans that are far from the others"));
}

// A swarm sets every parameter explicitly, including those left at their default, so the defaults must be valid.
absl::Status CheckDefaults(const Protocol& protocol) {
  sim::Plan plan;
  for (const Parameter& parameter : protocol.parameters) plan.config.push_back({parameter.name, parameter.fallback});
  const absl::Status status = protocol.check(plan);
  if (status.ok()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("a default of the protocol ", protocol.name, " is outside its range: ", status.message()));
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
  return {protocol.draw_config,
          needs,
          HasLog(protocol),
          recovery_timeout,
          {protocol.of_clients.facts, protocol.of_clients.messages},
          {protocol.of_collectors.facts, protocol.of_collectors.messages},
          false,
          can_remove};
}

Experiment Assemble(scenarios::LoadedScenario scenario, std::vector<tracing::RecordedExport> recorded, bool own_input) {
  Experiment experiment;
  if (scenario.traces) experiment.traffic = MakeTraffic(*scenario.traces, std::move(recorded));
  experiment.protocol = &Catalog().find(scenario.plan.protocol)->second;
  experiment.own_input = own_input;
  ResolveSettle(*experiment.protocol, scenario);
  experiment.scenario = std::move(scenario);
  return experiment;
}

}  // namespace

absl::StatusOr<scenarios::LoadedScenario> Load(const std::string& scenario, const std::vector<std::string>& sets,
                                               const std::string& traces) {
  return scenarios::LoadScenario(
      scenario, sets, [](const scenarios::LoadedScenario& loaded) { return CheckNames(loaded, ""); }, !traces.empty());
}

absl::StatusOr<Experiment> Prepare(scenarios::LoadedScenario scenario, const std::string& traces) {
  if (absl::Status names = CheckNames(scenario, ""); !names.ok()) return names;
  if (absl::Status losses = CheckLosses(scenario); !losses.ok()) return losses;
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
  experiment.inputs = {experiment.scenario.origin.file, embedded ? "" : source};
  if (absl::Status length = CheckRecordingLength(experiment); !length.ok()) return length;
  if (absl::Status envelopes = CheckEnvelopes(experiment); !envelopes.ok()) return envelopes;
  return experiment;
}

absl::StatusOr<Experiment> Prepare(scenarios::LoadedSeed seed) {
  if (absl::Status names = CheckNames(seed.scenario, "scenario."); !names.ok()) return names;
  const bool own_input = !seed.input.empty();
  const bool reads_embedded = !own_input && seed.scenario.traces && seed.scenario.traces->embedded;
  auto recorded = reads_embedded ? ReadEmbedded(seed.scenario.traces->source) : ReadInput(seed);
  if (!recorded.ok()) return recorded.status();
  Experiment experiment = Assemble(std::move(seed.scenario), *std::move(recorded), own_input);
  experiment.inputs = {seed.file};
  if (absl::Status victims = CheckVictims(experiment); !victims.ok()) return victims;
  if (absl::Status envelopes = CheckEnvelopes(experiment); !envelopes.ok()) return envelopes;
  return experiment;
}

namespace {

absl::StatusOr<Experiment> DrawnFor(const Experiment& experiment, std::uint64_t seed, bool is_compared) {
  const scenarios::LoadedScenario& base = experiment.scenario;
  if (!base.proto.has_swarm()) return experiment;
  scenarios::Scenario open = base.proto;
  // A protocol that cannot carry collectors always gets clients.
  if (!experiment.protocol->collect && !open.has_traces()) open.mutable_workload();
  const Protocol& protocol = *experiment.protocol;
  scenarios::SwarmProtocol for_swarm = SwarmProtocolOf(protocol, base.plan.nodes);
  if (is_compared) {
    for_swarm = {
        .configure = for_swarm.configure, .needs = for_swarm.needs, .has_log = for_swarm.has_log, .is_compared = true};
  }
  const auto draw = [&] {
    auto drawn = scenarios::Resolve(scenarios::DrawSwarm(open, seed, for_swarm), {}, base.origin);
    if (absl::Status names = drawn.ok() ? CheckNames(*drawn, "") : absl::OkStatus(); !names.ok()) drawn = names;
    return drawn;
  };
  auto drawn = draw();
  if (!drawn.ok() && open.cluster().nodes() == 0) {
    // The nodes and regions that the scenario names may exist only at the cluster size that it was validated with.
    open.mutable_cluster()->set_nodes(base.plan.nodes);
    drawn = draw();
  }
  if (!drawn.ok()) {
    if (absl::Status defaults = CheckDefaults(protocol); !defaults.ok()) return defaults;
    return absl::InternalError("internal error: the swarm drew an invalid scenario for seed " + std::to_string(seed) +
                               ":\n" + std::string(drawn.status().message()));
  }
  std::vector<tracing::RecordedExport> recorded;
  if (experiment.traffic) recorded = experiment.traffic->recorded;
  Experiment one = Assemble(*std::move(drawn), std::move(recorded), experiment.own_input);
  one.scenario.plan.typed_faults = static_cast<std::uint32_t>(base.plan.faults.size());
  one.notes = experiment.notes;
  return one;
}

// The drawn values that a summary reports besides faults: protocol parameters, cluster size and operator workload.
std::vector<core::Parameter> DrawnParameters(const sim::Plan& plan) {
  std::vector<core::Parameter> drawn = plan.config;
  drawn.push_back({"nodes", std::to_string(plan.nodes)});
  if (plan.workload.clients == 0) return drawn;
  drawn.push_back({"clients", std::to_string(plan.workload.clients)});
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

absl::StatusOr<sim::Report> Run(const Experiment& experiment, const RunRequest& request) {
  if (experiment.scenario.proto.has_swarm()) {
    const absl::StatusOr<Experiment> drawn = ForSeed(experiment, request.seed);
    if (!drawn.ok()) return drawn.status();
    absl::StatusOr<sim::Report> report = Run(*drawn, request);
    if (report.ok()) {
      report->configuration = scenarios::ConfigurationOf(drawn->scenario.proto);
      report->drawn = DrawnParameters(drawn->scenario.plan);
    }
    return report;
  }
  const Job job{.plan = &experiment.scenario.plan,
                .seed = request.seed,
                .traffic = experiment.traffic,
                .record = request.record,
                .record_from_event = request.record_from_event,
                .stop = request.stop,
                .keep_going = request.keep_going,
                .trail = request.trail,
                .measure = request.measure ? std::optional(experiment.protocol->patience(experiment.scenario.plan))
                                           : std::nullopt,
                .causes = request.causes,
                .fresh = request.fresh,
                .history = request.history,
                .extras = request.extras,
                .caveats = CaveatsOf(experiment)};
  core::ThisThreadsCheckContext() = {request.seed, 0};
  const auto& entry = experiment.traffic ? experiment.protocol->collect : experiment.protocol->run;
  if (!entry) {
    return absl::InvalidArgumentError(
        experiment.protocol->name +
        (experiment.traffic ? " cannot carry collectors; give the scenario a `workload` block instead of `traces`"
                            : " serves no clients; give the scenario a `traces` block"));
  }
  try {
    absl::StatusOr<sim::Report> report = entry(job);
    if (!report.ok()) return report;
    report->notes.insert(report->notes.begin(), experiment.notes.begin(), experiment.notes.end());
    Judge(experiment.scenario.plan, *report);
    return report;
  } catch (const std::bad_alloc&) {
    return absl::ResourceExhaustedError(absl::StrCat("memory ran out in the run of seed ", request.seed,
                                                     ", after event ", core::ThisThreadsCheckContext().event,
                                                     "; reduce run.duration, the load, cluster.nodes or --jobs"));
  } catch (const core::BrokenContract& broken) {
    const core::CheckContext& at = core::ThisThreadsCheckContext();
    return absl::InternalError(absl::StrCat("internal error: ", broken.what(), "\n  in the run of seed ", at.seed,
                                            ", after event ", at.event, "\n  this is a bug in the protocol ",
                                            experiment.protocol->name));
  } catch (const std::exception& thrown) {
    const core::CheckContext& at = core::ThisThreadsCheckContext();
    return absl::InternalError(
        "internal error: " + std::string(thrown.what()) + "\n  in the run of seed " + std::to_string(at.seed) +
        ", after event " + std::to_string(at.event) +
        "\n  this is a bug in faultline: please report this text and the command that printed it");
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
