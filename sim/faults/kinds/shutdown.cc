// A graceful shutdown: the victims are told to stop and have until the deadline to finish their work. They are then
// stopped, and restart when the window ends.
//
// A node that finishes early stops early. Only the process stops, not the machine, so its written records survive. In
// `Stop` it may report the work that it abandons (docs/protocols/writing-a-protocol.md), unless it is paused.
#include "sim/faults/fault.h"

namespace sim::faults::of_shutdown {
namespace {

enum Parameters { kDeadline, kMail };

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    const std::uint32_t node = core::Number(victim);
    if (scope.Spares(node)) continue;
    scope.active.undo.push_back(node);
    if (scope.physics.Drain(node)) scope.Effect();
  }
  scope.TickAfter(scope.Duration(kDeadline));
}

// The deadline.
void Tick(FaultScope& scope) {
  for (const std::uint64_t victim : scope.active.undo) scope.physics.Finish(static_cast<std::uint32_t>(victim));
}

void End(FaultScope& scope) {
  Tick(scope);
  scope.RestartAll(static_cast<Mail>(scope.Word(kMail)));
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind shutdown;
const FaultKind shutdown{
    .name = "shutdown",
    .summary =
        "the victims shut down gracefully within a deadline and restart when the window ends; effects: shutdowns",
    .targets = "any",
    .parameters = {{"deadline", Form::kDuration, "1s",
                    "time to finish their work; they are stopped after it, or at the window's end if that is earlier",
                    "0s..1h", "10ms..5s"},
                   kMailParameter},
    .begin = Begin,
    .end = End,
    .tick = Tick,
    .traits = {.stop = FaultTraits::Stop::kShutdown}};

}  // namespace sim::faults::of_shutdown
