// A suspended virtual machine: the victims are paused for the first part of the window. With mono=frozen their clocks
// stop too, so their timers keep their remaining time. Their wall clocks then lag by the length of the pause, until the
// host corrects them at the end of the window. With mono=running both clocks keep running, and overdue timers fire as
// soon as the pause ends.
#include "sim/faults/fault.h"

namespace sim::faults::of_vm_pause {
namespace {

enum Parameters { kMono, kAsleep };
enum Mono { kFrozen, kRunning };

struct Sleep {
  core::Duration length{};
  std::int64_t stands_still = 0;  // it was running when it was suspended
  std::int64_t awake = 0;
};

core::Duration PartOf(core::Duration whole, Ratio share) {
  const auto billionths = __int128{whole.count()} * share.parts_per_billion;
  return core::Duration{static_cast<std::int64_t>(billionths / Clock::kBillion)};
}

void Begin(FaultScope& scope) {
  const core::Duration window = scope.active.window.end - scope.physics.now.time_since_epoch();
  const core::Duration length = PartOf(window, scope.Share(kAsleep));
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    const std::uint32_t node = core::Number(scope.victims()[i]);
    const bool stands_still = scope.physics.Pause(node);
    scope.Effect(stands_still);
    if (!scope.physics.machines.empty()) ++scope.physics.machines[node].suspensions;
    if (scope.Word(kMono) == kFrozen) scope.physics.StopLocal(node);
    scope.Note(i, Sleep{length, stands_still, 0});
  }
  if (length < window) scope.TickAfter(length);
}

void WakeUp(FaultScope& scope) {
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    const std::uint32_t node = core::Number(scope.victims()[i]);
    Sleep sleep = scope.Noted<Sleep>(i);
    if (scope.Word(kMono) == kFrozen) {
      scope.physics.StartLocal(node);
      scope.physics.StepClock(node, -sleep.length);
    }
    if (!scope.physics.machines.empty()) --scope.physics.machines[node].suspensions;
    const bool waited_to_start = scope.physics.Resume(node) && scope.physics.processes[node].start_due;
    scope.Effect(waited_to_start && sleep.stands_still == 0);
    sleep.awake = 1;
    scope.Note(i, sleep);
  }
}

void End(FaultScope& scope) {
  if (scope.victims().empty()) return;
  if (scope.Noted<Sleep>(0).awake == 0) WakeUp(scope);
  if (scope.Word(kMono) == kRunning) return;
  for (std::size_t i = 0; i < scope.victims().size(); ++i) {
    scope.physics.StepClock(core::Number(scope.victims()[i]), scope.Noted<Sleep>(i).length);
  }
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind vm_pause;
const FaultKind vm_pause{
    .name = "vm_pause",
    .summary =
        "the victims are suspended; if their clocks stop too, they resume with lagging wall clocks; effects: pauses",
    .targets = "any",
    .parameters = {{"mono", Form::kWord, "frozen", "whether their clocks stop too (frozen) or keep running (running)",
                    "frozen|running", "frozen|running", "running"},
                   {"asleep", Form::kShare, "50%", "fraction of the window for which they are suspended", "1%..100%",
                    "10%..100%"}},
    .begin = Begin,
    .end = End,
    .tick = WakeUp,
    .traits = {.pauses = true}};

}  // namespace sim::faults::of_vm_pause
