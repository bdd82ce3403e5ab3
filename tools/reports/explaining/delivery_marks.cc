#include "tools/reports/explaining/delivery_marks.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

namespace tools {
namespace {

constexpr std::uint64_t kNoDelivery = UINT64_MAX;

// Removes the last packet that was sent, with its copies, and returns them.
std::span<const sim::Timeline::Packet> TakeLastSend(std::span<const sim::Timeline::Packet>& packets) {
  std::size_t original = packets.size() - 1;
  while (original > 0 && packets[original].copy) --original;
  return std::exchange(packets, packets.first(original)).subspan(original);
}

std::uint64_t FirstDelivery(std::span<const sim::Timeline::Packet> copies) {
  std::uint64_t first = kNoDelivery;
  for (const sim::Timeline::Packet& packet : copies) {
    if (packet.delivered != 0) first = std::min(first, packet.delivered);
  }
  return first;
}

}  // namespace

std::map<std::uint64_t, DeliveryMarks> MarkDeliveries(const sim::Timeline& timeline) {
  std::map<std::uint64_t, DeliveryMarks> marked;
  // The scan runs backwards. By link: the first delivery among the packets that were sent later.
  std::map<std::pair<sim::Timeline::Endpoint, sim::Timeline::Endpoint>, std::uint64_t> first_of_later;
  for (std::span<const sim::Timeline::Packet> rest = timeline.packets; !rest.empty();) {
    const std::span<const sim::Timeline::Packet> copies = TakeLastSend(rest);
    const std::uint64_t first = FirstDelivery(copies);
    std::uint64_t& later = first_of_later.try_emplace({copies[0].from, copies[0].to}, kNoDelivery).first->second;
    for (const sim::Timeline::Packet& packet : copies) {
      if (packet.delivered == 0 || packet.from == packet.to) continue;
      const DeliveryMarks marks{.sent = packet.sent,
                                .delay = packet.end - timeline.events[packet.sent].time,
                                .slow = packet.slow,
                                .overtaken_by = later < packet.delivered ? later : 0,
                                .duplicate_of = first < packet.delivered ? first : 0,
                                .before_sync = packet.before_sync};
      if (marks.late() || marks.duplicate_of != 0 || marks.before_sync) marked.emplace(packet.delivered, marks);
    }
    later = std::min(later, first);
  }
  return marked;
}

}  // namespace tools
