#include "scenarios/swarm/swarm_programs.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/format/programs/program_facts.h"
#include "scenarios/format/programs/program_set_up.h"
#include "scenarios/format/programs/program_storage.h"
#include "scenarios/format/programs/program_traces.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/swarm/swarm_fault_parts.h"
#include "scenarios/swarm/swarm_program_faults.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;

// Small clusters are cheap, and a single node has no replica to hide its mistakes.
constexpr std::array<std::uint32_t, 12> kSizesOfPrograms{1, 1, 1, 2, 3, 3, 3, 3, 3, 3, 4, 5};

bool IsSetByOperation(const faultline::scenarios::Program& program, const std::string& key) {
  return std::ranges::any_of(program.operations(), [&](const auto& operation) {
    return std::ranges::any_of(operation.set(),
                               [&](const std::string& change) { return change.starts_with(key + "="); });
  });
}

// Variables of the same key and values are equal in all programs. One that an operation sets starts with its default,
// since its other values are later states, such as a newer version.
void DrawVariables(core::Chooser& chooser, faultline::scenarios::Program& program) {
  for (auto& variable : *program.mutable_variables()) {
    Stream draw(chooser, "variable " + variable.key());
    const auto index = static_cast<int>(draw(static_cast<std::uint64_t>(variable.values_size())));
    if (variable.value().empty() && index > 0 && !IsSetByOperation(program, variable.key()))
      variable.set_value(variable.values(index));
  }
}

void DrawMembers(core::Chooser& chooser, faultline::scenarios::Cluster& cluster) {
  for (auto& program : *cluster.mutable_programs()) {
    if (cluster.nodes() == 0 && program.nodes() == 0)
      program.set_nodes(Stream(chooser, "size of " + NameOfProgram(program)).OneOf(kSizesOfPrograms));
    DrawVariables(chooser, program);
  }
}

// A server with a fast disk is done with one message before the next arrives, so its other threads can overtake it.
void DrawFastDisksAndSlowLinks(Stream draw, faultline::scenarios::Cluster& cluster) {
  const core::Duration delay = draw.Length(10ms, 100ms);
  const core::Duration sync = draw.Length(100us, 1ms);
  if (!cluster.has_network() && !cluster.has_clients()) cluster.mutable_clients()->set_latency("100us..3ms");
  if (cluster.network().latency().empty()) cluster.mutable_network()->set_latency(RangeText(delay * 2 / 5, delay));
  if (cluster.disk().sync_latency().empty()) cluster.mutable_disk()->set_sync_latency(RangeText(sync / 2, sync));
}

void DrawProgramHardware(Stream draw, faultline::scenarios::Cluster& cluster) {
  const core::Duration delay = draw.Length(200us, 30ms);
  const core::Duration sync = draw.Length(1ms, 30ms);
  const char* const drift = draw.OneOf(std::array{"0ppm", "50ppm", "200ppm"});
  // Near clients see states that the members have not yet exchanged.
  if (!cluster.has_network() && !cluster.has_clients()) cluster.mutable_clients()->set_latency("100us..300us");
  if (cluster.network().latency().empty()) cluster.mutable_network()->set_latency(RangeText(delay / 2, delay));
  if (cluster.disk().sync_latency().empty()) cluster.mutable_disk()->set_sync_latency(RangeText(sync / 2, sync));
  if (cluster.clock().drift().empty()) cluster.mutable_clock()->set_drift(drift);
}

void DrawThreads(Stream draw, faultline::scenarios::Threads& threads) {
  const char* const preempt = draw.OneOf(std::array{"", "1%", "50%"});
  const char* const stall = draw.OneOf(std::array{"", "", "2%", "20%"});
  if (threads.preempt().empty()) threads.set_preempt(preempt);
  if (threads.stall().empty()) threads.set_stall(stall);
}

// They cut the answered requests, so they are rare. Stalls at locks make a server's run five times as costly, so a
// scenario has to ask for those.
void DrawLongStalls(Stream draw, faultline::scenarios::Threads& threads) {
  if (draw.Chance(25) && threads.stall() == "2%" && threads.stall_time().empty()) threads.set_stall_time("1ms..200ms");
}

