// The engine's services to nodes that are whole machines (machine_node.h).
#include "sim/engine.h"

namespace sim {

void Engine::EndMachineStep(std::uint32_t node, const MachineStep& step) {
  if (step.power_fails) {
    physics_.CutPower(node, Keeps::kRandom);
    FailPower(node, step.control);
  } else if (step.restart_after) {
    StopNode(node, Keeps::kAll, step.control);
    RestartAfter(node, *step.restart_after);
  }
}

void Engine::HandOver(EventKind kind, std::uint32_t slot, std::uint32_t to) {
  ++physics_.network.counts().sent;
  if (causes_) RecordCopy(kind, slot, physics_.now);
  scheduler_.PushLast(physics_.now, kind, slot, to);
}

void Engine::TellFailed(core::RequestId id, NodeControl& control) {
  TellAbandoned(id, facts::AbandonReason::kFailed, control);
  clients_[core::Number(id.client)].function.reset();  // so EndRequest announces no second ending
}

}  // namespace sim
