// Clock drift: both clocks of the victims run fast or slow during the window, so their timers fire early or late. When
// the window ends, the wall clock is corrected; local time keeps its gain.
#include "sim/faults/fault.h"

namespace sim::faults::of_clock_drift {
namespace {

enum Parameters { kBy, kDirection };
enum Direction { kEither, kFaster, kSlower };

void Begin(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    const std::int64_t by = scope.Share(kBy).parts_per_billion;
    const std::size_t direction = scope.Word(kDirection);
    const bool slower = direction == kSlower || (direction == kEither && scope.Draw(2) == 1);
    PaceChange change;
    scope.physics.SetDrift(core::Number(scope.victims()[i]), change, slower ? -by : by);
    scope.Note(i, change);
    scope.Effect(by != 0);
  }
}

void End(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    scope.physics.EndDrift(core::Number(scope.victims()[i]), scope.Noted<PaceChange>(i));
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind clock_drift;
const FaultKind clock_drift{
    .name = "clock_drift",
    .summary = "clocks of the victims run fast or slow; effects: clocks changed",
    .targets = "any",
    .parameters = {{"by", Form::kShare, "0%..1%", "how much faster or slower", "0%..10%", "10ppm..10%", kMostDrift},
                   {"direction", Form::kWord, "either", "faster, slower, or either at random", "either|faster|slower",
                    "either|faster|slower"}},
    .begin = Begin,
    .end = End,
    .traits = {.moves_clocks = true}};

}  // namespace sim::faults::of_clock_drift
