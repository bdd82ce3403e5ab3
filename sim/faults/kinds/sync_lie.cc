// Lying syncs: the disk acknowledges a sync but keeps the records in a cache that a power failure empties. The
// watermark is lost too, so recovery cannot detect the loss. The next honest sync writes the whole cache.
#include "sim/faults/fault.h"

namespace sim::faults::of_sync_lie {
namespace {

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    const std::uint32_t node = core::Number(victim);
    Disk& disk = scope.physics.disks[node];
    if (!scope.physics.MayDamage(node)) {
      disk.Spare();
      continue;
    }
    disk.lying.Begin(scope.active.kind);
    scope.active.undo.push_back(node);
  }
}

void End(FaultScope& scope) {
  for (const std::uint64_t victim : scope.active.undo) scope.physics.disks[victim].lying.End();
}

}  // namespace

extern const FaultKind sync_lie;
const FaultKind sync_lie{
    .name = "sync_lie",
    .summary = "the victims' syncs are acknowledged but persist nothing; effects: syncs",
    .targets = "any",
    .parameters = {},
    .begin = Begin,
    .end = End,
    .beyond = "if a disk lies about a sync, no protocol can keep its promises through a power failure",
    .traits = {.disk = FaultTraits::Disk::kLies}};

}  // namespace sim::faults::of_sync_lie
