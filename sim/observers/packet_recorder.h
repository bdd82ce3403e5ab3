// Packet recorder: records the fate of each packet of a run, for its timeline.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/erased/any.h"
#include "protocols/core/types.h"
#include "sim/observers/timeline.h"
#include "sim/report.h"

namespace sim {

// A packet in flight is identified by its kind and slot, as in causes.h.
class PacketRecorder {
 public:
  // Gives Timeline::Packet::with_span for a packet's content.
  void MarkWith(std::function<std::string_view(const core::Any& content)> mark) { mark_ = std::move(mark); }

  // The current event sends a packet. `counts` are the network's counts before the send.
  void Send(std::uint32_t from, std::uint32_t to, std::string text, const core::Any& content, core::Duration now,
            const MessageCounts& counts);
  // A copy of that packet is in flight. A packet without a copy is lost, and the change in the counts shows how.
  void Carry(std::size_t kind, std::uint32_t slot, core::Duration arrival);
  void Deliver(std::size_t kind, std::uint32_t slot, core::Duration now);
  void Drop(std::size_t kind, std::uint32_t slot, Timeline::Fate fate, core::Duration now);

  // The packets that the current event has sent.
  std::span<Timeline::Packet> SentInEvent();
  // After the start of the run, and after each event.
  void EndEvent(const MessageCounts& counts);
  std::vector<Timeline::Packet> Take() { return std::move(packets_); }

 private:
  void EndSend(const MessageCounts& counts);

  std::function<std::string_view(const core::Any& content)> mark_;
  std::uint64_t event_ = 0;
  std::vector<Timeline::Packet> packets_;
  std::optional<MessageCounts> before_send_;         // while the last packet has no copy
  std::array<std::vector<std::size_t>, 3> in_slot_;  // indices in packets_
};

}  // namespace sim
