// A slow disk: every sync of the victims takes a multiple of its normal time, as during an array rebuild or under load
// from other processes.
#include "sim/faults/fault.h"

namespace sim::faults::of_disk_slow {
namespace {

enum Parameters { kTimes };

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    Disk& disk = scope.physics.disks[core::Number(victim)];
    const std::uint64_t more = scope.Count(kTimes) - 1;
    disk.slow += more;
    disk.slow_kind = scope.active.kind;
    scope.active.undo.push_back(more);
  }
}

void End(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    scope.physics.disks[core::Number(scope.victims()[i])].slow -= scope.active.undo[i];
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind disk_slow;
const FaultKind disk_slow{
    .name = "disk_slow",
    .summary = "the victims' syncs take several times as long; effects: syncs delayed",
    .targets = "any",
    .parameters = {{"times", Form::kCount, "2..20", "factor on each sync's latency", "1..1000", "2..20"}},
    .begin = Begin,
    .end = End,
    .traits = {.outlasts_by = "times"}};

}  // namespace sim::faults::of_disk_slow