// Short stalls find races, and long ones find tight timeouts. Few of them leave the rest of a run as usual.
void DrawThreadsOfTest(Stream draw, faultline::scenarios::Threads& threads) {
  const char* const preempt = draw.OneOf(std::array{"", "1%", "50%"});
  const char* const stall = draw.OneOf(std::array{"", "", "2%", "20%"});
  const char* const at_locks = draw.OneOf(std::array{"", "1%", "3%", "10%", "10%", "30%", "30%", "60%"});
  const char* const time = draw.OneOf(
      std::array{"20us..1ms", "100us..5ms", "100us..5ms", "1ms..20ms", "1ms..20ms", "1ms..100ms", "10ms..500ms"});
  if (threads.preempt().empty()) threads.set_preempt(preempt);
  if (threads.stall().empty()) threads.set_stall(stall);
  if (threads.stall_at_locks().empty()) threads.set_stall_at_locks(at_locks);
  if (threads.stall_time().empty()) threads.set_stall_time(time);
}

// No file system that servers use is as harsh as `posix`, so a scenario has to ask for that.
void DrawKernel(Stream draw, faultline::scenarios::Kernel& kernel) {
  const char* const file_system = draw.OneOf(std::array{"", "xfs"});
  const char* const splits = draw.OneOf(std::array{"", "", "30%"});
  if (kernel.file_system().empty()) kernel.set_file_system(file_system);
  if (kernel.tcp_splits().empty()) kernel.set_tcp_splits(splits);
}

// Few keys show stale reads. With many, a lost write is seldom overwritten before it is missed. Large values span
// several sectors, so a power failure can tear them.
void DrawProgramLoad(Stream draw, faultline::scenarios::Workload& load) {
  const std::uint32_t clients = draw.OneOf(std::array{1U, 2U, 3U, 3U, 5U, 6U});
  const std::uint32_t keys = draw.OneOf(std::array{1U, 3U, 8U, 20U});
  const char* const reads = draw.OneOf(std::array{"20%", "50%", "50%", "70%"});
  const std::uint32_t size = draw.OneOf(std::array{0U, 0U, 700U, 5000U, 9000U});
  const char* const timeout = draw.OneOf(std::array{"", "", "3s"});
  const core::Duration between_requests = draw.Length(15ms, 150ms);  // of all clients together
  if (load.clients() == 0) load.set_clients(clients);
  if (load.think().empty()) load.set_think(RangeText(1ms, 2 * between_requests * load.clients()));
  if (load.clients() > 1 && draw.Chance(35)) load.set_sticky(true);  // some then stay with a deposed leader
  if (!load.has_client()) return;
  if (load.timeout().empty()) load.set_timeout(timeout);
  if (load.keys() == 0) load.set_keys(keys);
  if (load.reads().empty()) load.set_reads(reads);
  if (load.value_size() == 0) load.set_value_size(size);
}

// Some clients must read at the old leader while others write at the new one.
void DrawLoadOfFailovers(Stream draw, faultline::scenarios::Workload& load) {
  const std::uint32_t clients = draw.OneOf(std::array{4U, 6U, 6U});
  const std::uint32_t keys = draw.OneOf(std::array{1U, 1U, 3U});
  if (load.clients() == 0) load.set_clients(clients);
  if (load.keys() == 0) load.set_keys(keys);
  if (load.clients() > 1 && draw.Chance(80)) load.set_sticky(true);
  if (load.reads().empty()) load.set_reads(draw.OneOf(std::array{"40%", "70%"}));
  if (load.timeout().empty() && draw.Chance(70)) load.set_timeout("1s");
  if (load.think().empty()) load.set_think(RangeText(1ms, 2 * draw.Length(30ms, 100ms) * load.clients()));
}

// A leader must have requests waiting when it is deposed. Clients that give up soon bring them to its successor too.
void DrawLoadOfRepeats(Stream draw, faultline::scenarios::Workload& load) {
  if (load.clients() == 0) load.set_clients(draw.OneOf(std::array{4U, 6U}));
  if (load.timeout().empty()) load.set_timeout(draw.OneOf(std::array{"500ms", "1s"}));
  if (load.think().empty()) load.set_think(RangeText(1ms, draw.Length(20ms, 200ms)));
}

// A frequent violation would end most runs before a rarer one. So some runs go on until one drawn invariant fails, and
// report another only if it never does.
void DrawAwaitedInvariant(Stream draw, Scenario& scenario) {
  constexpr std::array kByFact{std::pair("vote", "vote-once"),           std::pair("append", "log-matching"),
                               std::pair("commit", "commit-monotone"),   std::pair("apply", "state-machine-safety"),
                               std::pair("match", "match-monotone"),     std::pair("match", "own-term-commit"),
                               std::pair("member", "swim-view-monotone")};
  std::vector<const char*> names;
  for (const auto& [fact, invariant] : kByFact) {
    if (AnnouncesFact(scenario.cluster(), fact)) names.push_back(invariant);
  }
  if (names.empty() || !scenario.run().until().empty() || !scenario.expect().violates().empty()) return;
  // A broken cluster may work far harder than a sound one. This many calls are about half of a usual run.
  constexpr std::uint64_t kCallsAfterViolation = 25'000;
  if (scenario.run().max_calls_after_violation() == 0 && !scenario.run().keep_going())
    scenario.mutable_run()->set_max_calls_after_violation(kCallsAfterViolation);
  if (std::ranges::any_of(scenario.cluster().programs(),
                          [](const auto& one) { return one.facts().next_above_match(); }))
    names.push_back("next-above-match");
  if (draw.Chance(60)) scenario.mutable_run()->set_until(draw.OneOf(names));
}

