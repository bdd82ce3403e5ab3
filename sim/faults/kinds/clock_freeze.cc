// A frozen clock: the victims' wall clocks stand still during the window, as when a host's time source hangs. They then
// jump to where they would have been. Monotonic clocks, and therefore timers, keep running.
#include "sim/faults/fault.h"

namespace sim::faults::of_clock_freeze {
namespace {

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    Clock& clock = scope.physics.clocks[core::Number(victim)];
    scope.Effect(clock.freezes == 0);
    clock.Freeze(scope.physics.now);
  }
}

void End(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) scope.physics.clocks[core::Number(victim)].Thaw();
}

}  // namespace

extern const FaultKind clock_freeze;
const FaultKind clock_freeze{
    .name = "clock_freeze",
    .summary = "the victims' wall clocks stop, and catch up when the window ends; effects: clocks frozen",
    .targets = "any",
    .parameters = {},
    .begin = Begin,
    .end = End,
    .traits = {.moves_clocks = true}};

}  // namespace sim::faults::of_clock_freeze
