#include "scenarios/swarm/swarm_programs.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;

// Targets and values are alternatives, separated by "|".
struct ProgramFault {
  const char* kind;
  std::uint32_t weight;
  bool ends_processes;
  const char* targets;
  const char* parameter = nullptr;
  const char* values = nullptr;
};
constexpr std::array kProgramFaults{
    ProgramFault{"partition", 6, false, "any|minority", "direction", "both|both|in|out"},
    ProgramFault{"crash", 6, true, "any|any|minority|all", "keeps", "random|synced|all"},
    ProgramFault{"pause", 3, false, "any|minority"},
    ProgramFault{"clock_step", 2, false, "any|minority"},
    ProgramFault{"crash_at_storage_op", 2, true, "any", "op", "1..10|1..50"},
    ProgramFault{"shutdown", 2, true, "any"},
    ProgramFault{"hang", 1, true, "any"},
    ProgramFault{"vm_pause", 1, false, "any", "mono", "running"},
    ProgramFault{"connection_reset", 1, false, "any|all", "chance", "1%|5%"},
    ProgramFault{"packet_loss", 1, false, "any|all", "chance", "1%|5%|20%"},
    ProgramFault{"packet_delay", 1, false, "any|all"},
    ProgramFault{"disk_stall", 1, false, "any"},
    ProgramFault{"slow_cpu", 1, false, "any", "by", "100us..1ms"},
};

std::string OneAlternative(const char* alternatives, Stream& draw) {
  const std::vector<std::string> all = absl::StrSplit(alternatives, '|');
  return draw.OneOf(all);
}

// It strikes two to four times in the storm, on average.
void AddProgramFault(const ProgramFault& kind, Stream draw, Scenario& scenario) {
  const auto storm = std::max<core::Duration>(core::ParseDuration(scenario.run().duration()).value_or(10s), 100ms);
  const core::Duration every = draw.Length(storm / 5, storm / 3);
  const core::Duration lasts = draw.Length(every / 5, every * 2 / 3);
  auto& fault = *scenario.add_faults();
  fault.set_kind(kind.kind);
  fault.set_every(RangeText(every / 2, every * 3 / 2));
  fault.set_lasts(RangeText(lasts / 4, lasts));
  fault.add_targets(OneAlternative(kind.targets, draw));
  const auto add = [&](const char* key, const char* values) {
    auto& parameter = *fault.add_params();
    parameter.set_key(key);
    parameter.set_value(OneAlternative(values, draw));
  };
  if (kind.parameter != nullptr) add(kind.parameter, kind.values);
  if (fault.kind() == "partition") add("outsiders", "false|false|true");
}

// Maelstrom nodes are written to keep their state in memory, so only a scenario's own faults end them.
void DrawProgramFaults(core::Chooser& chooser, Scenario& scenario) {
  constexpr std::uint64_t kMostKinds = 4;
  const auto& without = scenario.swarm().without();
  std::vector<const ProgramFault*> urn;
  for (const ProgramFault& kind : kProgramFaults) {
    if (kind.ends_processes && !scenario.workload().maelstrom().empty()) continue;
    if (std::find(without.begin(), without.end(), kind.kind) == without.end())
      urn.insert(urn.end(), kind.weight, &kind);
  }
  Stream draw(chooser, "kinds");
  for (std::uint64_t left = 1 + draw(kMostKinds); left > 0 && !urn.empty(); --left) {
    const ProgramFault* const kind = draw.OneOf(urn);
    std::erase(urn, kind);
    AddProgramFault(*kind, Stream(chooser, kind->kind), scenario);
  }
}

void DrawProgramHardware(Stream draw, faultline::scenarios::Cluster& cluster) {
  const core::Duration delay = draw.Length(200us, 5ms);
  const core::Duration sync = draw.Length(500us, 10ms);
  const char* const drift = draw.OneOf(std::array{"0ppm", "50ppm", "200ppm"});
  if (cluster.network().latency().empty()) cluster.mutable_network()->set_latency(RangeText(delay / 2, delay));
  if (cluster.disk().sync_latency().empty()) cluster.mutable_disk()->set_sync_latency(RangeText(sync / 2, sync));
  if (cluster.clock().drift().empty()) cluster.mutable_clock()->set_drift(drift);
}

}  // namespace

Scenario DrawSwarmOfPrograms(Scenario scenario, std::uint64_t seed) {
  core::Seeded chooser(seed);
  DrawProgramHardware(Stream(chooser, "hardware"), *scenario.mutable_cluster());
  DrawProgramFaults(chooser, scenario);
  scenario.clear_swarm();
  return scenario;
}

}  // namespace scenarios
