// A clock step: the victims' wall clocks jump forward or back, as when an administrator corrects a machine's time. The
// jump is undone when the window ends. Monotonic clocks, and therefore timers, are unaffected. A protocol that is
// affected has used the wrong clock.
#include "sim/faults/fault.h"

namespace sim::faults::of_clock_step {
namespace {

enum Parameters { kBy, kDirection };
enum Direction { kEither, kForward, kBack };
enum Reasons { kJumpedForward, kJumpedBack };

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    const core::Duration size = scope.Duration(kBy);
    const bool is_forward = scope.Word(kDirection) == kEither ? scope.Draw(2) == 0 : scope.Word(kDirection) == kForward;
    const core::Duration by = is_forward ? size : -size;
    scope.physics.StepClock(core::Number(victim), by);
    scope.active.undo.push_back(static_cast<std::uint64_t>(by.count()));
    if (by != core::Duration{}) scope.EffectOf(is_forward ? kJumpedForward : kJumpedBack);
  }
}

void End(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    const core::Duration by{static_cast<std::int64_t>(scope.active.undo[i])};
    scope.physics.StepClock(core::Number(scope.victims()[i]), -by);
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind clock_step;
const FaultKind clock_step{
    .name = "clock_step",
    .summary = "the victims' wall clocks jump, and the jump is undone when the window ends; effects: jumps",
    .targets = "any",
    .parameters = {{"by", Form::kDuration, "11ms..288s",
                    "size of the jump; a sign, as in -1h, sets the direction; the default is Jepsen's range", "0s..50y",
                    "11ms..288s"},
                   {"direction", Form::kWord, "either", "forward, back, or either at random", "either|forward|back"}},
    .begin = Begin,
    .end = End,
    .reasons = {"forward", "back"},
    .traits = {.moves_clocks = true}};

}  // namespace sim::faults::of_clock_step
