// The segments that TCP sends. A retransmission joins small segments into one, as tcp_retrans_collapse does (tcp(7)).
#include <algorithm>

#include "sim/programs/net/tcp.h"

namespace sim::programs::net {

void Tcb::SendFirstSyn() {
  out.initial = out.unacknowledged = 1 + ip_.context.hardware.Draw(Topic::kNetwork, std::uint64_t{1} << 62);
  out.next = SendFrom(out.initial, out.initial);
  out.flight.push_back({out.next, now()});
  StartRetryTimer();
}

void Tcb::Transmit() {
  if (connecting() || closed()) return;
  const std::uint64_t end = out.unacknowledged + out.bytes.size();
  // After a timeout, new data waits until the old data is acknowledged.
  while (!out.fin_sent && out.unacknowledged >= out.recovery_end && out.flight.size() < kCongestionWindow) {
    if (out.next == end && !out.shut) return;
    if (out.next < end && out.next >= out.window_end) {
      if (out.retry_at == kNever) StartRetryTimer();  // RFC 9293 §3.8.6.1: the update of the window may get lost
      return;
    }
    if (out.flight.empty()) StartRetryTimer();
    out.next = SendFrom(out.next, DrawSplit(end <= out.window_end ? end + 1 : out.window_end, end));
    out.fin_sent = out.next > end;
    out.flight.push_back({out.next, now()});
  }
}

// TCP keeps no boundaries of writes (RFC 9293 §3.7). Half of the splits are in the first bytes, where a header lies.
std::uint64_t Tcb::DrawSplit(std::uint64_t limit, std::uint64_t end) {
  constexpr std::uint64_t kHeaderBytes = 8;
  const auto draw = [this](std::uint64_t bound) { return ip_.context.hardware.Draw(Topic::kSplit, bound); };
  const std::uint64_t size = std::min<std::uint64_t>(std::min(limit, end) - out.next, kSegmentBytes);
  const KernelPlan& settings = ip_.context.settings;
  if (size < 2 || !NodeAt(remote.ip, settings.members, settings.first_ip) || !settings.tcp_splits.Happens(draw))
    return limit;
  return out.next + 1 + draw(draw(2) == 0 ? size - 1 : std::min(size - 1, kHeaderBytes));
}

void Tcb::Retransmit() {
  ++out.retransmissions;
  out.resent_end = SendFrom(out.unacknowledged, out.next);
}

// Sends the SYN, or one segment that ends no later than `limit`. Returns the sequence number after it.
std::uint64_t Tcb::SendFrom(std::uint64_t from, std::uint64_t limit) {
  if (connecting()) {
    Send({.kind = state == TcpState::kSynSent ? Packet::Kind::kSyn : Packet::Kind::kSynAck, .sequence = from});
    return from + 1;
  }
  const std::string_view rest = out.bytes.view().substr(from - out.unacknowledged);
  const std::string_view bytes = rest.substr(0, std::min<std::uint64_t>(limit - from, kSegmentBytes));
  const std::uint64_t end = from + bytes.size();
  const bool is_last = out.shut && bytes.size() == rest.size() && end < limit;
  Send({.kind = is_last ? Packet::Kind::kFin : Packet::Kind::kData, .sequence = from, .bytes = std::string(bytes)});
  return is_last ? end + 1 : end;
}

// RFC 9293 §3.8.4: the peer must acknowledge an old sequence number.
void Tcb::SendProbe() {
  ++out.probes;
  probed_at_ = now();
  Send({.kind = Packet::Kind::kData, .sequence = out.unacknowledged - 1});
}

void Tcb::Send(Packet packet) {
  in.window_end = std::max(in.window_end, in.next + in.bytes.RoomWithin(options.receive_buffer));
  packet.window = static_cast<std::uint32_t>(in.window_end - in.next);
  packet.acknowledged = in.acknowledged = in.next;
  in.unacknowledged_segments = 0;
  in.ack_at = kNever;
  ip_.Send(local, remote, std::move(packet));
}

void Tcb::Abort(int with_error) {
  if (!closed() && state != TcpState::kSynSent) Send({.kind = Packet::Kind::kReset, .sequence = out.next});
  Finish(with_error);
}

// Bytes that have arrived stay readable, as on Linux.
void Tcb::Finish(int with_error) {
  if (with_error != 0) error = with_error;
  if (!closed()) Notify(kStateChange);
  state = TcpState::kClosed;
  in.shut = out.shut = true;
  in.early.clear();
  out.bytes.Release();
  out.flight.clear();
}

}  // namespace sim::programs::net
