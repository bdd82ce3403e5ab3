#include "scenarios/swarm/swarm_program_faults.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <span>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/programs/program_facts.h"
#include "scenarios/format/programs/program_set_up.h"
#include "scenarios/format/programs/programs.h"
#include "scenarios/swarm/swarm_fault_parts.h"
#include "scenarios/swarm/swarm_stream.h"
#include "sim/programs/facts.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;

// The chances are in per cent. They are estimates: no measurement of a single value is on record.
// tests/programs/servers/finds.py measures the search as a whole.
struct ProgramChances {
  // These are drawn for each fault.
  std::uint32_t later_occurrence = 60;  // the trigger may skip the first occurrences of its action
  std::uint32_t delayed_trigger = 35;
  std::uint32_t cuts_outsiders = 15;  // a partition also separates its victims from the clients
  // These are drawn for a run with independent faults.
  std::uint32_t restarts = 70;
  std::uint32_t isolations = 50;  // a run without restarts always has isolations
  std::uint32_t crash_in_recovery = 25;
  std::uint32_t crash_in_first_start = 10;
  std::uint32_t last_crash = 60;
  std::uint32_t pair_with_restart = 40;  // otherwise the pair is an isolation and a nuisance
  std::uint32_t crash_after_rename = 25;
  // These are drawn for each operation that a program declares.
  std::uint32_t omits_operation = 30;
  std::uint32_t operates_all_nodes = 40;  // otherwise the operation targets one node of the program
  std::uint32_t operates_leader = 70;     // in a run with repeats
  // These are drawn for a run with failovers.
  std::uint32_t fault_before_failover = 50;
  std::uint32_t clock_step_of_deposed = 35;
  std::uint32_t fault_after_election = 50;
  std::uint32_t last_crash_after_failovers = 30;
  // These are drawn for a run with repeats.
  std::uint32_t laggard_in_repeats = 50;
  std::uint32_t nuisance_in_repeats = 30;
  // This is drawn for a short run.
  std::uint32_t crash_in_short_run = 50;
  // This is drawn if the nodes may commit before their own sync.
  std::uint32_t isolation_at_early_commit = 50;
  // This is drawn for a run with handovers.
  std::uint32_t nuisance_in_handovers = 30;
  // These are drawn for a run with faultline's backend or its object store.
  std::uint32_t backend_outages = 60;
  std::uint32_t crash_during_outage = 40;  // of a run with applications and such outages
  // These are drawn for a run of services. Kills and long outages excuse lost spans, so many runs have none.
  std::uint32_t graceful_stops = 60;
  std::uint32_t kills_of_services = 30;
  std::uint32_t slow_services = 50;
};
constexpr ProgramChances kProgramChances;

// The texts but `kind` and `parameter` are alternatives, separated by "|". An empty action stands for any time.
struct ProgramFault {
  const char* kind;
  std::uint32_t weight;
  const char* actions;
  const char* targets;
  const char* parameter = nullptr;
  const char* values = nullptr;
};

constexpr const char* kAnyKeeps = "random|random|synced|all";
constexpr const char* kAroundTrigger = "trigger|trigger|all";
constexpr const char* kOfProtocol = "|Replied 'write'|LoggedRarely|LeaderElected";

// Programs lose data between a write and its sync, and where they replace files (Pillai et al., OSDI 2014). Replicas
// hide that, unless they fail together (Alagappan et al., "Correlated Crash Vulnerabilities", OSDI 2016).
constexpr std::array kRestarts{
    ProgramFault{"crash", 5, "Replied 'write'", "trigger|all|all|majority", "keeps", kAnyKeeps},
    ProgramFault{"crash", 5, "Wrote|SyncBegan", kAroundTrigger, "keeps", "random"},
    ProgramFault{"crash", 2, "Wrote|Synced", kAroundTrigger, "keeps", "synced|all"},
    ProgramFault{"crash", 6, "Created|Created|Renamed|Renamed|Truncated|Removed", kAroundTrigger, "keeps", kAnyKeeps},
    ProgramFault{"crash", 3, "LoggedRarely|LeaderElected", "trigger|trigger|any|all", "keeps", kAnyKeeps},
    ProgramFault{"crash", 3, "", "any|leader|minority|all", "keeps", kAnyKeeps},
    ProgramFault{"shutdown", 2, "", "any|leader|all"},
    ProgramFault{"disk_full", 2, "||Created", "any|leader|all"},
};
constexpr ProgramFault kCrashInFirstStart{"crash", 1, "Created|Wrote|SyncBegan", kAroundTrigger, "keeps", kAnyKeeps};
constexpr ProgramFault kLastCrash{"crash", 1, "", "all", "keeps", "random|synced|all|all"};
constexpr ProgramFault kCrashInRecovery{"crash", 1, "Recovering", "trigger", "keeps", kAnyKeeps};

