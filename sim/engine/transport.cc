#include "sim/engine/transport.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "protocols/core/frame.h"

namespace sim {

const core::PacketType& Transport::TypeOf(EventKind kind, const core::Any& content) const {
  if (kind == kMessage) return type_->messages[content.place()];
  return kind == kRequest ? type_->clients.request : type_->clients.reply;
}

bool Transport::CrossesRegions(const Route& route, const Physics& physics) {
  return physics.network.region(route.from) != physics.network.region(route.to) &&
         std::min(route.from, route.to) < physics.first_application();
}

// Counts the packet if it is between members. Returns its size with the IP and TCP headers, if anything needs it.
[[gnu::noinline]] std::uint64_t Transport::Measure(const Route& route, const core::Any& content,
                                                   const Network& network) {
  constexpr std::uint64_t kHeaders = 40;
  const bool is_counted = between_members && network.ClassOf(route.from, route.to) == LinkClass::kPeer;
  if (!is_counted && !between_regions && !network.needs_sizes()) return 0;
  Write(route.kind, content);
  const std::uint64_t size = frame_.size() + kHeaders;
  if (is_counted) {
    ++between_members->messages;
    between_members->bytes += size;
  }
  return size;
}

void Transport::Write(EventKind kind, const core::Any& content) {
  frame_.clear();
  kind == kMessage ? type_->WriteMessage(frame_, content) : TypeOf(kind, content).write(frame_, content.value());
}

// Empty if the checksum is wrong, or if the bytes are not exactly one value.
core::Any Transport::Read(EventKind kind) const {
  core::WireReader in{frame_};
  if (!core::RemoveChecksum(in.rest)) return {};
  core::Any content;
  if (kind == kMessage) {
    content = type_->ReadMessage(in);
  } else {
    TypeOf(kind, content).read(in, 0, content);
  }
  if (!in.ok || !in.rest.empty()) return {};
  return content;
}

// For a packet that is duplicated or damaged. If bits flip, this serialises each copy, flips them and verifies
// its checksum. If the damage ever passes the checksum, the damaged content is delivered. A rejected frame is counted
// here, since nothing else can happen to it in flight.
[[gnu::noinline]] void Transport::SendAltered(const Route& route, const Fate& fate, core::Any& content,
                                              Physics& physics, core::Chooser& chooser, Carry carry) {
  if (fate.headers != HeaderDamage::kNone && route.kind == kMessage) {
    if (const auto headers = type_->messages[content.place()].headers) {
      const auto [traceparent, tracestate] = headers(content.value());
      DamageHeaders(fate.headers, *traceparent, *tracestate);
    }
  }
  for (std::uint32_t left = fate.copies; left > 0; --left) {
    const std::uint32_t copy = left - 1;
    if ((fate.flips[0] | fate.flips[1]) == 0) {
      carry(fate.delay[copy], fate.number, core::Any(content));
      continue;
    }
    Write(route.kind, content);
    core::AppendChecksum(frame_);
    Network::FlipBits(route.from, route.to, fate, copy, chooser, frame_);
    if (core::Any read = Read(route.kind)) {
      carry(fate.delay[copy], fate.number, std::move(read));
    } else {
      ++physics.network.counts().corrupted;
    }
  }
}

}  // namespace sim
