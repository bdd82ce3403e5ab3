#include "sim/programs/net/network.h"

#include "sim/programs/net/socket.h"

namespace sim::programs {
namespace {

void DeliverPacket(net::Stack& stack, const Packet& packet) {
  const bool is_udp = packet.kind == Packet::Kind::kDatagram || packet.kind == Packet::Kind::kPortUnreachable;
  is_udp ? net::ReceiveUdp(stack, packet) : stack.tcp.Receive(packet);
}

}  // namespace

Network::Network(Context& context, std::uint32_t node, std::uint32_t nodes)
    : state_(std::make_unique<State>(context, node, nodes)) {}

Network::~Network() = default;

void Network::Receive(std::uint32_t /*from*/, const Packet& packet) {
  if (state_->powered) DeliverPacket(*state_, packet);
}

Duration Network::Advance() {
  if (!state_->powered) return kNever;
  state_->tcp.FireTimers();
  state_->ip.Flush([&](const Packet& packet) { DeliverPacket(*state_, packet); });
  return state_->tcp.NextTimer();
}

std::uint32_t Network::ResetConnections(std::uint32_t node) {
  return state_->tcp.ResetConnections(IpOf(node, state_->ip.context.settings.first_ip));
}

void Network::PowerOff() {
  state_->powered = false;
  state_->tcp.Forget();
}

void Network::PowerOn() {
  state_->ip.DropAll();
  state_->powered = true;
}

}  // namespace sim::programs
