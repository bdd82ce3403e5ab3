// A TCP socket: blocking, flags and errors on top of a Tcb, in the order of Linux's net/ipv4/af_inet.c and tcp.c.
#include <netinet/tcp.h>

#include <algorithm>

#include "sim/programs/net/socket.h"

namespace sim::programs::net {
namespace {

class TcpSocket final : public Socket {
 public:
  TcpSocket(Stack& of_machine, Tcb& block)
      : Socket(of_machine, {block.options.is_ipv6 != 0 ? AF_INET6 : AF_INET, SOCK_STREAM, IPPROTO_TCP}), block_(block) {
    options = block.options;
    block.file = this;
  }
  ~TcpSocket() override { block_.Close(); }

  Result Bind(Call& /*call*/, std::string_view name) override { return block_.Bind(ParseIpName(name)); }

  Result Listen(Call& /*call*/, int backlog) override {
    if (block_.local == IpPort{}) block_.local.ip = wildcard();
    return phase_ == Phase::kUnconnected ? block_.Listen(backlog) : -EINVAL;
  }

  std::shared_ptr<Socket> Accept() override {
    Tcb* block = block_.Accept();
    if (block == nullptr) return nullptr;
    auto socket = std::make_shared<TcpSocket>(stack, *block);
    socket->phase_ = Phase::kConnected;
    return socket;
  }

  Result Connect(Call& call, std::string_view name) override {
    if (call.retried) return AwaitConnection(call, -EINPROGRESS);
    if (FamilyOf(name) == AF_UNSPEC) return Disconnect();
    if (phase_ == Phase::kConnected || listening()) return -EISCONN;
    if (phase_ == Phase::kConnecting) return AwaitConnection(call, -EALREADY);
    if (block_.local == IpPort{}) block_.local.ip = wildcard();
    if (const Result begun = block_.Connect(ParseIpName(name)); begun < 0) return begun;
    phase_ = Phase::kConnecting;
    return AwaitConnection(call, -EINPROGRESS);
  }

  Result Shutdown(int how) override {
    if (listening() && how == SHUT_WR) return 0;
    if (listening() || block_.connecting()) return Disconnect();
    if (how != SHUT_WR) block_.in.shut = true;
    if (how != SHUT_RD) block_.ShutWrite();
    Notify(kStateChange);
    return block_.closed() ? -ENOTCONN : 0;
  }

  Result Send(Call& call, Message& message) override {
    if (message.Has(MSG_OOB)) call.Refuse("MSG_OOB");
    if (message.Has(MSG_FASTOPEN)) return -EOPNOTSUPP;
    if (block_.connecting()) return WaitToSend(call, message.flags);
    if (block_.out.shut || !connected()) {
      if (call.progress > 0) return call.progress;
      const Result failure = TakeError();
      return failure == 0 || failure == -EPIPE ? BrokenPipe(call, message) : failure;
    }
    const std::size_t rest = message.buffers.size() - call.progress;
    const std::size_t size = std::min(rest, block_.room());
    if (size > 0) block_.Write(Fetch(message, call.progress, size));
    call.progress += static_cast<Result>(size);
    return size == rest ? call.progress : WaitToSend(call, message.flags);
  }

  Result Receive(Call& call, Message& message) override {
    if (listening()) return -ENOTCONN;
    if (message.Has(MSG_OOB)) return -EINVAL;
    if (message.Has(MSG_PEEK)) call.progress = 0;
    const std::size_t room = message.buffers.size();
    if (!block_.in.bytes.empty()) {
      const std::string_view part = block_.in.bytes.view().substr(0, room - call.progress);
      if (!message.Has(MSG_TRUNC)) message.buffers.Write(call.progress, part);
      call.progress += std::ssize(part);
      if (!message.Has(MSG_PEEK)) block_.Consume(part.size());
      const std::size_t enough = message.Has(MSG_WAITALL) ? room : std::min(room, block_.low_water());
      if (std::cmp_greater_equal(call.progress, enough)) return call.progress;
    }
    if (!block_.in.shut && !block_.closed()) return WaitToReceive(call, message.flags);
    if (call.progress > 0 || block_.in.ended) return call.progress;
    return block_.error != 0 || block_.in.shut ? TakeError() : -ENOTCONN;
  }