// By then the program has made its syncs, and relies on the new name.
constexpr ProgramFault kCrashAfterRename{"crash",        1,       "Renamed +5ms|Renamed +20ms|Renamed +60ms",
                                         kAroundTrigger, "keeps", "random|synced"};

constexpr ProgramFault kLeaderCutOff{"partition", 1, "|Replied 'write'|Replied 'write'", "leader"};
constexpr std::array kIsolations{
    ProgramFault{"partition", 6, kOfProtocol, "leader|leader|any|minority", "direction", "both|both|both|in|out"},
    ProgramFault{"partition", 2, "", "leader|any", "shape", "bridge|random_edges"},
    ProgramFault{"pause", 3, kOfProtocol, "leader|leader|any|minority"},
    ProgramFault{"vm_pause", 1, "", "leader|any", "mono", "running"},
};

// These widen the gaps that the others aim at.
constexpr std::array kNuisances{
    ProgramFault{"disk_stall", 3, "", "any|leader|all"},
    ProgramFault{"packet_delay", 2, "", "any|leader|all"},
    ProgramFault{"packet_loss", 2, "", "any|all", "chance", "1%|5%|20%"},
    ProgramFault{"connection_reset", 2, "", "any|all", "chance", "1%|5%"},
    ProgramFault{"clock_step", 3, "", "any|leader|minority"},
    ProgramFault{"slow_cpu", 1, "", "any", "by", "100us..1ms"},
};

// The steps of a failover: the leader runs ahead of a follower, is deposed, and its successor meets trouble at once.
constexpr const char* kInAWrite = "Replied 'write'|SyncBegan";
constexpr std::array kBeforeFailover{
    ProgramFault{"partition", 3, "", "follower"},
    ProgramFault{"packet_delay", 2, "", "leader|follower", "by", "20ms..100ms|100ms..300ms"},
    ProgramFault{"disk_stall", 1, "", "leader|follower"},
    ProgramFault{"crash", 1, "", "follower", "keeps", kAnyKeeps},
};
constexpr std::array kDepositions{
    ProgramFault{"partition", 5, kInAWrite, "leader", "direction", "both|both|both|out"},
    ProgramFault{"clog", 2, kInAWrite, "leader", "scope", "send"},
    ProgramFault{"pause", 3, kInAWrite, "leader"},
    ProgramFault{"crash", 2, kInAWrite, "leader", "keeps", kAnyKeeps},
};
constexpr ProgramFault kClockOfDeposed{"clock_step", 1, "", "leader", "by", "2s..30s"};
constexpr std::array kAfterElection{
    ProgramFault{"packet_delay", 2, "LeaderElected", "trigger", "by", "100ms..300ms"},
    ProgramFault{"partition", 4, "LeaderElected", "trigger"},
    ProgramFault{"pause", 1, "LeaderElected", "trigger|follower"},
    ProgramFault{"crash", 3, "LeaderElected", "trigger|follower|all", "keeps", kAnyKeeps},
};

// Each of these deposes a leader that keeps its memory, and comes back while it still believes that it leads.
constexpr std::array kRepeated{
    ProgramFault{"pause", 3, "", "leader"},
    ProgramFault{"partition", 2, "", "leader", "direction", "both|both|in|out"},
};
constexpr ProgramFault kLaggard{"partition", 1, "", "follower|minority"};

