// An endpoint uses the same TCP as a machine, without sockets.
#include "sim/programs/endpoint.h"

#include <map>

#include "protocols/core/check.h"
#include "sim/programs/net/tcp.h"

namespace sim::programs {
namespace {

class TcpEndpoint final : public Endpoint {
 public:
  TcpEndpoint(std::uint32_t node, std::uint32_t nodes, Hardware& hardware)
      : context_{hardware}, ip_(context_, node, nodes) {}

  void SetClock(Duration monotonic) override { context_.now = monotonic; }

  std::optional<Duration> Run() override {
    tcp_.FireTimers();
    ip_.Flush([&](const Packet& packet) { tcp_.Receive(packet); });
    const Duration next = tcp_.NextTimer();
    return next == kNever ? std::nullopt : std::optional(next - context_.now);
  }

  void Receive(std::uint32_t /*from*/, const Packet& packet) override {
    if (packet.kind == Packet::Kind::kDatagram) return ip_.AnswerUnreachable(packet);
    if (packet.kind != Packet::Kind::kPortUnreachable) tcp_.Receive(packet);
  }

  void Listen(std::uint16_t port) override {
    if (listeners_.contains(port)) return;
    net::Tcb& block = tcp_.Open();
    CHECK(block.Bind({net::kAnyIp, port}) == 0);
    CHECK(block.Listen(net::kMostBacklog) == 0);
    listeners_[port] = &block;
  }

  std::optional<Connection> Accept(std::uint16_t port) override {
    net::Tcb* block = At(listeners_, port).Accept();
    return block == nullptr ? std::nullopt : std::optional(Add(*block));
  }

  Connection Connect(std::uint32_t node, std::uint16_t port) override {
    net::Tcb& block = tcp_.Open();
    block.error = static_cast<int>(-block.Connect({IpOf(node), port}));
    return Add(block);
  }

  void Write(Connection connection, std::string_view bytes) override {
    if (net::Tcb& block = At(connections_, connection); !block.closed()) block.Write(bytes);
  }

  State Read(Connection connection, std::string& bytes) override {
    net::Tcb& block = At(connections_, connection);
    bytes += block.in.bytes.view();
    block.Consume(block.in.bytes.size());
    if (block.in.ended) return State::kPeerClosed;
    if (block.error != 0) return State::kFailed;
    return block.connecting() ? State::kConnecting : State::kOpen;
  }

  void Close(Connection connection) override {
    At(connections_, connection).Close();
    connections_.erase(connection);
  }

 private:
  using Blocks = std::map<std::uint32_t, net::Tcb*>;

  static net::Tcb& At(const Blocks& blocks, std::uint32_t key) {
    const auto found = blocks.find(key);
    CHECK(found != blocks.end());
    return *found->second;
  }

  Connection Add(net::Tcb& block) {
    connections_[++last_] = &block;
    return last_;
  }

  Context context_;
  net::IpLayer ip_;
  net::Tcp tcp_{ip_};
  Blocks listeners_;  // by port
  Blocks connections_;
  Connection last_ = 0;
};

}  // namespace

std::unique_ptr<Endpoint> MakeEndpoint(std::uint32_t node, std::uint32_t nodes, Hardware& hardware) {
  return std::make_unique<TcpEndpoint>(node, nodes, hardware);
}

}  // namespace sim::programs
