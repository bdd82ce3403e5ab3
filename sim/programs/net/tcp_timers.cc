// TCP's timers: retransmission (RFC 6298), probes, delayed ACKs and the waits after a close. Limits are from tcp(7).
#include <algorithm>

#include "sim/model/tcp_timeouts.h"
#include "sim/programs/net/tcp.h"

namespace sim::programs::net {
namespace {

using tcp::BackedOff;
using tcp::kDataRetries;
using tcp::kLeastTimeout;
using tcp::kMostTimeout;

constexpr Duration kTimeWaitLength = std::chrono::seconds(60);  // TCP_TIMEWAIT_LEN
constexpr int kSynAckRetries = 5;                               // tcp_synack_retries
constexpr int kOrphanRetries = 8;                               // tcp_orphan_retries

// Linux turns a number of retries into the time that they take from the least timeout (tcp_model_timeout).
constexpr Duration TimeForRetries(int retries) {
  Duration sum{};
  for (int i = 0; i <= retries; ++i) sum += BackedOff(kLeastTimeout, i);
  return sum;
}

}  // namespace

Duration Tcb::NextTimer() const {
  if (state == TcpState::kClosed || state == TcpState::kListen) return kNever;
  return std::min({expires_at_, out.retry_at, KeepAliveTime(), in.report_gap_at, in.ack_at});
}

// Fires one of the timers that are due.
void Tcb::FireTimer() {
  if (expires_at_ <= now()) return Finish(0);
  if (out.retry_at <= now()) return OnRetryTimer();
  if (KeepAliveTime() <= now()) return OnKeepAliveTimer();
  const bool reports_gap = in.report_gap_at <= now();
  if (reports_gap) in.report_gap_at = kNever;
  Send({.kind = Packet::Kind::kAck, .sequence = out.next, .reports_gap = reports_gap});
}

void Tcb::StartRetryTimer() {
  out.backoff = 0;
  out.stalled_since = now();
  SetRetryTimer();
}

void Tcb::SetRetryTimer() {
  out.retry_at = now() + BackedOff(out.timeout, out.backoff);
  if (out.backoff > 0 && has_user_timeout()) out.retry_at = std::min(out.retry_at, out.stalled_since + user_timeout());
}

// RFC 6298 §5.4 to §5.6.
void Tcb::OnRetryTimer() {
  if (HasRetriedEnough()) return Finish(ETIMEDOUT);
  out.flight.empty() ? SendProbe() : Retransmit();
  out.recovery_end = out.next;
  ++out.backoff;
  SetRetryTimer();
}

bool Tcb::HasRetriedEnough() const {
  const Duration stalled = now() - out.stalled_since;
  if (state == TcpState::kSynReceived && out.backoff >= kSynAckRetries) return true;
  if (state == TcpState::kSynSent && out.backoff >= options.syn_retries) return true;
  if (has_user_timeout()) return out.backoff > 0 && stalled >= user_timeout();
  if (connecting()) return false;
  if (!out.flight.empty()) return stalled >= TimeForRetries(held_ ? kDataRetries : kOrphanRetries);
  // A peer that answers probes may keep its window shut for ever, unless our socket is closed (tcp_probe_timer).
  return out.probes >= kDataRetries || (!held_ && BackedOff(out.timeout, out.backoff) == kMostTimeout);
}

// RFC 6298 §2. Linux applies its minimum to the variation, and not to the sum.
void Tcb::MeasureRoundTrip(Duration sample) {
  const bool is_first = out.round_trip == Duration::zero();
  out.variation = is_first ? sample / 2 : (3 * out.variation + std::chrono::abs(out.round_trip - sample)) / 4;
  out.round_trip = is_first ? sample : (7 * out.round_trip + sample) / 8;
  out.timeout = out.round_trip + std::max(4 * out.variation, kLeastTimeout);
}

Duration Tcb::KeepAliveTime() const {
  if (options.keep_alive == 0 || out.retry_at != kNever || expires_at_ != kNever) return kNever;
  if (out.probes > 0) return probed_at_ + std::chrono::seconds(options.keep_interval_seconds);
  return in.heard_at + std::chrono::seconds(options.keep_idle_seconds);
}

// tcp(7): TCP_USER_TIMEOUT overrides the number of probes.
void Tcb::OnKeepAliveTimer() {
  const bool is_dead =
      has_user_timeout() ? out.probes > 0 && now() - in.heard_at >= user_timeout() : out.probes >= options.keep_probes;
  is_dead ? Abort(ETIMEDOUT) : SendProbe();
}

void Tcb::EnterTimeWait() {
  state = TcpState::kTimeWait;
  expires_at_ = now() + kTimeWaitLength;
}

// tcp(7), tcp_fin_timeout.
void Tcb::LimitFinWait() {
  if (state == TcpState::kFinWait2 && !held_) expires_at_ = now() + std::chrono::seconds(options.fin_timeout_seconds);
}

}  // namespace sim::programs::net
