// A disk stall: every sync of the victims takes longer. Their writes become durable late, which also delays the
// messages that wait for those writes.
#include "sim/faults/fault.h"

namespace sim::faults::of_disk_stall {
namespace {

enum Parameters { kBy };

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    Disk& disk = scope.physics.disks[core::Number(victim)];
    disk.stall.min += scope.Between(kBy).min;
    disk.stall.max += scope.Between(kBy).max;
    disk.stall_kind = scope.active.kind;
  }
}

void End(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    Disk& disk = scope.physics.disks[core::Number(victim)];
    disk.stall.min -= scope.Between(kBy).min;
    disk.stall.max -= scope.Between(kBy).max;
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind disk_stall;
const FaultKind disk_stall{
    .name = "disk_stall",
    .summary = "a delay is added to each sync of the victims; effects: syncs delayed",
    .targets = "any",
    .parameters = {{"by", Form::kDuration, "50ms..500ms", "delay added to each sync", "0s..1h", "1ms..5s"}},
    .begin = Begin,
    .end = End,
    .traits = {.outlasts_by = "by"}};

}  // namespace sim::faults::of_disk_stall