// A log's first entries are a special case for snapshots. The swarm cannot know which variable sets their interval, but
// the least value of any number makes rare work frequent.
void DrawEarlySnapshots(Stream draw, const Scenario& typed, Scenario& scenario) {
  const auto number_in = [](const std::string& text) { return core::ParseCount(text).value_or(0); };
  for (int place = 0; place < typed.cluster().programs_size(); ++place) {
    const faultline::scenarios::Program& program = typed.cluster().programs(place);
    for (int i = 0; i < program.variables_size(); ++i) {
      const auto& variable = program.variables(i);
      if (!variable.value().empty() || variable.values().empty() || IsSetByOperation(program, variable.key())) continue;
      const std::string& least = *std::ranges::min_element(variable.values(), {}, number_in);
      if (number_in(least) > 0)
        scenario.mutable_cluster()->mutable_programs(place)->mutable_variables(i)->set_value(least);
    }
  }
  faultline::scenarios::Workload& load = *scenario.mutable_workload();
  if (load.clients() == 0) load.set_clients(draw.OneOf(std::array{1U, 2U, 3U}));
  if (load.think().empty()) load.set_think(RangeText(1ms, 2 * draw.Length(30ms, 150ms) * load.clients()));
  if (load.reads().empty()) load.set_reads("20%");
}

// With a light load, the moments of elections and recoveries are a larger share of a run's work.
void DrawLoadOfHandovers(Stream draw, faultline::scenarios::Workload& load) {
  const auto clients = static_cast<std::uint32_t>(1 + draw(3));
  const std::uint32_t keys = draw.OneOf(std::array{1U, 2U, 3U, 8U});
  if (load.clients() == 0) load.set_clients(clients);
  if (load.keys() == 0) load.set_keys(keys);
  if (load.think().empty()) load.set_think(RangeText(1ms, 2 * draw.Length(30ms, 300ms) * load.clients()));
}

// A context leaks only between requests that overlap, so some loads are dense.
void DrawLoadOfUrls(Stream draw, faultline::scenarios::Workload& load) {
  const std::uint32_t clients = draw.OneOf(std::array{2U, 4U, 6U});
  if (load.clients() == 0) load.set_clients(clients);
  if (load.think().empty()) load.set_think(RangeText(1ms, 2 * draw.Length(40ms, 200ms) * load.clients()));
}

// The wall clocks of applications stamp their spans. A limit on skew is meant for the scenario's own clocks.
void DrawSkew(Stream draw, Scenario& scenario) {
  const char* const offset = draw.OneOf(std::array{"", "10ms", "200ms", "2s"});
  if (scenario.cluster().clock().offset().empty() && scenario.expect().max_clock_skew().empty())
    scenario.mutable_cluster()->mutable_clock()->set_offset(offset);
}

// No pattern finds all bugs, so each gets a share of the seeds.
struct Pattern {
  void (*draw_faults)(core::Chooser&, core::Duration storm, Scenario&);
  core::Between storms;
};

// Also draws the part of the load that the pattern needs.
Pattern DrawPattern(core::Chooser& chooser, const Scenario& typed, Scenario& scenario) {
  if (HasServices(scenario)) {
    if (!scenario.workload().urls().empty()) DrawLoadOfUrls(Stream(chooser, "load"), *scenario.mutable_workload());
    return {DrawServiceFaults, {10s, 16s}};
  }
  if (MembersOf(scenario.cluster()) >= 3 && scenario.workload().has_client() && AllowsFixedTimes(scenario)) {
    if (AnnouncesFact(scenario.cluster(), "append") && Stream(chooser, "is short").Chance(20)) {
      DrawEarlySnapshots(Stream(chooser, "load of a short run"), typed, scenario);
      return {DrawEarlyAbsences, {3s, 5s}};
    }
    if (AnnouncesFact(scenario.cluster(), "leader") && Stream(chooser, "has repeats").Chance(45)) {
      DrawLoadOfRepeats(Stream(chooser, "load of repeats"), *scenario.mutable_workload());
      return {DrawRepeats, {10s, 16s}};
    }
    if (AllowsHandovers(scenario) && Stream(chooser, "handovers").Chance(35)) {
      DrawLoadOfHandovers(Stream(chooser, "load of handovers"), *scenario.mutable_workload());
      return {DrawHandovers, {20s, 32s}};
    }
    if (Stream(chooser, "failovers").Chance(40)) {
      DrawLoadOfFailovers(Stream(chooser, "load of failovers"), *scenario.mutable_workload());
      return {DrawFailovers, {16s, 26s}};
    }
  }
  return {DrawProgramFaults, {7s, 20s}};
}

