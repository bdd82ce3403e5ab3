// Causes: the happened-before relation between the events of a run (Lamport, "Time, Clocks, and the Ordering of Events
// in a Distributed System", 1978).
//
// An event happens at places, which are nodes or clients: a message at its receiver, a fault at its victims. Its direct
// causes are the previous event at each of its places and, for a delivery, the event that sent the packet. An event
// outside the causal past of a violation had no part in it. Causes are recorded only when a run is repeated to explain
// it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/report.h"

namespace sim {

class CauseRecorder {
 public:
  // Event number `event` sends the packet in this slot. `kind` distinguishes messages, requests and replies.
  void Sent(std::size_t kind, std::uint32_t slot, std::uint64_t event);
  // The current event delivers that packet.
  void Delivered(std::size_t kind, std::uint32_t slot);

  // The current event has number `event` and happened at these places.
  void Happened(std::uint64_t event, core::Duration time, std::vector<std::uint32_t> places);

  std::vector<Cause> Take() { return std::move(causes_); }

 private:
  std::array<std::vector<std::uint64_t>, 3> senders_;
  std::uint64_t sent_by_ = 0;
  std::vector<Cause> causes_;
};

// The numbers of the events in the causal past of event `last`, itself included, in order.
std::vector<std::uint64_t> CausalPast(const std::vector<Cause>& causes, std::uint64_t last);

}  // namespace sim