// A node misses some of the first entries, and then needs a snapshot or a new leader.
constexpr std::array kEarlyAbsences{
    ProgramFault{"partition", 4, "", "follower|follower|leader"},
    ProgramFault{"pause", 1, "", "follower|leader"},
};
constexpr ProgramFault kCrashOfShortRun{"crash", 1, "", "follower|leader", "keeps", kAnyKeeps};
constexpr ProgramFault kLastingCrash{"crash", 1, "", "any", "keeps", "all"};
constexpr ProgramFault kIsolationOfTrigger{"partition", 1, "", "trigger"};

constexpr std::array kBackendOutages{
    ProgramFault{"crash", 3, "", "backend"},
    ProgramFault{"pause", 1, "", "backend"},
    ProgramFault{"export_refusal", 1, "", "backend", "retry_after", "0s|1s"},
};
constexpr std::array kOutagesOfObjectStore{
    ProgramFault{"crash", 2, "", "s3"},
    ProgramFault{"partition", 2, "", "s3"},
    ProgramFault{"packet_delay", 2, "", "s3", "by", "100ms..300ms|1s..3s"},
    ProgramFault{"export_refusal", 2, "", "s3", "retry_after", "0s"},
};
constexpr ProgramFault kCrashInOutage{"crash", 1, "", "all", "keeps", kAnyKeeps};

// The deadline is that of Kubernetes.
constexpr ProgramFault kGracefulStop{"shutdown", 1, "", "any|any|all", "deadline", "30s"};
constexpr ProgramFault kKillOfService{"crash", 1, "", "any", "keeps", "all|all|synced"};
// These send requests down the paths for errors and retries, and make them overlap.
constexpr std::array kTroublesOfServices{
    ProgramFault{"partition", 3, "", "any"},
    ProgramFault{"pause", 3, "", "any"},
    ProgramFault{"packet_delay", 2, "", "any", "by", "20ms..100ms|100ms..300ms"},
    ProgramFault{"packet_loss", 1, "", "any", "chance", "1%|5%|20%"},
    ProgramFault{"connection_reset", 2, "", "any", "chance", "1%|5%"},
    ProgramFault{"clock_step", 1, "", "any", "by", "10ms..5s"},
};

std::string OneAlternative(const char* alternatives, Stream& draw) {
  const std::vector<std::string> all = absl::StrSplit(alternatives, '|');
  return draw.OneOf(all);
}

// A later occurrence or a delay reaches the further steps of a procedure that begins with the action.
std::string DrawTriggerAt(std::string action, Stream& draw) {
  constexpr std::uint64_t kLatest = 8;
  if (action.empty() || action.find('+') != std::string::npos) return action;
  const bool is_rare = action == "LeaderElected";
  if (const std::uint64_t nth = draw.Magnitude(1, kLatest);
      nth > 1 && !is_rare && draw.Chance(kProgramChances.later_occurrence))
    absl::StrAppend(&action, " #", nth);
  if (draw.Chance(kProgramChances.delayed_trigger))
    absl::StrAppend(&action, " +", core::FormatDuration(draw.Length(100us, 200ms)));
  return action;
}

class ProgramStorm {
 public:
  using Fault = faultline::scenarios::Fault;
  using Kinds = std::span<const ProgramFault>;

  ProgramStorm(core::Chooser& chooser, core::Duration storm, Scenario& scenario, std::string_view part = "faults")
      : draw_(chooser, part), storm_(storm), scenario_(scenario) {}

  // The mean pause and the longest window of each fault are drawn from the two ranges.
  void AddRecurring(std::uint64_t count, Kinds kinds, core::Between pause, core::Between length) {
    for (; count > 0; --count) {
      const core::Duration every = draw_.Length(pause.min, pause.max);
      if (Fault* fault = Add(kinds, length)) fault->set_every(RangeText(every / 2, every * 3 / 2));
    }
  }

