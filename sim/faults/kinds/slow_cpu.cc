// A slow processor: the victims need time to process each event, and events that arrive meanwhile wait in the inbox.
//
// Messages, requests, timers and completed syncs are handled in order of arrival, each at the end of its processing
// time. An overloaded node therefore falls further and further behind, and so do its timers. No network delay has this
// effect.
#include "sim/faults/fault.h"

namespace sim::faults::of_slow_cpu {
namespace {

enum Parameters { kBy };

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    scope.physics.Slow(core::Number(victim), scope.Between(kBy), scope.active.kind);
  }
}

void End(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) scope.physics.Quicken(core::Number(victim), scope.Between(kBy));
}

}  // namespace

using Form = FaultParameter::Form;
extern const FaultKind slow_cpu;
const FaultKind slow_cpu{
    .name = "slow_cpu",
    .summary = "the victims need time to process each event, and later events queue up; effects: events slowed",
    .targets = "any",
    .parameters = {{"by", Form::kDuration, "100us..10ms", "processing time per event", "0s..1h", "100us..50ms"}},
    .begin = Begin,
    .end = End,
    .traits = {.leaves_queues = true, .outlasts_by = "by"}};

}  // namespace sim::faults::of_slow_cpu
