// An operator stops the victims, changes a parameter of their protocol, and restarts them at the end of the window. The
// change is permanent. The other nodes keep the old value, as in any rollout.
#include "sim/faults/fault.h"

namespace sim::faults::of_change_parameter {
namespace {

void Begin(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    const std::uint32_t node = core::Number(victim);
    if (node >= scope.physics.members || !scope.Crash(node, Keeps::kAll)) continue;
    if (scope.physics.machines.empty()) {
      scope.physics.orders.push_back({Order::Kind::kRevise, node, {}, {}, scope.active.slot});
    } else {
      scope.physics.machines[node].orders.push_back(
          {MachineOrder::What::kRevision, scope.active.kind, std::string(scope.Text(0))});
    }
  }
}

void End(FaultScope& scope) { scope.RestartAll(Mail::kDeliver); }

}  // namespace

extern const FaultKind change_parameter;
const FaultKind change_parameter{
    .name = "change_parameter",
    .summary =
        "an operator stops the victims and restarts them with a changed parameter when the window ends; effects: stops",
    .targets = "all",
    .parameters = {{"set", FaultParameter::Form::kSetting, "",
                    "required: a key of cluster.config, or a variable of a program, and its new value, such as "
                    "election_timeout=1s..2s"}},
    .begin = Begin,
    .end = End,
    .beyond = "a swarm draws the parameters of a whole cluster"};

}  // namespace sim::faults::of_change_parameter
