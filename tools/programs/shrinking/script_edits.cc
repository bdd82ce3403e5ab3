#include "tools/programs/shrinking/script_edits.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "sim/programs/kernel_plan.h"
#include "tools/findings/shrinking/calls.h"

namespace tools::scripts {
namespace {

using core::Duration;
using scenarios::Part;

// `change` must keep the order of times.
void Retime(Script& script, absl::FunctionRef<Duration(Duration)> change) {
  script.storm = change(script.storm);
  for (Request& request : script.requests) request.at = change(request.at);
  for (Fault& fault : script.faults) {
    fault.begin = change(fault.begin);
    fault.end = change(fault.end);
    if (fault.when) fault.when->since = change(fault.when->since);
  }
}

void CutOut(Script& script, Duration begin, Duration end) {
  if (begin < end) Retime(script, [=](Duration time) { return time - (std::clamp(time, begin, end) - begin); });
}

std::vector<Duration> SortedTimes(const Script& script) {
  std::vector<Duration> times{script.storm};
  for (const Request& request : script.requests) times.push_back(request.at);
  for (const Fault& fault : script.faults) times.insert(times.end(), {fault.begin, fault.end});
  std::sort(times.begin(), times.end());
  return times;
}

}  // namespace

std::size_t Count(const Script& script, Part part) {
  if (part == Part::kSetting) return scenarios::CountParts(script.frame, part);
  return part == Part::kWindow ? script.faults.size() : script.requests.size();
}

Script Without(Script script, Part part, std::size_t begin, std::size_t end) {
  const auto from = static_cast<std::ptrdiff_t>(begin), to = static_cast<std::ptrdiff_t>(end);
  if (part == Part::kWindow) script.faults.erase(script.faults.begin() + from, script.faults.begin() + to);
  if (part == Part::kRequest) script.requests.erase(script.requests.begin() + from, script.requests.begin() + to);
  if (part == Part::kSetting) script.frame = scenarios::WithoutParts(script.frame, part, begin, end);
  return script;
}

Script Renumbered(Script script, absl::FunctionRef<std::uint32_t(std::uint32_t)> number) {
  const auto renumber = [&](std::optional<core::NodeId>& node) {
    if (node) node = core::NodeId{number(core::Number(*node))};
  };
  for (Request& request : script.requests) request.node = number(request.node);
  for (Fault& fault : script.faults) {
    for (const core::NodeId old : std::exchange(fault.nodes, {})) {
      const core::NodeId victim{number(core::Number(old))};
      if (!fault.Hits(victim)) fault.nodes.push_back(victim);
    }
    if (fault.when) renumber(fault.when->node);
    if (fault.action) renumber(fault.action->node);
    if (fault.landmark) renumber(fault.landmark->node);
    renumber(fault.leader);
  }
  renumber(script.first_leader);
  return script;
}

Script Exchanged(Script script, core::NodeId one, core::NodeId other) {
  return Renumbered(std::move(script), [=](std::uint32_t node) {
    if (node == core::Number(one)) return core::Number(other);
    return node == core::Number(other) ? core::Number(one) : node;
  });
}

Script WithNodes(Script script, std::uint32_t nodes) {
  const std::uint32_t before = script.nodes();
  if (!script.has_equal_nodes() || nodes >= before) return script;
  auto& cluster = *script.frame.mutable_scenario()->mutable_cluster();
  cluster.set_nodes(nodes);
  cluster.clear_regions();
  cluster.clear_region_links();
  return Renumbered(std::move(script),
                    [=](std::uint32_t node) { return node < before ? node % nodes : node - before + nodes; });
}

Script WithClients(Script script, std::uint32_t clients) {
  if (clients >= script.frame.scenario().workload().clients()) return script;
  script.frame.mutable_scenario()->mutable_workload()->set_clients(clients);
  std::vector<std::uint32_t> seen;
  std::vector<std::uint64_t> sent(clients);
  for (Request& request : script.requests) {
    const auto rank = static_cast<std::uint32_t>(std::ranges::find(seen, request.client) - seen.begin());
    if (rank == seen.size()) seen.push_back(request.client);
    request.client = rank % clients;
    request.sequence = ++sent[request.client];
  }
  return script;
}

Script WithDefaultHardware(Script script) {
  auto& cluster = *script.frame.mutable_scenario()->mutable_cluster();
  cluster.clear_network();
  cluster.clear_clients();
  cluster.clear_disk();
  cluster.clear_clock();
  cluster.clear_threads();
  return script;
}

std::vector<Script> OnMilderFileSystems(const Script& script) {
  const std::string& own = script.frame.scenario().cluster().kernel().file_system();
  std::vector<Script> versions;
  for (const std::string_view name : sim::programs::kDiskModelNames) {
    if (own.empty() || name == own) break;
    auto& cluster = *versions.emplace_back(script).frame.mutable_scenario()->mutable_cluster();
    cluster.mutable_kernel()->set_file_system(std::string(name));
  }
  return versions;
}

std::vector<Script> WithPlainerFault(const Script& script, std::size_t place) {
  std::vector<Script> versions;
  const Fault& fault = script.faults[place];
  const auto another = [&]() -> Fault& { return versions.emplace_back(script).faults[place]; };
  if (fault.is_crash()) {
    for (const char* keeps : {"all", "synced"}) another().params = {{"keeps", keeps}};
  }
  another().params.clear();
  if (fault.nodes.size() < 2 || !fault.targets.empty()) return versions;
  for (const core::NodeId spared : fault.nodes) {
    Fault& smaller = another();
    for (const core::NodeId victim : std::exchange(smaller.nodes, {})) {
      if (victim != spared) smaller.nodes.push_back(victim);
    }
  }
  return versions;
}

std::vector<Script> WithPlainerCall(const Script& script, std::size_t place) {
  std::vector<Script> versions;
  if (!script.requests[place].call) return versions;
  for (core::ClientCall& call : SimplerCalls(script.frame, *script.requests[place].call))
    versions.emplace_back(script).requests[place].call = std::move(call);
  return versions;
}

std::vector<Script> WithOtherValues(const Script& script) {
  std::vector<Script> versions;
  Script changed = script;
  for (auto& program : *changed.frame.mutable_scenario()->mutable_cluster()->mutable_programs()) {
    for (auto& variable : *program.mutable_variables()) {
      const std::string own = variable.value();
      for (const std::string& value : variable.values()) {
        variable.set_value(value);
        if (value != (own.empty() ? variable.values(0) : own)) versions.push_back(changed);
      }
      variable.set_value(own);
    }
  }
  return versions;
}

Script BeginningAt(Script script, Duration time) {
  CutOut(script, time, SortedTimes(script).front());
  return script;
}

Script WithGapsUpTo(Script script, Duration longest) {
  const std::vector<Duration> times = SortedTimes(script);
  for (std::size_t i = times.size() - 1; i > 0; --i) CutOut(script, times[i - 1] + longest, times[i]);
  return script;
}

Script InWholeMilliseconds(Script script) {
  Retime(script, [](Duration time) -> Duration { return std::chrono::floor<std::chrono::milliseconds>(time); });
  return script;
}

}  // namespace tools::scripts