core::Duration DrawStormLength(Stream draw, core::Between lengths, Scenario& scenario) {
  constexpr core::Duration kDefault = 30s;
  auto& run = *scenario.mutable_run();
  // Recorded traces, and the times that the scenario names, were checked against the default.
  const bool has_applications = scenario.has_traces() && !HasServices(scenario);
  if (run.duration().empty() && !has_applications && scenario.faults().empty() && run.warm_up().empty())
    run.set_duration(core::FormatDuration(draw.Length(lengths.min, lengths.max)));
  return std::max<core::Duration>(core::ParseDuration(run.duration()).value_or(kDefault), kShortestDrawnStorm);
}

}  // namespace

Scenario DrawSwarmOfPrograms(Scenario scenario, std::uint64_t seed) {
  core::Seeded chooser(seed);
  faultline::scenarios::Cluster& cluster = *scenario.mutable_cluster();
  if (IsLoneTest(scenario)) {
    DrawVariables(chooser, *cluster.mutable_programs(0));
    DrawThreadsOfTest(Stream(chooser, "threads"), *cluster.mutable_threads());
    scenario.clear_swarm();
    return scenario;
  }
  const Scenario typed = scenario;
  DrawMembers(chooser, cluster);
  if (AnnouncesFact(cluster, "leader") && Stream(chooser, "has fast disks").Chance(55))
    DrawFastDisksAndSlowLinks(Stream(chooser, "fast disks"), cluster);
  DrawAwaitedInvariant(Stream(chooser, "awaited invariant"), scenario);
  // Only a member that stays down shows whether a failure detector is complete.
  if (AnnouncesFact(cluster, "member") && scenario.run().core().empty() && Stream(chooser, "core").Chance(40))
    scenario.mutable_run()->set_core("quorum");
  DrawProgramHardware(Stream(chooser, "hardware"), cluster);
  DrawThreads(Stream(chooser, "threads"), *cluster.mutable_threads());
  DrawLongStalls(Stream(chooser, "rare stalls"), *cluster.mutable_threads());
  DrawKernel(Stream(chooser, "kernel"), *cluster.mutable_kernel());
  if (scenario.workload().has_test()) DrawVariables(chooser, *scenario.mutable_workload()->mutable_test());
  if (scenario.workload().has_client()) DrawVariables(chooser, *scenario.mutable_workload()->mutable_client());
  const Pattern pattern = DrawPattern(chooser, typed, scenario);
  if (scenario.workload().has_client() || !scenario.workload().maelstrom().empty())
    DrawProgramLoad(Stream(chooser, "load"), *scenario.mutable_workload());
  const core::Duration storm = DrawStormLength(Stream(chooser, "storm"), pattern.storms, scenario);
  if (std::ranges::any_of(cluster.programs(), HasSetUp) && scenario.faults().empty() && AllowsFixedTimes(scenario) &&
      Stream(chooser, "first start").Chance(10))
    scenario.mutable_run()->set_first_start(true);
  if (scenario.run().first_start()) {
    DrawFaultsOfFirstStart(chooser, storm, scenario);
  } else {
    pattern.draw_faults(chooser, storm, scenario);
    DrawOperations(chooser, storm, pattern.draw_faults == DrawRepeats, scenario);
  }
  if (scenario.run().core() == "quorum") DrawLastingCrash(chooser, storm, scenario);
  DrawIsolationAtEarlyCommit(chooser, scenario);
  if (cluster.has_object_store() || (scenario.has_traces() && !HasServices(scenario) && !HasQueries(scenario)))
    DrawBackendOutages(chooser, storm, scenario);
  if (scenario.has_traces() || HasServices(scenario)) DrawSkew(Stream(chooser, "skew"), scenario);
  scenario.clear_swarm();
  return scenario;
}

}  // namespace scenarios
