#include "tools/inputs/collector_config/running.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "scenarios/format/printable.h"
#include "tools/inputs/collector_config/addresses.h"

namespace tools::importing {
namespace {

// A location without a scheme is a file (the Collector's confmap/resolver.go).
void MergeConfigAt(const std::string& location, const RunningCollector& from, Yaml& config, Sources& sources,
                   Findings& findings) {
  const std::string path = std::filesystem::path(std::string(absl::StripPrefix(location, "file:"))).lexically_normal();
  const auto file = from.files.find(std::string(absl::StripPrefix(path, from.folder + "/")));
  if (file == from.files.end())
    return findings.Error({.key = from.name}, "each --config must name one of the program's `files`");
  const std::string& name = sources.file_names.emplace_back(scenarios::Printable(from.name + "/" + file->first));
  if (file->second.size() > kMostYamlBytes) return findings.Error({name}, "is larger than 1 MiB");
  const auto documents = sources.parser.ParseFile(file->second, name);
  if (!documents.ok()) return findings.Error(documents.status());
  if (!documents->empty()) MergeYaml(config, documents->front());
}

Collector ReadRunning(const RunningCollector& from, Sources& sources, Findings& findings) {
  Collector collector{from.name, {}};
  findings.tier = from.name;
  for (std::size_t i = 1; i < from.command.size(); ++i) {
    const std::string& word = from.command[i];
    const std::string flag = word.substr(0, word.find('='));
    if (Among(flag, "--set --feature-gates")) findings.NotModelled({.key = from.name}, "the argument " + flag);
    if (flag != "--config" || (word == flag && ++i == from.command.size())) continue;
    const std::string location = word == flag ? from.command[i] : word.substr(flag.size() + 1);
    MergeConfigAt(location, from, collector.config, sources, findings);
  }
  if (findings.ok() && !IsConfig(collector.root()))
    findings.Error({.key = from.name},
                   "the model needs a Collector's configuration: want --config FILE in the command");
  for (const std::string& variable : from.environment)
    collector.variables[variable.substr(0, variable.find('='))] = variable.substr(variable.find('=') + 1);
  Substitute(collector.config, collector.variables, sources.parser);
  return collector;
}

bool SendsToOneOf(const Route& route, const std::vector<std::string>& hosts) {
  const std::string host = absl::StrJoin(AddressOf(route.exporter).labels, ".");
  return route.delivers &&
         std::ranges::any_of(hosts, [&](const std::string& one) { return absl::EqualsIgnoreCase(one, host); });
}

// Chooses the first route that leads to one of `targets`. Returns that target's index, or their number.
std::size_t LinkToOneOf(const Collector& collector, const std::vector<RunningCollector>& targets,
                        ImportOptions& options, Findings& findings) {
  findings.tier = collector.name;
  for (const Route& route : RoutesOf(collector, findings)) {
    for (std::size_t i = 0; i < targets.size(); ++i) {
      if (!SendsToOneOf(route, targets[i].hosts)) continue;
      options.links.push_back(absl::StrCat(collector.name, "=", targets[i].name));
      options.exporters.push_back(absl::StrCat(collector.name, "=", route.exporter.id));
      if (route.exporter.balances())
        findings.NotModelled(route.exporter.config.where, "the members' addresses, so a trace may go to another one");
      return i;
    }
  }
  findings.Error({.key = collector.name}, "no trace pipeline exports to another program or to the backend");
  return targets.size();
}

// `targets` has the collectors, and then the backend.
void LinkRunning(const std::vector<Collector>& collectors, const std::vector<RunningCollector>& targets,
                 ImportOptions& options, Findings& findings) {
  std::size_t at = 0, hops = 0;
  for (; at < collectors.size() && hops <= collectors.size(); ++hops)
    at = LinkToOneOf(collectors[at], targets, options, findings);
  if (findings.ok() && hops != collectors.size())
    findings.Error({}, "the model needs one chain through all programs, from " + targets[0].name + " to the backend");
}

// The scenario of the programs gives the load and the links, and its user has no options of `import`.
void KeepNotesOnTiers(std::vector<ImportNote>& notes) {
  std::erase_if(notes, [](const ImportNote& note) { return note.tier.empty(); });
  for (ImportNote& note : notes) note.text = note.without_option;
}

std::uint16_t PortIn(const std::string& text, std::uint16_t usual) {
  std::uint32_t port = 0;
  const bool has_one = absl::SimpleAtoi(text.substr(text.rfind(':') + 1), &port) && port > 0 && port <= UINT16_MAX;
  return has_one ? static_cast<std::uint16_t>(port) : usual;
}

std::uint16_t PortOfListener(const Cursor& protocol, std::uint16_t usual) {
  const Cursor endpoint = protocol["endpoint"];
  if (!protocol.exists()) return 0;
  return PortIn(endpoint.Is(Yaml::Kind::kUnknown) ? endpoint.value->known_part : endpoint.text(), usual);
}

bool LimitsRate(const Yaml& policies) {
  return Among(policies.text, "rate_limiting bytes_limiting composite") ||
         std::ranges::any_of(policies.children, LimitsRate);
}

core::Duration TimeAt(const Cursor& setting, core::Duration usual = {}) {
  return std::clamp<core::Duration>(ParseGoDuration(setting.text()).value_or(usual), {}, std::chrono::hours(1));
}

void AddToOutline(const Route& route, CollectorOutline& outline) {
  constexpr std::uint16_t kGrpcPort = 4317, kHttpPort = 4318, kPortOfUrls = 80;
  for (const Component& receiver : route.receivers) {
    if (receiver.type != "otlp") continue;
    if (outline.http_port == 0) outline.http_port = PortOfListener(receiver.config["protocols"]["http"], kHttpPort);
    if (outline.grpc_port == 0) outline.grpc_port = PortOfListener(receiver.config["protocols"]["grpc"], kGrpcPort);
  }
  if (!route.delivers) return;
  core::Duration wait = TimeAt(route.exporter.queue()["batch"]["flush_timeout"]);
  for (const Component& processor : route.processors) {
    wait += TimeAt(processor.config["timeout"]) + TimeAt(processor.config["wait_duration"]);
    if (processor.type == "tail_sampling") wait += TimeAt(processor.config["decision_wait"], std::chrono::seconds(30));
    outline.samples = outline.samples || Among(processor.type, "tail_sampling probabilistic_sampler");
    outline.filters = outline.filters || processor.type == "filter";
    if (processor.type == "tail_sampling" && processor.config.exists())
      outline.limits_rate = outline.limits_rate || LimitsRate(*processor.config.value);
  }
  outline.wait = std::max(outline.wait, wait);
  if (!Among(route.exporter.type, "otlp otlp_grpc otlphttp otlp_http")) return;
  const Address address = AddressOf(route.exporter);
  outline.destinations.emplace_back(absl::StrJoin(address.labels, "."), PortIn(address.port, kPortOfUrls));
}

}  // namespace
}  // namespace tools::importing

