#include "tools/programs/collectors/connections.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/file.h"
#include "sim/programs/plan.h"
#include "sim/programs/report.h"
#include "tools/findings/log_lines.h"
#include "tools/inputs/collector_config/yaml.h"
#include "tools/programs/console.h"
#include "tools/support/number_text.h"

namespace tools::programs {
namespace {

using sim::programs::GroupPlan;
using sim::programs::MachinePlan;
using sim::programs::ProgramsPlan;

std::optional<CollectorOutline> OutlineOfProgram(const std::string& name, const MachinePlan& machine) {
  RunningCollector running{
      name, 1, machine.command, machine.environment, std::string(sim::programs::kNodeFolder), machine.files};
  const std::string beside = std::string(sim::programs::kScenarioFolder) + "/";
  for (const std::string& word : machine.command) {
    const std::size_t at = word.find(beside);
    if (at == std::string::npos || !(word.ends_with(".yaml") || word.ends_with(".yml"))) continue;
    const std::string real = machine.scenario_folder + "/" + word.substr(at + beside.size());
    if (auto text = scenarios::ReadTextFile(real, importing::kMostYamlBytes); text.ok())
      running.files[word.substr(at)] = *std::move(text);
  }
  return OutlineOf(running);
}

// To the engine, the backend is a tier of one node.
void AddBackendTier(sim::Plan& plan) {
  plan.tiers = {{"backend", plan.nodes, 1}};
  for (sim::FaultPlan& fault : plan.faults) {
    if (fault.kind == "export_refusal") fault.targets = {"backend"};
    for (std::string& target : fault.targets) {
      if (target == "backend") target = "tier:backend";
    }
  }
}

// An address or "localhost" needs no entry in /etc/hosts.
bool IsUnknownHost(const std::string& host, const MachinePlan& machine) {
  const auto has_it = [&](const std::vector<std::string>& names) {
    return std::ranges::any_of(names, [&](const std::string& name) { return absl::EqualsIgnoreCase(name, host); });
  };
  const bool is_name = host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-.") == std::string::npos &&
                       host.find_first_not_of("0123456789.") != std::string::npos;
  return is_name && host != "localhost" && std::ranges::none_of(machine.hosts, has_it);
}

void NameBackend(const GroupPlan& group, std::uint32_t backend, ProgramsPlan& programs, Connections& connections) {
  for (const auto& [host, port] : connections.collectors[group.first]->destinations) {
    if (!IsUnknownHost(host, programs.machines.front())) continue;
    for (MachinePlan& machine : programs.machines) machine.hosts[backend].push_back(host);
    connections.backend_ports.push_back(port);
    connections.notes.push_back({"traces.backend.aliases", absl::StrCat("the backend takes the name ", host,
                                                                        ", to which ", group.name, " exports")});
  }
}

// Without `otlp_port`, spans enter at the first Collector.
std::vector<OtlpReceiver> ReceiversOf(const ProgramsPlan& programs, const Connections& connections) {
  const bool has_ports = std::ranges::any_of(programs.groups, &GroupPlan::otlp_port);
  std::vector<OtlpReceiver> receivers;
  for (const GroupPlan& group : programs.groups) {
    const CollectorOutline outline = connections.collectors[group.first].value_or(CollectorOutline{});
    auto port = static_cast<std::uint16_t>(group.otlp_port);
    if (!has_ports && receivers.empty()) port = outline.http_port != 0 ? outline.http_port : outline.grpc_port;
    for (std::uint32_t i = 0; i < group.nodes && port != 0; ++i)
      receivers.push_back({group.first + i, port, port == outline.grpc_port});
  }
  return receivers;
}

// OpenTelemetry specification, "OpenTelemetry Protocol Exporter", "Configuration Options": a signal's own variable
// takes precedence, and an empty one counts as unset.
bool ExportsByGrpc(const ProgramsPlan& programs, const MachinePlan& machine) {
  const auto value_of = [&](const std::string& name) {
    std::string value;
    for (const std::string& entry : machine.environment) {
      if (entry.starts_with(name + "=")) value = entry.substr(name.size() + 1);
    }
    return value;
  };
  const std::string of_traces = programs.machines.front().kernel.quirks.ignores_traces_protocol
                                    ? ""
                                    : value_of("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL");
  return (of_traces.empty() ? value_of("OTEL_EXPORTER_OTLP_PROTOCOL") : of_traces) == "grpc";
}

void SetEndpoint(const ProgramsPlan& programs, const Connections& connections, MachinePlan& machine) {
  const std::string variable = "OTEL_EXPORTER_OTLP_ENDPOINT=";
  const auto is_it = [&](const std::string& one) { return one.starts_with(variable); };
  const bool is_collector = machine.node < connections.collectors.size() && connections.collectors[machine.node];
  if (is_collector || std::ranges::any_of(machine.environment, is_it)) return;
  const bool wants_grpc = ExportsByGrpc(programs, machine);
  std::string host = "backend";
  std::uint16_t port = wants_grpc ? otlp::kGrpcPort : otlp::kHttpPort;
  if (!connections.receivers.empty() &&
      std::ranges::count(connections.receivers, machine.node, &OtlpReceiver::node) == 0) {
    const OtlpReceiver& first = connections.receivers.front();
    const std::uint16_t of_grpc = connections.collectors[first.node].value_or(CollectorOutline{}).grpc_port;
    host = std::ranges::find(programs.groups, first.node, &GroupPlan::first)->name;
    port = wants_grpc && of_grpc != 0 ? of_grpc : first.port;
  }
  machine.environment.push_back(absl::StrCat(variable, "http://", host, ":", port));
}

void SetEndpoints(const Connections& connections, ProgramsPlan& programs) {
  for (MachinePlan& machine : programs.machines) SetEndpoint(programs, connections, machine);
  programs.revise = [before = programs, connections](std::uint32_t member,
                                                     const std::vector<core::Parameter>& changes) {
    absl::StatusOr<sim::programs::MemberPlan> revised = before.revise(member, changes);
    if (revised.ok()) SetEndpoint(before, connections, revised->machine);
    return revised;
  };
}

}  // namespace

std::vector<bool> Connections::TakersOfOtlp() const {
  std::vector<bool> takers(collectors.size() + 1, true);
  for (std::uint32_t node = 0; node < collectors.size(); ++node)
    takers[node] = collectors[node] || std::ranges::count(receivers, node, &OtlpReceiver::node) > 0;
  return takers;
}

Connections Connect(sim::Plan& plan) {
  const auto programs = std::make_shared<ProgramsPlan>(*plan.programs);
  const bool has_backend = programs->own_server == sim::programs::OwnServer::kBackend;
  Connections connections{{}, {}, programs->backend_ports, {}};
  for (const GroupPlan& group : programs->groups) {
    const auto outline = OutlineOfProgram(group.name, programs->machines[group.first]);
    connections.collectors.insert(connections.collectors.end(), group.nodes, outline);
    if (outline) connections.wait += outline->wait;
    if (outline && has_backend && !sim::programs::QuirksOf(plan).programs_lack_host_names)
      NameBackend(group, plan.nodes, *programs, connections);
  }
  std::set<std::uint16_t> ports(connections.backend_ports.begin(), connections.backend_ports.end());
  ports.insert({otlp::kGrpcPort, otlp::kHttpPort});
  connections.backend_ports.assign(ports.begin(), ports.end());
  connections.receivers = ReceiversOf(*programs, connections);
  if (programs->services) SetEndpoints(connections, *programs);
  plan.programs = programs;
  if (has_backend) AddBackendTier(plan);
  return connections;
}

// Lines of one statement have the same words. The first of them is quoted.
std::optional<sim::Note> CommonestError(const sim::Report& report) {
  std::map<std::vector<std::string_view>, std::pair<std::uint64_t, std::string>> errors;
  for (const sim::programs::NodeReport& node : report.programs->nodes) {
    for (const absl::string_view timed : absl::StrSplit(node.log, '\n')) {
      const std::string_view line = Console::WithoutTime({timed.data(), timed.size()});
      if (IsIndented(line) || (!IsErrorMessage(line) && AlarmOf(line) == Alarm::kNone)) continue;
      auto& [times, first] = errors[FixedWordsOf(line)];
      if (++times == 1) first = absl::StrCat(node.program, " logs: ", Excerpt(GistOf(line), kLongestRemark));
    }
  }
  const auto most = std::ranges::max_element(errors, {}, [](const auto& error) { return error.second.first; });
  if (most == errors.end()) return std::nullopt;
  return sim::Note{"cluster.programs", absl::StrCat("the commonest error, in ", Count(most->second.first, "line"), ": ",
                                                    most->second.second)};
}

}  // namespace tools::programs
