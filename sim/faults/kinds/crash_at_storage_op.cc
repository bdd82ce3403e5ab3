// The power fails at a given storage operation, counted from the beginning of the window. An operation is the append of
// a record, the beginning of a sync, or its completion. One run for each operation tries every state in which a crash
// can leave a disk (Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014).
#include "sim/faults/fault.h"

namespace sim::faults::of_crash_at_storage_op {
namespace {

enum Parameters { kOperation, kRestart };

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    const std::uint64_t operation = scope.Count(kOperation);
    Fuse& fuse = scope.physics.disks[core::Number(victim)].fuse;
    if (fuse.open) continue;
    fuse = {true, operation, scope.Between(kRestart), scope.active.kind};
    scope.active.undo.push_back(core::Number(victim));
  }
}

void End(FaultScope& scope) {
  for (const std::uint64_t victim : scope.active.undo) scope.physics.disks[victim].fuse = {};
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind crash_at_storage_op;
const FaultKind crash_at_storage_op{
    .name = "crash_at_storage_op",
    .summary = "the victims' power fails at a storage operation; effects: power failures",
    .targets = "any",
    .parameters = {{"op", Form::kCount, "1",
                    "number of the operation within the window; each append, sync start and sync end counts",
                    "1..1000000000", "1..200"},
                   {"restart", Form::kDuration, "100ms..1s", "time until the node restarts", "0s..1h", "10ms..5s"}},
    .begin = Begin,
    .end = End,
    .traits = {.stop = FaultTraits::Stop::kPowerFailure, .stops_in_window = true, .outlasts_by = "restart"}};

}  // namespace sim::faults::of_crash_at_storage_op
