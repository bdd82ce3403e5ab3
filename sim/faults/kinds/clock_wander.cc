// Clock wander: the rate of the victims' clocks follows a random walk, as an oscillator's does with temperature and
// age. Steps come at random times. Each is drawn uniformly from the steps of at most `step` that stay within `bound`.
// When the window ends, the rate is restored and the wall clock is corrected.
#include "sim/faults/fault.h"

namespace sim::faults::of_clock_wander {
namespace {

enum Parameters { kStep, kBound, kEvery };

struct Walk {
  PaceChange change;
  std::int64_t step = 0;
  std::int64_t bound = 0;
};

void TakeSteps(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    Walk walk = scope.Noted<Walk>(i);
    const std::int64_t from = walk.change.parts_per_billion;
    const std::int64_t lowest = std::max(from - walk.step, -walk.bound);
    const std::int64_t highest = std::min(from + walk.step, walk.bound);
    const std::int64_t to =
        lowest + static_cast<std::int64_t>(scope.Draw(static_cast<std::uint64_t>(highest - lowest) + 1));
    scope.physics.SetDrift(core::Number(scope.victims()[i]), walk.change, to);
    scope.Note(i, walk);
    scope.Effect(to != from);
  }
  scope.TickAfter(scope.Duration(kEvery));
}

void Begin(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    Walk walk;
    walk.step = scope.Share(kStep).parts_per_billion;
    walk.bound = scope.Share(kBound).parts_per_billion;
    scope.Note(i, walk);
  }
  TakeSteps(scope);
}

void End(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    scope.physics.EndDrift(core::Number(scope.victims()[i]), scope.Noted<Walk>(i).change);
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind clock_wander;
const FaultKind clock_wander{
    .name = "clock_wander",
    .summary = "the rate of the victims' clocks follows a random walk; effects: rate changes",
    .targets = "any",
    .parameters = {{"step", Form::kShare, "50ppm", "largest single change of the rate", "0%..10%", "1ppm..200ppm"},
                   {"bound", Form::kShare, "500ppm", "largest total deviation of the rate", "0%..10%", "50ppm..1%",
                    kMostDrift},
                   {"every", Form::kDuration, "1s..60s", "time between changes", "1ms..24h", "1s..60s"}},
    .begin = Begin,
    .end = End,
    .tick = TakeSteps,
    .traits = {.moves_clocks = true}};

}  // namespace sim::faults::of_clock_wander
