// A wiped disk: the victims lose power, and the machines come back with empty disks.
//
// A node that mistakes an empty disk for a first start has forgotten its votes and promises, and may break them. So the
// node's identity is lost with its records, and recovery detects that (sim/model/disk.h). The node halts, unless its
// protocol can rejoin without state. The disk budget decides which disks may be wiped. It does not protect a removed
// member.
#include "sim/faults/fault.h"

namespace sim::faults::of_wipe {
namespace {

enum Parameters { kMail };

void Begin(FaultScope& scope) {
  Physics& physics = scope.physics;
  for (const core::NodeId victim : scope.victims()) {
    const std::uint32_t node = core::Number(victim);
    if (!physics.MayDamage(node) && !physics.IsRetired(node)) {
      ++physics.spared[scope.active.kind];
      continue;
    }
    const bool was_down = physics.processes[node].crashes > 0;
    if (!scope.Crash(node, Keeps::kSynced)) continue;  // Crash counts the effect if the node was up
    if (!physics.machines.empty()) {
      physics.machines[node].wiped = true;
      scope.Effect(was_down);
    }
    Disk& disk = physics.disks[node];
    if (physics.processes[node].halted || disk.durable() == disk.first()) continue;
    const bool wiped = disk.Damage(disk.first(), Flaw::kStale);
    if (wiped && was_down) scope.Effect();  // the disk of a machine that is down is lost as well
  }
}

void End(FaultScope& scope) { scope.RestartAll(static_cast<Mail>(scope.Word(kMail))); }

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind wipe;
const FaultKind wipe{
    .name = "wipe",
    .summary = "the victims lose power and come back with empty disks; effects: disks wiped, even empty ones",
    .targets = "any",
    .parameters = {kMailParameter},
    .begin = Begin,
    .end = End,
    .traits = {.stop = FaultTraits::Stop::kPowerFailure, .disk = FaultTraits::Disk::kDamaged}};

}  // namespace sim::faults::of_wipe