  // A node that already suffers one fault gets another. Independent faults would seldom coincide.
  void AddPair(Kinds first, Kinds second) {
    const std::string victim = KnowsLeader() ? "leader" : absl::StrCat("n", draw_(MembersOf(scenario_.cluster())));
    core::Duration at = draw_.Length(storm_ / 5, storm_ * 4 / 5);
    for (const Kinds kinds : {first, second}) {
      Fault* const fault = Add(kinds, {storm_ / 10, storm_ / 3});
      if (fault == nullptr) continue;
      fault->clear_when();
      fault->set_at(core::FormatDuration(at));
      fault->set_targets(0, victim);
      at += draw_.Length(storm_ / 10'000, storm_ / 20);
    }
  }

  // Each of these faults has one window, at a drawn time.
  void AddSingles(std::uint64_t count, Kinds kinds, core::Between length) {
    for (; count > 0; --count) {
      const core::Duration at = draw_.Length(storm_ / 8, storm_ * 4 / 5);
      if (Fault* fault = Add(kinds, length)) fault->set_at(core::FormatDuration(at));
    }
  }

  // No later write hides a loss, and the final reads see only the data on disk.
  void AddLastCrash() {
    if (Fault* fault = Add({&kLastCrash, 1}, {storm_, storm_}))
      fault->set_when("Replied 'write' @" + core::FormatDuration(storm_ * 17 / 20));
  }

  // One fault, at `offset` in every round. Only its occurrence and delay vary.
  void AddToRounds(Kinds kinds, core::Duration round, core::Duration offset, core::Between length) {
    const Fault* const drawn = Add(kinds, length);
    if (drawn == nullptr) return;
    const Fault step = *drawn;
    scenario_.mutable_faults()->RemoveLast();
    const std::string action = step.when().substr(0, std::min(step.when().find(" #"), step.when().find(" +")));
    for (core::Duration at = storm_ / 20 + offset; at + round / 4 < storm_; at += round) {
      Fault& fault = *scenario_.add_faults() = step;
      if (action.empty()) {
        fault.set_at(core::FormatDuration(at));
      } else {
        fault.set_when(DrawTriggerAt(action, draw_) + " @" + core::FormatDuration(at));
      }
    }
  }

  // Null: the scenario excludes all of these kinds.
  Fault* Add(Kinds kinds, core::Between length) {
    std::vector<const ProgramFault*> urn;
    for (const ProgramFault& kind : kinds) {
      if (std::ranges::count(scenario_.swarm().without(), kind.kind) == 0) urn.insert(urn.end(), kind.weight, &kind);
    }
    if (urn.empty()) return nullptr;
    const ProgramFault& kind = *draw_.OneOf(urn);
    const core::Duration lasts = draw_.Length(length.min, length.max);
    Fault& fault = *scenario_.add_faults();
    fault.set_kind(kind.kind);
    fault.set_lasts(RangeText(lasts / 2, lasts));
    Aim(kind, fault);
    if (kind.parameter != nullptr) AddParameter(kind.parameter, kind.values, fault);
    if (fault.kind() == "partition" && draw_.Chance(kProgramChances.cuts_outsiders))
      AddParameter("outsiders", "true", fault);
    return &fault;
  }

 private:
  // Without roles, the node that replies or logs is the best guess of the leader.
  void Aim(const ProgramFault& kind, Fault& fault) {
    std::string action = OneAlternative(kind.actions, draw_), target = OneAlternative(kind.targets, draw_);
    if (action == "LeaderElected" && !KnowsLeader()) action = "LoggedRarely";
    if (target == "leader" && !KnowsLeader()) target = action.empty() ? "any" : "trigger";
    if (target == "follower" && !KnowsLeader()) target = "any";
    fault.set_when(DrawTriggerAt(action, draw_));
    fault.add_targets(target);
  }

  void AddParameter(const char* key, const char* values, Fault& fault) {
    auto& parameter = *fault.add_params();
    parameter.set_key(key);
    parameter.set_value(OneAlternative(values, draw_));
  }

  [[nodiscard]] bool KnowsLeader() const {
    return AnnouncesFact(scenario_.cluster(), "leader") ||
           std::ranges::any_of(scenario_.cluster().programs(),
                               [](const auto& program) { return program.roles().leader_size() > 0; });
  }

  Stream draw_;
  core::Duration storm_;
  Scenario& scenario_;
};

}  // namespace

