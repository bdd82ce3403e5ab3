// Failing syncs. Afterwards only some of the records are on the disk, but the kernel has marked all of them clean. A
// second sync would succeed although records are lost (PostgreSQL's "fsyncgate", 2018; Rebello et al., "Can
// Applications Recover from fsync Failures?", ATC 2020). So the host never retries: the process stops, and restarts
// from the records that are really on the disk.
#include "sim/faults/fault.h"

namespace sim::faults::of_sync_error {
namespace {

enum Parameters { kMode, kChance, kRestart };
enum Mode { kOnce, kSticky };

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    const Ratio chance = scope.Share(kChance);
    SyncErrors& errors = scope.physics.disks[core::Number(victim)].errors;
    if (errors.open) continue;
    const bool once = scope.Word(kMode) == kOnce;
    errors = {true, true, once, chance, scope.Between(kRestart), scope.active.kind};
    scope.active.undo.push_back(core::Number(victim));
  }
}

void End(FaultScope& scope) {
  for (const std::uint64_t victim : scope.active.undo) scope.physics.disks[victim].errors = {};
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind sync_error;
const FaultKind sync_error{
    .name = "sync_error",
    .summary = "the victims' syncs fail, which stops their processes; effects: syncs failed",
    .targets = "any",
    .parameters = {{"mode", Form::kWord, "once",
                    "once: at most one sync per victim fails in the window; sticky: any sync may fail", "once|sticky",
                    "once|sticky"},
                   {"chance", Form::kShare, "100%", "probability that a sync fails", "", "1%..100%"},
                   {"restart", Form::kDuration, "100ms..1s", "time until the process restarts", "0s..1h", "10ms..5s"}},
    .begin = Begin,
    .end = End,
    .traits = {.disk = FaultTraits::Disk::kFails, .outlasts_by = "restart"}};

}  // namespace sim::faults::of_sync_error
