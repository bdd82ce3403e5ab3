// Turns the clients' decisions (client_group.h) into events and facts.
#include "protocols/core/text.h"
#include "sim/engine/engine.h"

namespace sim {

void Engine::Think(std::uint32_t client) {
  const std::optional<ClientGroup::Wake> wake = clients_.NextWake(client, physics_.now, chooser_);
  if (!wake) return callers_.BecomeIdle(client, physics_.now);
  const WorkloadPlan& workload = plan_->workload;
  if (wake->replayed != 0 && workload.idle_in_gaps && wake->at - physics_.now > workload.timeout + workload.think.max)
    callers_.BecomeIdle(client, physics_.now);
  Push(wake->at, kClientWake, wake->replayed, client);
}

std::optional<Engine::Asking> Engine::BeginRequest(const Event& wake, NodeControl& control) {
  const auto request = clients_.Send(wake.to, {physics_.now, wake.slot}, Losses(), chooser_);
  if (!request) {
    if (!clients_[wake.to].waiting) callers_.BecomeIdle(wake.to, physics_.now);
    return std::nullopt;
  }
  const core::RequestId id = request->id;
  Absorb(wake, 0);
  callers_.Asked(wake.to, id.sequence, physics_.now);
  waits_.Asked(ClientEndpoint(wake.to), id.sequence, first_server_ + request->to, physics_);
  if (request->first_probe) control.Tell(EndpointOf(id.client), facts::ProbeSent{});
  Push(physics_.now + plan_->workload.timeout, kClientTimeout, static_cast<std::uint32_t>(id.sequence), wake.to);
  return Asking{id, first_server_ + request->to};
}

void Engine::NoteKind(core::ClientId client, bool only_reads) {
  waits_.SetKind(ClientEndpoint(core::Number(client)), only_reads ? RequestKind::kRead : RequestKind::kWrite);
}

void Engine::EndRequest(core::RequestId id, std::uint32_t replica, bool served, NodeControl& control) {
  const std::uint32_t client = core::Number(id.client);
  waits_.Ended(ClientEndpoint(client), served, physics_);
  if (served) {
    callers_.Served(client, physics_.now);
  } else {
    TellAbandoned(id, facts::AbandonReason::kRefused, control);
    if (clients_.sticky()) callers_.liveness.StickyClientRefused(physics_.now);
  }
  if (clients_.Answer(client, replica - first_server_, served))
    control.Tell(EndpointOf(id.client), facts::ProbeAnswered{});
  Think(client);
}

bool Engine::TimeOut(const Event& event, NodeControl& control) {
  if (!clients_.TimeOut(event.to, event.slot)) return false;
  Absorb(event, 0);
  control.Record([&] { return Entry{.kind = Entry::Kind::kTimesOut, .request = {core::ClientId{event.to}, 0}}; });
  TellAbandoned({core::ClientId{event.to}, clients_[event.to].sequence}, facts::AbandonReason::kTimedOut, control);
  waits_.Ended(ClientEndpoint(event.to), false, physics_);
  Think(event.to);
  return true;
}

// Only for requests that were announced as invoked.
void Engine::TellAbandoned(core::RequestId id, facts::AbandonReason reason, NodeControl& control) {
  if (!clients_[core::Number(id.client)].function) return;
  control.Tell(EndpointOf(id.client), facts::Abandoned{id, reason, physics_.now});
}

}  // namespace sim