bool AllowsFixedTimes(const Scenario& scenario) {
  return scenario.run().warm_up().empty() &&
         core::ParseDuration(scenario.run().duration()).value_or(kShortestDrawnStorm) >= kShortestDrawnStorm;
}

// Many runs omit restarts or isolations, so that a frequent failure under one does not hide those under the other.
void DrawProgramFaults(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  Stream draw(chooser, "kinds");
  const bool is_alone = MembersOf(scenario.cluster()) == 1 && !scenario.has_traces();
  // Maelstrom nodes are written to keep their state in memory, so only a scenario's own faults end them.
  const bool restarts = scenario.workload().maelstrom().empty() && (draw.Chance(kProgramChances.restarts) || is_alone);
  const bool isolates = !restarts || (draw.Chance(kProgramChances.isolations) && !is_alone);

  ProgramStorm faults(chooser, storm, scenario);
  const bool has_fixed_times = AllowsFixedTimes(scenario);
  const bool has_set_up = std::ranges::any_of(scenario.cluster().programs(), HasSetUp);
  if (restarts) {
    const core::Between brief{storm / 2000, storm / 6};
    faults.AddRecurring(1 + draw(3), kRestarts, {storm / 14, storm / 2}, brief);
    if (draw.Chance(kProgramChances.crash_in_recovery))
      faults.AddRecurring(1, {&kCrashInRecovery, 1}, {storm / 8, storm / 4}, brief);
    if (draw.Chance(kProgramChances.crash_in_first_start) && has_fixed_times && !has_set_up)
      faults.Add({&kCrashInFirstStart, 1}, brief);
    if (draw.Chance(kProgramChances.last_crash)) faults.AddLastCrash();
  }
  if (isolates) {
    // The servers' timeouts are unknown, so the lengths vary widely. Short pauses depose one leader after another.
    const std::uint64_t of_leader = draw(2);
    faults.AddRecurring(of_leader, {&kLeaderCutOff, 1}, {storm / 100, storm / 4}, {storm / 20, storm / 2});
    faults.AddRecurring(1 + draw(2) - of_leader, kIsolations, {storm / 20, storm / 3}, {storm / 20, storm / 2});
    for (std::uint64_t pairs = has_fixed_times ? draw(3) : 0; pairs > 0; --pairs) {
      if (restarts && draw.Chance(kProgramChances.pair_with_restart)) {
        faults.AddPair(kNuisances, kRestarts);
      } else {
        faults.AddPair(kIsolations, kNuisances);
      }
    }
  }
  faults.AddRecurring(draw(3), kNuisances, {storm / 10, storm / 3}, {storm / 8, storm / 2});
  if (restarts && draw.Chance(kProgramChances.crash_after_rename))
    faults.AddRecurring(1, {&kCrashAfterRename, 1}, {storm / 14, storm / 4}, {storm / 2000, storm / 20});
}

// A queue is full of requests only while its backend is away, so a crash then has most to lose and to recover.
void DrawBackendOutages(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  Stream draw(chooser, "outages");
  if (!draw.Chance(kProgramChances.backend_outages)) return;
  ProgramStorm faults(chooser, storm, scenario, "faults of the backend");
  const auto outages =
      scenario.cluster().has_object_store() ? ProgramStorm::Kinds(kOutagesOfObjectStore) : kBackendOutages;
  faults.AddRecurring(1, outages, {storm / 10, storm / 2}, {storm / 20, storm / 2});
  if (draw.Chance(kProgramChances.crash_during_outage)) {
    faults.AddRecurring(1, {&kCrashInOutage, 1}, {storm / 8, storm / 3}, {storm / 100, storm / 20});
    faults.AddRecurring(1, {&kCrashInRecovery, 1}, {storm / 8, storm / 4}, {storm / 2000, storm / 20});
  }
}

