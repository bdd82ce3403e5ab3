// The network's model of TCP: a sender repeats a lost packet until it arrives, with Linux's timers.
//
// A message is one segment, and an acknowledgement is never lost. Until it is repeated, the packet stays in flight, and
// its event is its sender's timer.
//
// HTTP/1 closes the connection when a request times out. So the repetitions end with the request, and hold up no other
// packet. gRPC only cancels the call, and keeps the connection. Its one timer goes on doubling, and later exports wait
// behind the lost segment. So a connection may stay silent after a partition for as long again, up to two minutes.
#include <algorithm>
#include <utility>

#include "sim/model/network.h"
#include "sim/model/tcp_timeouts.h"

namespace sim {

// Linux adds its minimum to the round trip (RFC 6298, §2.3). The model takes the slowest one. The first repetition is a
// tail loss probe, after which the timer starts again without a back-off (RFC 8985, §7.3).
core::Duration Network::RetransmissionTimeout(std::uint32_t from, std::uint32_t to, int retries) const {
  return tcp::BackedOff(2 * LongestLatencyOf(from, to) + tcp::kLeastTimeout, probes_tail_ ? retries - 1 : retries);
}

// TCP's checksum refuses a damaged segment, which is then repeated like a lost one.
bool Network::GetsThrough(const Fate& fate) {
  if (fate.copies == 0) return false;
  if (fate.flips[0] == 0) return true;
  counts_.corrupted += fate.copies;
  return false;
}

bool Network::IsKept(std::uint32_t from, std::uint32_t to) const {
  return std::ranges::any_of(kept_links_,
                             [&](const KeptLink& link) { return link.Leads(from, to) || link.Leads(to, from); });
}

core::TrueTime Network::SilentUntil(std::uint32_t from, std::uint32_t to) const {
  const auto silence = silences_.find({from, to});
  return silence == silences_.end() ? core::TrueTime{} : silence->second.until;
}

// After a timeout, the window is one segment, and that is the lost one (RFC 5681, §3.1).
bool Network::WaitsInSilence(std::uint32_t from, std::uint32_t to, core::TrueTime now, std::uint64_t size, Fate& fate) {
  const core::TrueTime until = SilentUntil(from, to);
  if (!timeout_of_next_ || until <= now) return false;
  const core::TrueTime expires = now + *timeout_of_next_;
  timeout_of_next_.reset();
  --counts_.sent;
  fate.is_unlucky = true;
  mishap_ = silences_.at({from, to}).culprit;
  if (until >= expires) return true;
  unacknowledged_[{from, to, fate.number}] = {
      .size = size, .message = carried_, .expires = expires, .is_kept = true, .was_sent = false};
  fate.copies = 1;
  fate.delay[0] = until - now;
  return true;
}

void Network::KeepIfLost(std::uint32_t from, std::uint32_t to, core::TrueTime now, std::uint64_t size, Fate& fate) {
  const std::optional<core::Duration> timeout = std::exchange(timeout_of_next_, std::nullopt);
  if (GetsThrough(fate)) return;
  const core::TrueTime expires = timeout ? now + *timeout : core::TrueTime::max();
  const bool is_kept = timeout && IsKept(from, to);
  if (!is_kept && now + RetransmissionTimeout(from, to, 0) >= expires) {
    fate.copies = 0;
    return;
  }
  watches_arrivals_ = true;
  unacknowledged_[{from, to, fate.number}] = {
      .size = size, .message = carried_, .expires = expires, .is_kept = is_kept};
  fate = {.copies = 1,
          .delay = {RetransmissionTimeout(from, to, 0), {}},
          .number = fate.number,
          .is_unlucky = fate.is_unlucky};
}

Network::Retransmission Network::Retransmit(std::uint32_t from, std::uint32_t to, std::uint32_t number,
                                            core::TrueTime now, core::Chooser& chooser,
                                            std::vector<std::uint64_t>& effects) {
  using Step = Retransmission::Step;
  const auto found = unacknowledged_.find({from, to, number});
  if (found == unacknowledged_.end()) return {Step::kNone, number};
  Segment& segment = found->second;
  const auto silence = segment.is_kept ? silences_.find({from, to}) : silences_.end();
  const bool has_timer = silence != silences_.end() && silence->second.segment == number;
  if (has_timer) silences_.erase(silence);
  Retransmission next;
  if (segment.arrives_as) {
    next = {Step::kNone, *segment.arrives_as};
  } else if (segment.is_orphan || segment.retries == tcp::kDataRetries + (probes_tail_ ? 1 : 0)) {
    next = {Step::kGivenUp};
  } else if (const core::TrueTime until = SilentUntil(from, to); segment.is_kept && until > now) {
    next = {until < segment.expires ? Step::kWaits : Step::kGivenUp, 0, until, true};
    mishap_ = silences_.at({from, to}).culprit;
  } else {
    next = SendAgain(from, to, number, segment, now, chooser, effects);
  }
  if (next.step != Step::kWaits) unacknowledged_.erase(found);
  return next;
}

Network::Retransmission Network::SendAgain(std::uint32_t from, std::uint32_t to, std::uint32_t number, Segment& segment,
                                           core::TrueTime now, core::Chooser& chooser,
                                           std::vector<std::uint64_t>& effects) {
  using Step = Retransmission::Step;
  const bool is_repeated = std::exchange(segment.was_sent, true);
  ++counts_.sent;
  if (is_repeated) ++counts_.retransmitted;
  carried_ = segment.message;
  Fate fate{.number = PacketsOf(from, to)++};
  DecideWithAny(from, to, now, chooser, effects, segment.size, fate);
  if (!GetsThrough(fate)) {
    if (is_repeated) ++segment.retries;
    const core::TrueTime next = now + RetransmissionTimeout(from, to, segment.retries);
    // A single loss does not silence a connection: its sender goes on, and repeats only that segment (RFC 2018).
    if (segment.is_kept && is_repeated)
      silences_[{from, to}] = {number, next + std::max(2 * LongestLatencyOf(from, to), core::Duration{1}), mishap_};
    return {segment.is_kept || next < segment.expires ? Step::kWaits : Step::kGivenUp, 0, next, fate.is_unlucky};
  }
  counts_.duplicated -= fate.copies - 1;  // the receiver's TCP discards a second copy
  if (segment.is_kept && now >= segment.expires) {
    ++counts_.dead;  // the cancellation of its call follows it (RFC 9113, §6.4)
    return {Step::kGivenUp};
  }
  segment.arrives_as = fate.number;
  return {Step::kWaits, 0, now + fate.delay[0]};
}

void Network::CloseConnection(std::uint32_t a, std::uint32_t b) {
  for (auto& [name, segment] : unacknowledged_) {
    if (std::minmax(name[0], name[1]) == std::minmax(a, b)) segment.is_orphan = true;
  }
  silences_.erase({a, b});
  silences_.erase({b, a});
}

void Network::CloseConnections(std::uint32_t endpoint) {
  for (auto& [name, segment] : unacknowledged_) {
    if (name[0] == endpoint || name[1] == endpoint) segment.is_orphan = true;
  }
  std::erase_if(silences_, [&](const auto& one) { return one.first[0] == endpoint || one.first[1] == endpoint; });
}

}  // namespace sim
