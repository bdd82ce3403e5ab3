// A synced file of a program is damaged while the program is down (Ganesan et al., "Redundancy Does Not Imply Fault
// Tolerance", FAST 2017). The disk budget decides which nodes may be hit.
#include <array>
#include <string>

#include "sim/faults/fault.h"

namespace sim::faults::of_file_damage {
namespace {

enum Parameters { kHow, kFiles };
constexpr std::array kWays{MachineOrder::What::kFlip, MachineOrder::What::kTruncation, MachineOrder::What::kRemoval};

void Begin(FaultScope& scope) {
  Physics& physics = scope.physics;
  if (physics.machines.empty()) return;  // the nodes are no programs
  for (const core::NodeId victim : scope.victims()) {
    const std::uint32_t node = core::Number(victim);
    if (!physics.MayDamage(node)) ++physics.spared[scope.active.kind];
    if (!physics.MayDamage(node) || scope.Spares(node)) continue;
    scope.active.undo.push_back(node);
    physics.Crash(node, Keeps::kAll);
    const std::size_t way = scope.Word(kHow) < kWays.size() ? scope.Word(kHow) : scope.Draw(kWays.size());
    physics.machines[node].orders.push_back({kWays[way], scope.active.kind, std::string(scope.Text(kFiles))});
  }
}

void End(FaultScope& scope) { scope.RestartAll(Mail::kDeliver); }

}  // namespace

using Form = FaultParameter::Form;
// NOLINTNEXTLINE(readability-identifier-naming): a kind is named like its file
extern const FaultKind file_damage;
const FaultKind file_damage{
    .name = "file_damage",
    .summary = "the victims' programs are killed, and restart with one synced file damaged; effects: files damaged",
    .targets = "all",
    .parameters = {{"how", Form::kWord, "any", "flip one bit, truncate the file, remove it, or any of these",
                    "flip|truncate|remove|any"},
                   {"files", Form::kText, "*", "only files whose path contains this pattern; * stands for any text"}},
    .begin = Begin,
    .end = End,
    .beyond = "only programs have files",
    .traits = {.stop = FaultTraits::Stop::kKill, .disk = FaultTraits::Disk::kDamaged, .needs_programs = true}};

}  // namespace sim::faults::of_file_damage
