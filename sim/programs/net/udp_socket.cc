// UDP (udp(7)). A send never blocks, and a full receiver drops the datagram.
#include <algorithm>

#include "sim/programs/net/socket.h"

namespace sim::programs::net {

class UdpSocket final : public QueueSocket {
 public:
  UdpSocket(Stack& of_machine, int family) : QueueSocket(of_machine, {family, SOCK_DGRAM, IPPROTO_UDP}) {
    stack.udp_sockets.push_back(this);
  }
  ~UdpSocket() override { std::erase(stack.udp_sockets, this); }

  Result Bind(Call& /*call*/, std::string_view name) override {
    const IpPort address = ParseIpName(name);
    if (!stack.ip.CanBind(address.ip) && options.free_bind == 0) return -EADDRNOTAVAIL;
    if (local_.port != 0) return -EINVAL;
    if (address.port != 0 && Conflicts(address)) return -EADDRINUSE;
    local_ = requested_ = address;
    return EnsurePort() ? 0 : -EADDRINUSE;
  }

  Result Connect(Call& /*call*/, std::string_view name) override {
    if (FamilyOf(name) == AF_UNSPEC) {
      local_ = requested_;
      remote_ = {};
      return 0;
    }
    if (!EnsurePort()) return -EAGAIN;
    IpPort to = ParseIpName(name);
    const Result routed = stack.ip.Route(local_.ip, to.ip);
    if (routed == 0) remote_ = to;
    return routed;
  }

  Result Shutdown(int how) override {
    Shut(how);
    return remote_.ip != kAnyIp ? 0 : -ENOTCONN;
  }

  Result Send(Call& /*call*/, Message& message) override {
    if (!EnsurePort()) return -EAGAIN;
    if (message.Has(MSG_OOB)) return -EOPNOTSUPP;
    Outgoing datagram = held_ ? *std::exchange(held_, std::nullopt) : Begin(message);
    const std::size_t size = message.buffers.size();
    if (datagram.bytes.size() + size > kMostBytes) return -EMSGSIZE;
    if (error != 0) return TakeError();
    if (write_shut) return -EPIPE;
    datagram.bytes += Fetch(message, 0, size);
    held_ = std::move(datagram);
    if (!message.Has(MSG_MORE) && !corked_) SendHeld();
    return static_cast<Result>(size);
  }

  void OptionsChanged() override {
    if (corked_ && options.cork == 0 && held_) SendHeld();
    corked_ = options.cork != 0;
  }

  [[nodiscard]] std::string LocalName() const override { return IpName(local_); }
  [[nodiscard]] std::string PeerName() const override { return IpName(remote_); }
  [[nodiscard]] bool connected() const override { return remote_.port != 0; }

  // Zero if the packet is not for this socket. Without SO_REUSEPORT, the newest of equal sockets wins.
  [[nodiscard]] std::uint64_t Rank(const Packet& packet) const {
    if (local_.port == 0 || local_.port != packet.to_port || !Overlap(local_.ip, packet.to_ip)) return 0;
    if (connected() && remote_ != SourceOf(packet)) return 0;
    const int specificity = (connected() ? 1 : 0) + (IsWildcard(local_.ip) ? 0 : 1);
    return RankForFlow(packet, specificity, options.reuse_port != 0 ? inode : 0);
  }

  void OnDatagram(const Packet& packet) {
    if (full()) return;
    const in_addr to{htonl(packet.to_ip)};
    const in_pktinfo info{IsLoopback(packet.to_ip) ? kLoopbackIndex : kEthernetIndex, to, to};
    Enqueue({packet.bytes, IpName(SourceOf(packet)), {.packet_info = info}});
  }

  void OnPortUnreachable() {
    if (!connected() && options.wants_errors == 0) return;
    error = ECONNREFUSED;
    Notify(POLLERR);
  }

 private:
  static constexpr std::size_t kMostBytes = 65507;

  struct Outgoing {
    IpPort from;
    IpPort to;
    std::string bytes{};
  };

  [[nodiscard]] Outgoing Begin(const Message& message) const {
    Outgoing datagram{local_, message.name.empty() ? remote_ : ParseIpName(message.name)};
    if (datagram.to.port == 0) throw Errno{message.name.empty() ? EDESTADDRREQ : EINVAL};
    if (const auto& info = message.control.packet_info) datagram.from.ip = ntohl(info->ipi_spec_dst.s_addr);
    const Result routed = stack.ip.Route(datagram.from.ip, datagram.to.ip);
    if (routed < 0) throw Errno{static_cast<int>(-routed)};
    return datagram;
  }

  void SendHeld() {
    stack.ip.Send(held_->from, held_->to, {.kind = Packet::Kind::kDatagram, .bytes = std::move(held_->bytes)});
    held_.reset();
    Notify(kWritable);  // Linux: sock_wfree
  }

  [[nodiscard]] bool Conflicts(IpPort address) const {
    return std::ranges::any_of(stack.udp_sockets, [&](const UdpSocket* owner) {
      const bool shares = (options.reuse_address != 0 && owner->options.reuse_address != 0) ||
                          (options.reuse_port != 0 && owner->options.reuse_port != 0);
      return owner->local_.port == address.port && Overlap(owner->local_.ip, address.ip) && !shares;
    });
  }

  bool EnsurePort() {
    if (local_.port != 0) return true;
    if (local_.ip == kAnyIp) local_.ip = wildcard();
    local_.port = stack.ip.DrawPort([&](std::uint16_t port) {
      return std::ranges::none_of(stack.udp_sockets, [&](const UdpSocket* s) { return s->local_.port == port; });
    });
    return local_.port != 0;
  }

  IpPort requested_;  // by Bind
  IpPort local_;
  IpPort remote_;
  std::optional<Outgoing> held_;  // by MSG_MORE or UDP_CORK
  bool corked_ = false;
};

FileRef MakeUdpSocket(Stack& stack, int family) { return std::make_shared<UdpSocket>(stack, family); }

void ReceiveUdp(Stack& stack, const Packet& packet) {
  UdpSocket* best = nullptr;
  std::uint64_t best_rank = 1;
  for (UdpSocket* socket : stack.udp_sockets) {
    const std::uint64_t rank = socket->Rank(packet);
    if (rank < best_rank) continue;
    best = socket;
    best_rank = rank;
  }
  if (packet.kind == Packet::Kind::kDatagram) {
    best != nullptr ? best->OnDatagram(packet) : stack.ip.AnswerUnreachable(packet);
  } else if (best != nullptr) {
    best->OnPortUnreachable();
  }
}

}  // namespace sim::programs::net