void DrawServiceFaults(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  Stream draw(chooser, "kinds");
  ProgramStorm faults(chooser, storm, scenario);
  if (!AllowsFixedTimes(scenario))
    return faults.AddRecurring(2, kTroublesOfServices, {storm / 4, storm / 2}, {200ms, 3s});
  if (draw.Chance(kProgramChances.graceful_stops)) faults.AddSingles(1 + draw(2), {&kGracefulStop, 1}, {2s, 4s});
  if (draw.Chance(kProgramChances.kills_of_services)) faults.AddSingles(1, {&kKillOfService, 1}, {200ms, 3s});
  if (draw.Chance(kProgramChances.slow_services)) faults.AddSingles(1 + draw(2), kTroublesOfServices, {1s, 6s});
  if (draw.Chance(kProgramChances.backend_outages) || scenario.faults().empty())
    faults.AddSingles(1, kBackendOutages, {2s, 6s});
}

void DrawFaultsOfFirstStart(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  constexpr std::array kAttacks{
      ProgramFault{"crash", 4, "Created|Created|Wrote|SyncBegan|Renamed|Logged", kAroundTrigger, "keeps", kAnyKeeps},
      ProgramFault{"partition", 1, "Started|Logged", "trigger"}};
  ProgramStorm faults(chooser, storm, scenario);
  for (std::uint64_t count = 1 + Stream(chooser, "attacks")(2); count > 0; --count)
    faults.Add(kAttacks, {storm / 2000, storm / 6});
}

void DrawOperations(core::Chooser& chooser, core::Duration storm, bool repeats, Scenario& scenario) {
  if (std::ranges::count(scenario.swarm().without(), "operation") > 0) return;
  std::uint32_t first = 0;
  for (const auto& program : scenario.cluster().programs()) {
    const std::uint32_t nodes =
        scenario.cluster().programs_size() == 1 ? MembersOf(scenario.cluster()) : program.nodes();
    for (const auto& operation : program.operations()) {
      Stream draw(chooser, "operation " + operation.name());
      if (draw.Chance(kProgramChances.omits_operation)) continue;
      auto& fault = *scenario.add_faults();
      const core::Duration every = draw.Length(storm / 8, storm / 2), lasts = draw.Length(storm / 100, storm / 5);
      const std::string one = nodes == MembersOf(scenario.cluster()) ? "any" : absl::StrCat("n", first + draw(nodes));
      fault.set_kind("operation");
      fault.set_every(RangeText(every / 2, every * 3 / 2));
      fault.set_lasts(RangeText(lasts / 2, lasts));
      fault.add_targets(draw.Chance(kProgramChances.operates_all_nodes) ? NameOfProgram(program) : one);
      if (repeats && !operation.stops() && operation.set().empty() && operation.end().empty()) {
        const core::Duration often = draw.Length(storm / 60, storm / 20);
        fault.set_every(RangeText(often / 2, often * 3 / 2));
        fault.set_lasts(core::FormatDuration(often / 2));
        if (draw.Chance(kProgramChances.operates_leader) && one == "any") fault.set_targets(0, "leader");
      }
      fault.add_params()->set_key("name");
      fault.mutable_params(0)->set_value(operation.name());
    }
    first += nodes;
  }
}

// A rare interleaving gets a chance in every round, whereas independent faults would seldom arrange it once.
void DrawFailovers(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  Stream draw(chooser, "rounds");
  const core::Duration round = draw.Length(storm / 8, storm / 4), lead = round / 5;
  ProgramStorm faults(chooser, storm, scenario);
  if (draw.Chance(kProgramChances.fault_before_failover))
    faults.AddToRounds(kBeforeFailover, round, {}, {lead, 2 * lead});
  faults.AddToRounds(kDepositions, round, lead, {4 * lead, 9 * lead / 2});
  if (draw.Chance(kProgramChances.clock_step_of_deposed))
    faults.AddToRounds({&kClockOfDeposed, 1}, round, 3 * lead / 2, {round, round});
  if (draw.Chance(kProgramChances.fault_after_election))
    faults.AddToRounds(kAfterElection, round, lead, {lead / 4, 4 * lead});
  if (draw.Chance(kProgramChances.last_crash_after_failovers)) faults.AddLastCrash();
}

