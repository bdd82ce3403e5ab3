#include "tools/shrinking/programs/likely_scripts.h"

#include <chrono>
#include <set>
#include <string>
#include <utility>

#include "tools/shrinking/programs/script_attempts.h"

namespace tools::scripts {
namespace {

using scenarios::SeedFile;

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

}  // namespace

std::vector<SeedFile> LikelierFiles(const Script& script) {
  std::vector<SeedFile> files;
  std::set<std::string> seen{FileOf(script).SerializeAsString()};
  for (const auto form : {AsWritten, Later, AskingEveryNode, AskingThroughout, Slower}) {
    for (const Script& aimed : WithEachAim(script)) {
      if (SeedFile file = form(aimed); seen.insert(file.SerializeAsString()).second) files.push_back(std::move(file));
    }
  }
  return files;
}

}  // namespace tools::scripts
