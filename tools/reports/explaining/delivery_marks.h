// Delivery marks: the unusual things that the engine saw happen to a delivered message, request or reply.
#pragma once

#include <cstdint>
#include <map>

#include "protocols/core/types.h"
#include "sim/observers/timeline.h"

namespace tools {

// Events are given by number. 0 is the start of the run, which delivers nothing.
struct DeliveryMarks {
  std::uint64_t sent = 0;
  core::Duration delay{};
  bool slow = false;               // as in Timeline::Packet
  std::uint64_t overtaken_by = 0;  // an earlier delivery of a packet that was sent later on the same link
  std::uint64_t duplicate_of = 0;  // the first delivery of the packet that the network copied
  bool before_sync = false;        // as in Timeline::Packet

  bool late() const { return slow || overtaken_by != 0; }
};

// By the event of the delivery. Ordinary deliveries and a node's messages to itself are left out.
std::map<std::uint64_t, DeliveryMarks> MarkDeliveries(const sim::Timeline& timeline);

}  // namespace tools
