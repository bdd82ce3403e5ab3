// A hang: the victims stop responding, as in a deadlock. At the end of the window a watchdog kills them, and they
// restart.
//
// Unlike after a pause, the messages that arrived meanwhile are lost: they were in the memory of the killed process.
// The machine stays up, so all written records survive.
#include "sim/faults/fault.h"

namespace sim::faults::of_hang {
namespace {

enum Parameters { kMail };

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    const std::uint32_t node = core::Number(victim);
    if (scope.Spares(node)) continue;
    scope.active.undo.push_back(node);
    if (scope.physics.Hang(node)) scope.Effect();
  }
}

void End(FaultScope& scope) {
  for (const std::uint64_t victim : scope.active.undo) {
    const auto node = static_cast<std::uint32_t>(victim);
    scope.physics.Crash(node, Keeps::kAll);
    scope.Restart(node, static_cast<Mail>(scope.Word(kMail)));
    scope.physics.Unhang(node);
  }
}

}  // namespace

extern const FaultKind hang;
const FaultKind hang{
    .name = "hang",
    .summary = "the victims stop responding, and are killed and restarted when the window ends; effects: hangs",
    .targets = "any",
    .parameters = {kMailParameter},
    .begin = Begin,
    .end = End,
    .traits = {.stop = FaultTraits::Stop::kKill}};

}  // namespace sim::faults::of_hang