// A race between the threads of a deposed leader is lost nearly always, so it needs many tries. The servers' timeouts
// are unknown, so the lengths vary widely.
void DrawRepeats(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  Stream draw(chooser, "repeats");
  const core::Duration length = draw.Length(storm / 25, storm / 5);
  ProgramStorm faults(chooser, storm, scenario);
  faults.AddRecurring(1, kRepeated, {length / 3, length}, {length, length});
  if (draw.Chance(kProgramChances.laggard_in_repeats))
    faults.AddRecurring(1, {&kLaggard, 1}, {storm / 12, storm / 5}, {storm / 8, storm / 3});
  if (draw.Chance(kProgramChances.nuisance_in_repeats))
    faults.AddRecurring(1, kNuisances, {storm / 10, storm / 3}, {storm / 8, storm / 2});
}

void DrawEarlyAbsences(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  Stream draw(chooser, "absences");
  ProgramStorm faults(chooser, storm, scenario);
  if (faultline::scenarios::Fault* first = faults.Add(kEarlyAbsences, {storm / 4, storm * 3 / 4}))
    first->set_at(core::FormatDuration(draw.Length(storm / 100, storm / 4)));
  faults.AddSingles(draw(3), kEarlyAbsences, {storm / 10, storm / 2});
  // A crash tests durability only after an acknowledged write.
  if (!draw.Chance(kProgramChances.crash_in_short_run)) return;
  if (faultline::scenarios::Fault* crash = faults.Add({&kCrashOfShortRun, 1}, {storm / 20, storm / 5}))
    crash->set_at(core::FormatDuration(draw.Length(storm / 2, storm * 9 / 10)));
}

// The engine leaves a node that is down outside the core (sim/liveness/settle.h).
void DrawLastingCrash(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  if (MembersOf(scenario.cluster()) < 3 || !AllowsFixedTimes(scenario) || !scenario.workload().maelstrom().empty())
    return;
  faultline::scenarios::Fault* const crash =
      ProgramStorm(chooser, storm, scenario, "lasting crash").Add({&kLastingCrash, 1}, {storm, storm});
  if (crash == nullptr) return;
  crash->set_at(core::FormatDuration(Stream(chooser, "time of lasting crash").Length(storm / 2, storm * 19 / 20)));
  crash->set_lasts(core::FormatDuration(storm));
}

// A node that is cut off can save only the entries that it has. That tells a commit before the node's own sync from one
// beyond its log (tools/programs/facts/announcements.cc).
void DrawIsolationAtEarlyCommit(core::Chooser& chooser, Scenario& scenario) {
  const auto& cluster = scenario.cluster();
  const bool may_commit_early =
      AnnouncesFact(cluster, "commit") &&
      std::ranges::none_of(cluster.programs(), [](const auto& one) { return one.facts().saves_before_commit(); });
  Stream draw(chooser, "early commit");
  if (!may_commit_early || MembersOf(cluster) < 3 || !draw.Chance(kProgramChances.isolation_at_early_commit)) return;
  constexpr core::Duration kLength = sim::programs::kTimeToSave + 1s;
  faultline::scenarios::Fault* const fault = ProgramStorm(chooser, kLength, scenario, "cut at early commit")
                                                 .Add({&kIsolationOfTrigger, 1}, {kLength, kLength});
  if (fault == nullptr) return;
  fault->set_when("CommittedUnsaved");
  fault->set_lasts(core::FormatDuration(kLength));
}

// A pace that is too slow only wastes cheap idle time. One that is too fast lets no leader finish its election.
void DrawHandovers(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  Stream draw(chooser, "chain");
  const core::Duration pace = draw.Length(800ms, 2s);
  AddHandovers({std::min(pace, storm / 10), storm}, pace, scenario);
  ProgramStorm faults(chooser, storm, scenario);
  if (draw.Chance(kProgramChances.nuisance_in_handovers))
    faults.AddRecurring(1, kNuisances, {storm / 10, storm / 3}, {storm / 8, storm / 2});
}

}  // namespace scenarios
