// A pause: the victims stop running, as in a long garbage collection or a suspended virtual machine. Packets that
// arrive meanwhile wait. When the victims resume, all overdue timers fire together, while the rest of the cluster has
// moved on.
#include "sim/faults/fault.h"

namespace sim::faults::of_pause {
namespace {

void Begin(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    const bool stands_still = scope.physics.Pause(core::Number(scope.victims()[i]));
    scope.Effect(stands_still);
    scope.Note(i, std::uint64_t{stands_still});
  }
}

void End(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    const std::uint32_t node = core::Number(scope.victims()[i]);
    const bool waited_to_start = scope.physics.Resume(node) && scope.physics.processes[node].start_due;
    scope.Effect(waited_to_start && scope.Noted<std::uint64_t>(i) == 0);
  }
}

}  // namespace

extern const FaultKind pause;
const FaultKind pause{.name = "pause",
                      .summary = "the victims pause and resume when the window ends; effects: pauses",
                      .targets = "any",
                      .parameters = {},
                      .begin = Begin,
                      .end = End,
                      .traits = {.pauses = true}};

}  // namespace sim::faults::of_pause
