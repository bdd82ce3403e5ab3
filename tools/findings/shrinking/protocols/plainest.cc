#include "tools/findings/shrinking/protocols/plainest.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>

namespace scenarios {
namespace {

SeedFile WithoutFaults(SeedFile file) {
  file.clear_windows();
  file.mutable_scenario()->clear_faults();
  return file;
}

SeedFile WithoutLoss(SeedFile file) {
  const auto clear = [](faultline::scenarios::Link& link) {
    link.clear_loss();
    link.clear_loss_burst();
    link.clear_corrupt();
    return link.ByteSizeLong() == 0;
  };
  faultline::scenarios::Cluster& cluster = *file.mutable_scenario()->mutable_cluster();
  if (cluster.has_network() && clear(*cluster.mutable_network())) cluster.clear_network();
  if (cluster.has_clients() && clear(*cluster.mutable_clients())) cluster.clear_clients();
  if (cluster.has_exports() && clear(*cluster.mutable_exports())) cluster.clear_exports();
  return file;
}

SeedFile WithLittleLoad(const SeedFile& file) { return EndingAt(file, std::chrono::seconds(1)).value_or(file); }

}  // namespace

std::vector<SeedFile> PlainestVersions(const SeedFile& file) {
  const SeedFile calm = WithoutFaults(file), clean = WithoutLoss(calm);
  std::vector<SeedFile> versions{WithLittleLoad(clean), clean, WithLittleLoad(calm), calm, WithoutLoss(file)};
  std::set<std::string> seen{file.SerializeAsString()};
  std::erase_if(versions,
                [&seen](const SeedFile& version) { return !seen.insert(version.SerializeAsString()).second; });
  return versions;
}

SeedFile WithOrdinaryLoad(const SeedFile& file) {
  constexpr std::uint32_t kCallers = 3;
  SeedFile plain = WithoutLoss(WithoutFaults(file));
  faultline::scenarios::Scenario& scenario = *plain.mutable_scenario();
  plain.clear_requests();
  if (!scenario.has_traces()) {
    scenario.mutable_workload()->set_clients(std::max(scenario.workload().clients(), kCallers));
  } else if (scenario.traces().has_generated()) {
    faultline::scenarios::Generated& generated = *scenario.mutable_traces()->mutable_generated();
    generated.set_services(std::max(generated.services(), kCallers));
    generated.clear_every();
    generated.clear_depth();
    generated.clear_fan_out();
  }
  scenario.mutable_run()->clear_warm_up();
  scenario.mutable_run()->set_duration("1s");
  return plain;
}

}  // namespace scenarios