namespace tools {

absl::StatusOr<Imported> ImportRunning(const std::vector<RunningCollector>& running,
                                       const std::vector<std::string>& backend) {
  importing::Sources sources;
  importing::Findings findings;
  // Only sizing reads a tier's grace period. The fault `shutdown` has its own.
  ImportOptions options{.files = {}, .grace_period = {"30s"}, .kind = {"host"}, .backend_latency = "0s"};
  std::vector<importing::Collector> collectors;
  for (const RunningCollector& one : running) {
    collectors.push_back(importing::ReadRunning(one, sources, findings));
    options.replicas.push_back(absl::StrCat(one.name, "=", one.replicas));
  }
  std::vector<RunningCollector> targets = running;
  targets.push_back({.name = "backend", .hosts = backend});
  if (findings.ok()) importing::LinkRunning(collectors, targets, options, findings);
  absl::StatusOr<Imported> imported = ImportCollectors(collectors, options, findings);
  if (!imported.ok()) return imported;
  if (imported->tiers.size() != running.size())
    return absl::InvalidArgumentError("the model needs programs, not the backend, as the members of a balancer");
  importing::KeepNotesOnTiers(imported->assumed);
  importing::KeepNotesOnTiers(imported->not_modelled);
  return imported;
}

std::optional<CollectorOutline> OutlineOf(const RunningCollector& running) {
  importing::Sources sources;
  importing::Findings findings;
  const importing::Collector collector = importing::ReadRunning(running, sources, findings);
  if (!findings.ok()) return std::nullopt;
  CollectorOutline outline;
  for (const importing::Route& route : importing::RoutesOf(collector, findings))
    importing::AddToOutline(route, outline);
  return outline;
}

}  // namespace tools
