// The protocol-independent behaviour of clients.
#include <algorithm>

#include "protocols/core/text.h"
#include "sim/engine.h"

namespace sim {

void Engine::Think(std::uint32_t client) {
  if (plan_->workload.sent && !settling_) return AwaitReplayed(client);
  Push(physics_.now + clients_[client].Think(plan_->workload, client, chooser_), kClientWake, 0, client);
}

// Schedules the client's next request from the plan. The wake event's slot is the request's position, counted from 1.
void Engine::AwaitReplayed(std::uint32_t client) {
  const std::vector<SentRequest>& sent = *plan_->workload.sent;
  std::size_t& next = clients_[client].replayed;
  while (next < sent.size() && sent[next].client != client) ++next;
  if (next == sent.size()) return Content(client);
  const core::TrueTime at{sent[next].at};
  ++next;
  Push(std::max(physics_.now, at), kClientWake, static_cast<std::uint32_t>(next), client);
}

// The client becomes idle: it has no more requests.
void Engine::Content(std::uint32_t client) {
  liveness_.BecomeIdle(client, physics_.now);
  service_.Wait(false, physics_.now, ClientEndpoint(client));
  if (meter_) meter_->BecomeIdle(ClientEndpoint(client), physics_.now);
}

std::optional<Engine::Asking> Engine::BeginRequest(const Event& wake, NodeControl& control) {
  Client& client = clients_[wake.to];
  if (wake.slot != 0 && !settling_) client.Resume((*plan_->workload.sent)[wake.slot - 1]);
  if (coreless() || !client.MaySend(plan_->workload, settling_)) {
    if (!client.waiting) Content(wake.to);
    return std::nullopt;
  }
  Absorb(wake, 0);
  ++requests_.sent;
  client.losses = Losses();
  const bool probe = client.Send(settling_);
  liveness_.Asked(wake.to, physics_.now);
  service_.Wait(true, physics_.now, ClientEndpoint(wake.to));
  if (meter_) meter_->Asked(ClientEndpoint(wake.to), client.sequence, physics_.now);
  if (probe) control.Tell(EndpointOf(core::ClientId{wake.to}), facts::ProbeSent{});
  const core::RequestId id{core::ClientId{wake.to}, client.sequence};
  const std::uint32_t to = client.Target(wake.to, physics_.members, chooser_);
  if (sent_ && !settling_) sent_->push_back({wake.to, client.sequence, now(), client.draws, to});
  Push(physics_.now + plan_->workload.timeout, kClientTimeout, static_cast<std::uint32_t>(client.sequence), wake.to);
  return Asking{id, to};
}

RequestDraw Engine::DrawOf(std::uint32_t client) {
  const OperationMix& mix = plan_->workload.mix;
  const std::uint32_t electorate = plan_->electorate == 0 ? physics_.members : plan_->electorate;
  return {clients_[client],
          client,
          chooser_,
          mix,
          physics_.members,
          electorate,
          settling_ ? Ratio{} : mix.changes,
          settling_ ? Ratio{} : mix.transfers};
}

void Engine::EndRequest(core::RequestId id, std::uint32_t replica, bool served, NodeControl& control) {
  const std::uint32_t number = core::Number(id.client);
  if (served) {
    liveness_.Served(number, physics_.now);
    service_.Served(physics_.now, ClientEndpoint(number));
    service_.Wait(false, physics_.now, ClientEndpoint(number));
    if (meter_) meter_->Served(ClientEndpoint(number), physics_.now);
  } else {
    TellAbandoned(id, facts::AbandonReason::kRefused, control);
  }
  ++(served ? requests_.answered : requests_.refused);
  if (clients_[number].Answered(served, replica, ClientsStay())) {
    control.Tell(EndpointOf(id.client), facts::ProbeAnswered{});
  }
  Think(number);
}

bool Engine::TimeOut(const Event& event, NodeControl& control) {
  Client& client = clients_[event.to];
  if (!client.waiting || static_cast<std::uint32_t>(client.sequence) != event.slot) return false;
  Absorb(event, 0);
  ++requests_.timed_out;
  control.Note([&] { return core::Text(core::ClientId{event.to}) + " times out"; });
  TellAbandoned({core::ClientId{event.to}, client.sequence}, facts::AbandonReason::kTimedOut, control);
  client.TimedOut(ClientsStay());
  Think(event.to);
  return true;
}

// Only for requests that were announced as invoked.
void Engine::TellAbandoned(core::RequestId id, facts::AbandonReason reason, NodeControl& control) {
  if (!clients_[core::Number(id.client)].function) return;
  control.Tell(EndpointOf(id.client), facts::Abandoned{id, reason, physics_.now});
}

}  // namespace sim
