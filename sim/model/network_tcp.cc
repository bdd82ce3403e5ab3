// The network's model of TCP: a sender repeats a lost packet until it arrives, or until its request times out. The
// caller then closes the connection, or cancels the call.
//
// A message is one segment, and an acknowledgement is never lost. A repeated packet holds up no later one, as if each
// had its own connection. Until it is repeated, the packet stays in flight, and its event is its sender's timer.
#include <algorithm>
#include <utility>

#include "sim/model/network.h"
#include "sim/model/tcp_timeouts.h"

namespace sim {

// Linux adds its minimum to the round trip (RFC 6298, §2.3). The model takes the slowest one.
core::Duration Network::RetransmissionTimeout(std::uint32_t from, std::uint32_t to, int retries) const {
  return tcp::BackedOff(2 * LongestLatencyOf(from, to) + tcp::kLeastTimeout, retries);
}

// TCP's checksum refuses a damaged segment, which is then repeated like a lost one.
bool Network::GetsThrough(const Fate& fate) {
  if (fate.copies == 0) return false;
  if (fate.flips[0] == 0) return true;
  counts_.corrupted += fate.copies;
  return false;
}

void Network::KeepIfLost(std::uint32_t from, std::uint32_t to, core::TrueTime now, std::uint64_t size, Fate& fate) {
  const std::optional<core::Duration> timeout = std::exchange(timeout_of_next_, std::nullopt);
  if (GetsThrough(fate)) return;
  const core::TrueTime expires = timeout ? now + *timeout : core::TrueTime::max();
  if (now + RetransmissionTimeout(from, to, 0) >= expires) {
    fate.copies = 0;
    return;
  }
  watches_arrivals_ = true;
  unacknowledged_[{from, to, fate.number}] = {.size = size, .message = carried_, .expires = expires};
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
  if (segment.arrives_as || segment.is_orphan || segment.retries == tcp::kDataRetries) {
    const Retransmission end{segment.arrives_as ? Step::kNone : Step::kGivenUp, segment.arrives_as.value_or(0)};
    unacknowledged_.erase(found);
    return end;
  }
  ++counts_.sent;
  ++counts_.retransmitted;
  carried_ = segment.message;
  Fate fate{.number = PacketsOf(from, to)++};
  DecideAgain(from, to, now, chooser, effects, segment.size, fate);
  if (!GetsThrough(fate)) {
    const core::TrueTime next = now + RetransmissionTimeout(from, to, ++segment.retries);
    if (next < segment.expires) return {Step::kWaits, 0, next, fate.is_unlucky};
    unacknowledged_.erase(found);
    return {Step::kGivenUp, 0, {}, fate.is_unlucky};
  }
  counts_.duplicated -= fate.copies - 1;  // the receiver's TCP discards a second copy
  segment.arrives_as = fate.number;
  return {Step::kWaits, 0, now + fate.delay[0]};
}

void Network::CloseConnection(std::uint32_t a, std::uint32_t b) {
  for (auto& [name, segment] : unacknowledged_) {
    if (std::minmax(name[0], name[1]) == std::minmax(a, b)) segment.is_orphan = true;
  }
}

void Network::CloseConnections(std::uint32_t endpoint) {
  for (auto& [name, segment] : unacknowledged_) {
    if (name[0] == endpoint || name[1] == endpoint) segment.is_orphan = true;
  }
}

}  // namespace sim
