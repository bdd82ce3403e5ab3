// An inserted leap second: the victims' wall clocks lose one second. With mode=repeat, one second of the window occurs
// twice, as in POSIX time. With mode=smear, the second is spread evenly over the whole window.
//
// True time has no leap seconds, so a clock that applied one is a second behind those that have not. That disagreement
// is the danger: some hosts step, some smear, and some never learn of the leap second. When the window ends, the
// victims jump forward by one second and agree with the others again.
#include "sim/faults/fault.h"

namespace sim::faults::of_leap_second {
namespace {

enum Parameters { kMode };
enum Mode { kRepeat, kSmear };

constexpr core::Duration kSecond{Clock::kBillion};

// In a window shorter than a second, the clock stands still but does not run backwards.
std::int64_t SmearOver(core::Duration length) {
  return -std::min(Clock::kBillion, Clock::kBillion * Clock::kBillion / length.count());
}

void Begin(FaultScope& scope) {
  const core::Duration length = scope.active.window.end - scope.physics.now.time_since_epoch();
  if (length <= core::Duration{}) return;
  if (scope.Word(kMode) == kRepeat) {
    scope.TickAfter(core::Duration{static_cast<std::int64_t>(scope.Draw(static_cast<std::uint64_t>(length.count())))});
    return;
  }
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    PaceChange change;
    scope.physics.SetSlew(core::Number(scope.victims()[i]), change, SmearOver(length));
    scope.Note(i, change);
    scope.Effect();
  }
}

void Repeat(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    scope.physics.StepClock(core::Number(scope.victims()[i]), -kSecond);
    scope.Note(i, kSecond);
    scope.Effect();
  }
}

void End(FaultScope& scope) {
  if (scope.active.undo.empty()) return;  // the window ended first
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    const std::uint32_t victim = core::Number(scope.victims()[i]);
    if (scope.Word(kMode) == kRepeat) {
      scope.physics.StepClock(victim, kSecond);
    } else {
      scope.physics.EndSlew(victim, scope.Noted<PaceChange>(i));
    }
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind leap_second;
const FaultKind leap_second{
    .name = "leap_second",
    .summary = "the victims' wall clocks lose a second and regain it when the window ends; effects: clocks changed",
    .targets = "all",
    .parameters = {{"mode", Form::kWord, "repeat",
                    "one second occurs twice (repeat), or the clock runs slow throughout the window (smear)",
                    "repeat|smear", "repeat|smear"}},
    .begin = Begin,
    .end = End,
    .tick = Repeat,
    .traits = {.moves_clocks = true}};

}  // namespace sim::faults::of_leap_second
