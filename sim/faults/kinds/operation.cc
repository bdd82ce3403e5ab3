// An operator performs one of the `operations` that the scenario declares for a program, on one victim after another.
// tools/programs/operator.cc has the steps.
#include <string>

#include "sim/faults/fault.h"

namespace sim::faults::of_operation {
namespace {

enum Parameters { kName };

void Begin(FaultScope& scope) {
  if (scope.physics.machines.empty()) return;  // the nodes are no programs
  const core::Duration lasts = scope.active.window.end - scope.active.window.begin;
  for (const core::NodeId victim : scope.victims()) {
    scope.physics.machines[core::Number(victim)].orders.push_back(
        {MachineOrder::What::kOperation, scope.active.kind, std::string(scope.Text(kName)), lasts});
  }
}

void End(FaultScope& /*scope*/) {}  // the operator finishes the work

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): a kind is named like its file
extern const FaultKind operation;
const FaultKind operation{
    .name = "operation",
    .summary = "an operator performs one of a program's `operations` on each victim in turn; effects: operations done",
    .targets = "any",
    .parameters = {{"name", FaultParameter::Form::kText, "", "required: the name of the operation"}},
    .begin = Begin,
    .end = End,
    .beyond = "only programs have operations",
    .traits = {.needs_programs = true}};

}  // namespace sim::faults::of_operation
