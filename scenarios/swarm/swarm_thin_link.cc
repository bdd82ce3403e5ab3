#include "scenarios/swarm/swarm_thin_link.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {
namespace {

bool LeavesAllOpen(const Scenario& base) {
  faultline::scenarios::Cluster cluster = base.cluster();
  cluster.clear_protocol();
  faultline::scenarios::Run run = base.run();
  run.clear_seed();
  run.clear_seeds();
  run.clear_keep_going();
  run.clear_max_events();
  return cluster.ByteSizeLong() + run.ByteSizeLong() + base.workload().ByteSizeLong() + base.swarm().ByteSizeLong() ==
             0 &&
         base.faults().empty() && !base.has_traces();
}

// False: the protocol lacks one of the parameters.
bool DrawLargeChunks(Stream& draw, const SwarmProtocol& protocol, faultline::scenarios::Cluster& cluster) {
  const std::vector<core::Parameter> known = protocol.configure(std::chrono::milliseconds(10), std::ref(draw));
  const auto set = [&](const std::string& key, std::uint64_t value) {
    faultline::scenarios::Parameter& added = *cluster.add_config();
    added.set_key(key);
    added.set_value(std::to_string(value));
    return std::ranges::count(known, key, &core::Parameter::key) > 0;
  };
  return set("snapshot_chunk", draw.Magnitude(48, 256)) && set("snapshot_every", draw.Magnitude(100, 400)) &&
         set("snapshot_keep", draw.Magnitude(10, 100));
}

}  // namespace

std::optional<Scenario> DrawThinLink(const Scenario& base, std::uint64_t seed, const SwarmProtocol& protocol) {
  core::Seeded chooser(seed);
  Stream draw(chooser, "thin link");
  if (!draw.Chance(1) || protocol.is_compared || !protocol.has_log || !LeavesAllOpen(base)) return std::nullopt;
  Scenario scenario = base;
  scenario.clear_swarm();
  faultline::scenarios::Cluster& cluster = *scenario.mutable_cluster();
  if (!DrawLargeChunks(draw, protocol, cluster)) return std::nullopt;
  cluster.set_nodes(3);
  cluster.mutable_network()->set_bandwidth(std::to_string(4 + draw(5)) + "kB/s");
  faultline::scenarios::Workload& workload = *scenario.mutable_workload();
  workload.set_clients(static_cast<std::uint32_t>(3 + draw(3)));
  workload.set_think("1ms..5ms");
  workload.set_keys(100'000);  // nearly every write adds a piece to the snapshot
  workload.set_reads("0%");
  faultline::scenarios::Fault& outage = *scenario.add_faults();
  outage.set_kind(draw.OneOf(std::array{"crash", "partition"}));
  outage.set_at(std::to_string(5 + draw(10)) + "s");
  outage.set_lasts("15s");
  outage.add_targets(draw.OneOf(std::array{"follower", "leader"}));
  scenario.mutable_run()->set_duration("30s");
  scenario.mutable_run()->set_settle("60s");
  return scenario;
}

}  // namespace scenarios
