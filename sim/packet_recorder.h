// Packet recorder: what became of each packet of a run, for its timeline.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/core/types.h"
#include "sim/report.h"
#include "sim/timeline.h"

namespace sim {

// A packet in flight is known by its kind and slot, as in causes.h.
class PacketRecorder {
 public:
  // The event at hand gives a packet to the network, whose counts are still those of before.
  void Send(std::uint32_t from, std::uint32_t to, std::string text, core::Duration now, const MessageCounts& counts);
  // A copy of that packet is on its way. A packet without a copy is lost, and the counts say how.
  void Carry(std::size_t kind, std::uint32_t slot, core::Duration arrival);
  void Deliver(std::size_t kind, std::uint32_t slot, core::Duration now);
  void Drop(std::size_t kind, std::uint32_t slot, Timeline::Fate fate, core::Duration now);

  // After the start of the run, and after each event.
  void EndEvent(const MessageCounts& counts);
  std::vector<Timeline::Packet> Take() { return std::move(packets_); }

 private:
  void EndSend(const MessageCounts& counts);

  std::uint64_t event_ = 0;
  std::vector<Timeline::Packet> packets_;
  std::optional<MessageCounts> before_send_;         // while the last packet has no copy
  std::array<std::vector<std::size_t>, 3> in_slot_;  // places in packets_
};

}  // namespace sim
