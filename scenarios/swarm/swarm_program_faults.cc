#include "scenarios/swarm/swarm_program_faults.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <span>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "scenarios/format/programs.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;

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
constexpr const char* kOfProtocol = "|Replied 'write'|LoggedRarely";

// Programs lose data between a write and its sync, and where they replace files (Pillai et al., OSDI 2014). Replicas
// hide that, unless they fail together (Alagappan et al., "Correlated Crash Vulnerabilities", OSDI 2016).
constexpr std::array kRestarts{
    ProgramFault{"crash", 5, "Replied 'write'", "trigger|all|all|majority", "keeps", kAnyKeeps},
    ProgramFault{"crash", 5, "Wrote|SyncBegan|Synced", kAroundTrigger, "keeps", kAnyKeeps},
    ProgramFault{"crash", 6, "Created|Created|Renamed|Renamed|Truncated|Removed", kAroundTrigger, "keeps", kAnyKeeps},
    ProgramFault{"crash", 2, "LoggedRarely", "trigger|trigger|leader|all", "keeps", kAnyKeeps},
    ProgramFault{"crash", 3, "", "any|leader|minority|all", "keeps", kAnyKeeps},
    ProgramFault{"shutdown", 2, "", "any|leader|all"},
    ProgramFault{"disk_full", 1, "|Created", "any|leader"},
};
constexpr ProgramFault kCrashInFirstStart{"crash", 1, "Created|Wrote|SyncBegan", kAroundTrigger, "keeps", kAnyKeeps};
constexpr ProgramFault kCrashInRecovery{"crash", 1, "Recovering", "trigger", "keeps", kAnyKeeps};

// These last long enough for a failover.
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

std::string OneAlternative(const char* alternatives, Stream& draw) {
  const std::vector<std::string> all = absl::StrSplit(alternatives, '|');
  return draw.OneOf(all);
}

// A later occurrence or a delay reaches the further steps of a procedure that begins with the action.
std::string DrawTriggerAt(std::string action, Stream& draw) {
  constexpr std::uint64_t kLatest = 8;
  if (action.empty()) return "";
  if (const std::uint64_t nth = draw.Magnitude(1, kLatest); nth > 1 && draw.Chance(60))
    absl::StrAppend(&action, " #", nth);
  if (draw.Chance(35)) absl::StrAppend(&action, " +", core::FormatDuration(draw.Length(100us, 50ms)));
  return action;
}

class ProgramStorm {
 public:
  ProgramStorm(core::Chooser& chooser, Scenario& scenario) : chooser_(chooser), scenario_(scenario) {}

  // Adds recurring faults. The mean pause and the longest window of each are drawn from the two ranges.
  void Add(std::uint64_t count, std::span<const ProgramFault> kinds, core::Between pause, core::Between length) {
    std::vector<const ProgramFault*> urn;
    for (const ProgramFault& kind : kinds) {
      if (Allows(kind)) urn.insert(urn.end(), kind.weight, &kind);
    }
    for (; count > 0 && !urn.empty(); --count) {
      Stream draw(chooser_, absl::StrCat("fault ", drawn_++));
      faultline::scenarios::Fault& fault = AddFault(*draw.OneOf(urn), draw);
      const core::Duration every = draw.Length(pause.min, pause.max), lasts = draw.Length(length.min, length.max);
      fault.set_every(RangeText(every / 2, every * 3 / 2));
      fault.set_lasts(RangeText(lasts / 2, lasts));
    }
  }

  void AddOnce(const ProgramFault& kind, core::Between length) {
    Stream draw(chooser_, "single fault");
    if (Allows(kind)) AddFault(kind, draw).set_lasts(core::FormatBetween(length));
  }

 private:
  [[nodiscard]] bool Allows(const ProgramFault& kind) const {
    return std::ranges::count(scenario_.swarm().without(), kind.kind) == 0;
  }

  faultline::scenarios::Fault& AddFault(const ProgramFault& kind, Stream& draw) {
    auto& fault = *scenario_.add_faults();
    fault.set_kind(kind.kind);
    fault.set_when(DrawTriggerAt(OneAlternative(kind.actions, draw), draw));
    std::string target = OneAlternative(kind.targets, draw);
    // Without roles, the node that replies or logs is the best guess.
    if (target == "leader" && !KnowsLeader()) target = fault.when().empty() ? "any" : "trigger";
    fault.add_targets(target);
    const auto add = [&](const char* key, const char* values) {
      auto& parameter = *fault.add_params();
      parameter.set_key(key);
      parameter.set_value(OneAlternative(values, draw));
    };
    if (kind.parameter != nullptr) add(kind.parameter, kind.values);
    if (fault.kind() == "partition" && draw.Chance(20)) add("outsiders", "true");
    return fault;
  }

  [[nodiscard]] bool KnowsLeader() const {
    return std::ranges::any_of(scenario_.cluster().programs(),
                               [](const auto& program) { return program.roles().leader_size() > 0; });
  }

  core::Chooser& chooser_;
  Scenario& scenario_;
  std::uint32_t drawn_ = 0;
};

}  // namespace

// Many runs omit restarts or isolations, so that a frequent failure under one does not hide those under the other.
void DrawProgramFaults(core::Chooser& chooser, core::Duration storm, Scenario& scenario) {
  Stream draw(chooser, "kinds");
  const bool is_alone = MembersOf(scenario.cluster()) == 1 && !scenario.has_traces();
  // Maelstrom nodes are written to keep their state in memory, so only a scenario's own faults end them.
  const bool restarts = scenario.workload().maelstrom().empty() && (draw.Chance(70) || is_alone);
  const bool isolates = !restarts || (draw.Chance(50) && !is_alone);

  ProgramStorm faults(chooser, scenario);
  const core::Between brief{storm / 200, storm / 6};
  if (restarts) faults.Add(1 + draw(3), kRestarts, {storm / 6, storm / 2}, brief);
  if (restarts && draw.Chance(30)) faults.Add(1, {&kCrashInRecovery, 1}, {storm / 8, storm / 4}, brief);
  if (isolates) faults.Add(1 + draw(2), kIsolations, {storm / 8, storm / 3}, {storm / 8, storm * 2 / 3});
  faults.Add(draw(3), kNuisances, {storm / 6, storm / 3}, {storm / 8, storm / 2});
  if (restarts && scenario.run().warm_up().empty() && draw.Chance(10)) faults.AddOnce(kCrashInFirstStart, brief);
}

}  // namespace scenarios
