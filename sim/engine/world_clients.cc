// The way of a client's request to its node, and of the reply back.
#include "protocols/core/check.h"
#include "sim/engine/machines.h"
#include "sim/engine/world.h"

namespace sim {

bool World::Wake(const Event& event) {
  const std::optional<Asking> asking = BeginRequest(event, *this);
  if (!asking) return false;
  const core::ClientTypes& types = type().clients;
  const core::RequestId id = asking->id;
  std::uint32_t to = asking->to;
  const RequestDraw draw = DrawOf(event.to);
  core::Any request;
  if (types.draw != nullptr) {
    // Unique and readable: 7000000012 is the 12th request of c7.
    types.draw(&draw, std::uint64_t{event.to} * 1'000'000'000 + id.sequence, clients_[event.to].mark, request);
    if (has_machines()) to = nodes_.machines->Complete(request, to, draw);
    AnnounceInvoked(id, to, request);
  } else if (std::optional<core::ClientCall> call = types.takes_calls ? observer_->NextCall(draw, to) : std::nullopt) {
    NoteKind(id.client, call->only_reads());
    request.Emplace(0, *std::move(call));
  } else {
    return true;
  }
  AddLine([&] {
    return EntrySource{
        .kind = Entry::Kind::kAsks, .node = to, .value = DetailOf(request, types.request.text), .request = id};
  });
  PostRequest(id, to, std::move(request));
  return true;
}

void World::AnnounceInvoked(core::RequestId id, std::uint32_t to, const core::Any& request) {
  if (type().clients.describe_request == nullptr) return;
  std::optional<facts::Invoked> invoked = type().clients.describe_request(request.value());
  clients_[core::Number(id.client)].function.reset();
  if (!invoked) return;
  NoteKind(id.client, invoked->function == facts::Operation::kRead);
  invoked->request = id;
  invoked->target = core::NodeId{to};
  invoked->at = physics_.now;
  clients_[core::Number(id.client)].function = invoked->function;
  observer_->OnEngineFact(EndpointOf(id.client), *invoked);
}

void World::SendOfClient(const Transport::Route& route, std::uint32_t about, core::Any&& content) {
  carried_ = core::Exchange{.sequence = route.id.sequence, .is_answer = route.kind == kReply};
  if (route.kind == kReply) waits_.Sent(*carried_, route.from, route.to, physics_);
  const std::uint32_t slot = (route.kind == kRequest ? transport_.requests : transport_.replies).next();
  const Network::Flight flight = SendPlainly(route.from, route.to, route.kind, slot, about);
  if (flight.outcome == Network::Flight::Outcome::kArrives) {
    transport_.Put(route, flight.number, std::move(content));
  } else if (flight.outcome == Network::Flight::Outcome::kUndecided) {
    Send(route, about, std::move(content));
  }
  carried_.reset();
}

void World::PostRequest(core::RequestId id, std::uint32_t to, core::Any&& request) {
  const std::uint32_t from = ClientEndpoint(core::Number(id.client));
  const auto own = has_machines() ? nodes_.machines->MachineOf(id.client) : std::nullopt;
  if (!own) return SendOfClient({kRequest, from, to, id}, to, std::move(request));
  if (causes_) RecordSend(from, *own, type().clients.request.text, request);
  HandOver(kRequest, transport_.requests.Put({id, from, kOnNoLink, std::move(request)}), *own);
}

bool World::Ask(const Event& event) {
  Slab<Transport::ClientPacket>& requests = transport_.requests;
  const core::RequestId id = requests[event.slot].id;
  const std::uint32_t client = requests[event.slot].from;
  if (!ComesThrough(event, client, event.to)) return false;
  waits_.Arrived({.sequence = id.sequence}, client, event.to, physics_);
  if (!IsTaken(event, client)) return false;
  if (causes_) RecordDelivery(event);
  const core::Any request = std::move(requests[event.slot].content);
  requests.FreePlain(event.slot);
  ++physics_.network.counts().delivered;
  const core::PacketType& kind = type().clients.request;
  Absorb(event, core::Number(id.client));
  kind.absorb(digest_.state, request.value());
  AddLine([&] {
    return EntrySource{.kind = Entry::Kind::kRequest, .node = event.to, .value = {&request, kind.text}, .request = id};
  });
  if (settling()) observer_->OnEngineFact(core::NodeId{event.to}, facts::LateRequest{});
  RunNode(event.to, {}, [&](core::AnyNode& node, const core::NodeStep& step) { node.Ask(id, request, step); });
  return true;
}

void World::Inject(std::uint32_t node, core::RequestId id, const core::Any& request, Observer& observer) {
  CHECK(core::Number(id.client) >= clients_.size());
  observer_ = &observer;
  if (!physics_.processes[node].attentive()) return;
  type().clients.request.absorb(digest_.state, request.value());
  RunNode(node, {}, [&](core::AnyNode& held, const core::NodeStep& step) { held.Ask(id, request, step); });
}

void World::Sink::Reply(std::span<core::Effects::Replied> replies) {
  for (core::Effects::Replied& replied : replies) world_.PostReply(node_, replied.to, std::move(replied.reply));
}

void World::PostReply(std::uint32_t from, core::RequestId to, core::Any&& reply) {
  const std::uint32_t client = core::Number(to.client);
  if (client >= clients_.size()) return;
  if (!has_machines() || !nodes_.machines->MachineOf(to.client))
    return SendOfClient({kReply, from, ClientEndpoint(client), to}, client, std::move(reply));
  if (causes_) RecordSend(from, ClientEndpoint(client), type().clients.reply.text, reply);
  const std::uint32_t server = nodes_.machines->ServerOf(reply);
  HandOver(kReply, transport_.replies.Put({to, server, kOnNoLink, std::move(reply)}), client);
}

bool World::Answer(const Event& event) {
  Slab<Transport::ClientPacket>& replies = transport_.replies;
  const core::RequestId id = replies[event.slot].id;
  const std::uint32_t from = replies[event.slot].from;
  if (!ComesThrough(event, from, ClientEndpoint(event.to))) return false;
  if (causes_) RecordDelivery(event);
  const core::Any reply = std::move(replies[event.slot].content);
  replies.FreePlain(event.slot);
  ++physics_.network.counts().delivered;
  const core::ClientTypes& types = type().clients;
  Absorb(event, from);
  types.reply.absorb(digest_.state, reply.value());
  AddLine([&] {
    return EntrySource{
        .kind = Entry::Kind::kReply, .node = from, .value = DetailOf(reply, types.reply.text), .request = id};
  });
  Client& client = clients_[event.to];
  if (!client.waiting || id.sequence != client.sequence) return true;  // it has timed out
  waits_.Arrived({.sequence = id.sequence, .is_answer = true}, from, ClientEndpoint(event.to), physics_);
  const bool is_served = types.is_served(reply.value());
  if (types.note_mark != nullptr) types.note_mark(reply.value(), client.mark);
  if (is_served) AnnounceReturned(id, from, reply);
  if (types.takes_calls) observer_->EndCall(id, reply.As<core::ClientResult>(), core::NodeId{from});
  if (has_machines() && nodes_.machines->HasFailed(reply)) TellFailed(id, *this);
  EndRequest(id, from, is_served, *this);
  return true;
}

// For a write, reports only that it took effect and drops any value in the reply.
void World::AnnounceReturned(core::RequestId id, std::uint32_t from, const core::Any& reply) {
  const std::optional<facts::Operation> function = clients_[core::Number(id.client)].function;
  if (!function) return;
  facts::Returned returned = type().clients.describe_reply(reply.value());
  returned.request = id;
  if (function == facts::Operation::kWrite) returned.value.reset();
  returned.replica = core::NodeId{from};
  returned.at = physics_.now;
  observer_->OnEngineFact(EndpointOf(id.client), returned);
}

}  // namespace sim
