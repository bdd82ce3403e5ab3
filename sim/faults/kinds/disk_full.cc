// A full disk: nothing can be appended. A process cannot continue without writing, so it stops at its next write. It
// restarts when there is space again.
#include "sim/faults/fault.h"

namespace sim::faults::of_disk_full {
namespace {

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    scope.active.undo.push_back(core::Number(victim));
    scope.physics.disks[core::Number(victim)].full.Begin(scope.active.kind);
  }
}

void End(FaultScope& scope) {
  for (const std::uint64_t victim : scope.active.undo) {
    const auto node = static_cast<std::uint32_t>(victim);
    Disk& disk = scope.physics.disks[node];
    disk.full.End();
    if (disk.full.on() || !disk.starved) continue;
    disk.starved = false;
    scope.physics.Restart(node);
  }
}

}  // namespace

extern const FaultKind disk_full;
const FaultKind disk_full{.name = "disk_full",
                          .summary =
                              "the disk is full: a process stops at its next write and restarts when the window ends; "
                              "effects: processes stopped",
                          .targets = "any",
                          .parameters = {},
                          .begin = Begin,
                          .end = End,
                          .traits = {.disk = FaultTraits::Disk::kFails}};

}  // namespace sim::faults::of_disk_full
