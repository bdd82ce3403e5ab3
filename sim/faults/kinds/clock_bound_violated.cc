// A violated clock bound: during the window, true time lies before or after the victims' bounds on the wall clock
// (Env::wall_bounds). Only the bounds are wrong; the clock's reading is unchanged. A protocol that acts on such bounds
// trusts them by design ("Spanner", OSDI 2012, §3 and §4.2). This fault shows how much of its safety depends on them.
#include "sim/faults/fault.h"

namespace sim::faults::of_clock_bound_violated {
namespace {

enum Parameters { kBy };

void Begin(FaultScope& scope) {
  scope.physics.lying_bounds = scope.active.kind;
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    const core::Duration size = scope.Duration(kBy);
    const core::Duration by = scope.Draw(2) == 0 ? size : -size;
    scope.physics.clocks[core::Number(scope.victims()[i])].bound_error += by;
    scope.Note(i, by);
  }
}

void End(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    scope.physics.clocks[core::Number(scope.victims()[i])].bound_error -= scope.Noted<core::Duration>(i);
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind clock_bound_violated;
const FaultKind clock_bound_violated{
    .name = "clock_bound_violated",
    .summary = "the victims' wall clock bounds do not contain true time; effects: wrong bounds that were read",
    .targets = "any",
    .parameters = {{"by", Form::kDuration, "1ms..1s", "distance between the bounds and true time", "0s..50y",
                    "1us..10s"}},
    .begin = Begin,
    .end = End,
    .beyond = "protocols may rely on the bounds of the wall clock",
    .traits = {.moves_clocks = true, .not_for_programs = "their clocks have no error bounds"}};

}  // namespace sim::faults::of_clock_bound_violated
