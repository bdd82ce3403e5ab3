#include "tools/programs/shrinking/likely_scripts.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>

#include "tools/programs/shrinking/script_attempts.h"

namespace tools::scripts {
namespace {

using scenarios::SeedFile;

// A request soon after a start is refused once the server starts a little more slowly.
SeedFile WithTimeToStart(const Script& script) {
  constexpr core::Duration kTimeToStart = std::chrono::milliseconds(150);
  std::set<core::Duration> hasty_starts;
  for (const Request& request : script.requests) {
    const core::Duration start = LastRestartBy(script, request.at);
    if (request.answered && request.at < start + kTimeToStart) hasty_starts.insert(start);
  }
  SeedFile file = FileOf(script);
  scenarios::ChangeTimes(file, [&](core::Duration time) {
    return time + kTimeToStart * std::distance(hasty_starts.begin(), hasty_starts.lower_bound(time));
  });
  return file;
}

SeedFile AsWritten(const Script& script) { return FileOf(script); }

// Leaves time for a slow election.
SeedFile Later(const Script& script) {
  SeedFile file = FileOf(script);
  scenarios::ChangeTimes(file, [](core::Duration time) { return time + std::chrono::seconds(1); });
  return file;
}

SeedFile Slower(const Script& script) {
  SeedFile file = FileOf(script);
  scenarios::ChangeTimes(file, [](core::Duration time) { return 2 * time; });
  return file;
}

// Each node gets its own copy of every client.
SeedFile AskingEveryNode(const Script& script) {
  const std::uint32_t clients = script.frame.scenario().workload().clients();
  if (!script.has_equal_nodes() || script.requests.empty()) return FileOf(script);
  Script wider = script;
  wider.frame.mutable_scenario()->mutable_workload()->set_clients(clients * script.nodes());
  wider.requests.clear();
  for (const Request& request : script.requests) {
    for (std::uint32_t step = 0; step < script.nodes(); ++step) {
      Request& copy = wider.requests.emplace_back(request);
      copy.client += step * clients;
      copy.node = (request.node + step) % script.nodes();
    }
  }
  return FileOf(wider);
}

SeedFile AskingThroughout(const Script& script) {
  SeedFile file = Later(script);
  if (!file.has_requests()) return file;
  file.clear_requests();
  auto& workload = *file.mutable_scenario()->mutable_workload();
  workload.set_clients(std::max(workload.clients(), script.nodes()));
  return file;
}

// A disk's random losses cannot be aimed, so a single fault gets three chances.
SeedFile Thrice(const Script& script) {
  if (script.faults.size() != 1) return FileOf(script);
  Script longer = script;
  std::uint64_t sequence = 0;
  for (const Request& request : script.requests) sequence = std::max(sequence, request.sequence);
  for (const std::uint32_t round : {1U, 2U}) {
    Fault& fault = longer.faults.emplace_back(script.faults.front());
    fault.ordinal += round;
    fault.begin += longer.storm;
    fault.end += longer.storm;
    if (fault.when) fault.when->since += longer.storm;
    for (const Request& request : script.requests) {
      Request& copy = longer.requests.emplace_back(request);
      copy.at += longer.storm;
      copy.sequence = ++sequence;
    }
    longer.storm += script.storm;
  }
  return FileOf(longer);
}

}  // namespace

std::vector<SeedFile> LikelierFiles(const Script& script) {
  std::vector<SeedFile> files;
  std::set<std::string> seen;
  const auto add = [&](SeedFile file) {
    if (seen.insert(file.SerializeAsString()).second) files.push_back(std::move(file));
  };
  add(WithTimeToStart(script));
  add(FileOf(script));
  for (const auto form : {AsWritten, Later, AskingEveryNode, AskingThroughout, Slower, Thrice}) {
    for (const Script& aimed : WithEachAim(script)) add(form(aimed));
  }
  return files;
}

}  // namespace tools::scripts