  [[nodiscard]] std::uint32_t Poll() const override { return block_.Poll(); }
  [[nodiscard]] std::string LocalName() const override { return IpName(block_.local); }
  [[nodiscard]] std::string PeerName() const override { return IpName(block_.remote); }
  [[nodiscard]] bool connected() const override { return !block_.closed() && !block_.connecting() && !listening(); }
  [[nodiscard]] bool listening() const override { return block_.state == TcpState::kListen; }
  [[nodiscard]] std::size_t unread() const override { return block_.in.bytes.size(); }
  [[nodiscard]] std::size_t unsent() const override { return block_.out.bytes.size(); }
  void OptionsChanged() override { block_.SetOptions(options); }
  int& pending_error() override { return block_.error; }

  [[nodiscard]] std::string OwnOption(int level, int name) const override {
    constexpr std::array<char, 16> kAlgorithm{"reno"};
    if (level == SOL_TCP && name == TCP_CONGESTION) return std::string(BytesOf(kAlgorithm));
    return level == SOL_TCP && name == TCP_INFO ? Info() : "";
  }

 private:
  // The state that connect has reported so far.
  enum class Phase : std::uint8_t { kUnconnected, kConnecting, kConnected };

  Result AwaitConnection(Call& call, Result if_unfinished) {
    if (block_.connecting()) {
      const Result waited = WaitToSend(call, 0);
      return waited == -EAGAIN ? if_unfinished : waited;
    }
    phase_ = Phase::kConnected;
    if (connected()) return 0;
    Disconnect();
    return block_.error != 0 ? TakeError() : -ECONNABORTED;
  }

  Result Disconnect() {
    block_.Disconnect();
    phase_ = Phase::kUnconnected;
    return 0;
  }

  [[nodiscard]] std::string Info() const {
    constexpr std::chrono::microseconds kMicrosecond(1);
    const TcpSender& out = block_.out;
    tcp_info info;
    std::memset(&info, 0, sizeof info);
    info.tcpi_state = static_cast<std::uint8_t>(block_.closed() ? TcpState::kClosed : block_.state);
    info.tcpi_retransmits = out.flight.empty() ? 0 : out.backoff;
    info.tcpi_probes = out.probes;
    info.tcpi_backoff = out.backoff;
    info.tcpi_rto = out.timeout / kMicrosecond;
    info.tcpi_ato = kAckDelay / kMicrosecond;
    info.tcpi_snd_mss = info.tcpi_rcv_mss = info.tcpi_advmss = kSegmentBytes;
    info.tcpi_unacked = out.flight.size();
    info.tcpi_last_ack_recv = (context.now - block_.in.heard_at) / std::chrono::milliseconds(1);
    info.tcpi_pmtu = kMtu;
    info.tcpi_rtt = out.round_trip / kMicrosecond;
    info.tcpi_rttvar = out.variation / kMicrosecond;
    info.tcpi_snd_cwnd = kCongestionWindow;
    info.tcpi_rcv_space = options.receive_buffer;
    info.tcpi_total_retrans = out.retransmissions;
    return std::string(BytesOf(info));
  }

  Tcb& block_;
  Phase phase_ = Phase::kUnconnected;
};

}  // namespace

FileRef MakeTcpSocket(Stack& stack, int family) {
  Tcb& block = stack.tcp.Open();
  block.options.is_ipv6 = family == AF_INET6 ? 1 : 0;
  return std::make_shared<TcpSocket>(stack, block);
}

}  // namespace sim::programs::net
