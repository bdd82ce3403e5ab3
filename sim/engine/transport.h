// Transport: the contents of the packets in flight, and their serialisation.
//
// The network decides the fate of a packet from its endpoints alone. The transport stores the content of each copy that
// will be accepted. A packet is serialised only when its size is needed or its bits are flipped.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "protocols/core/chooser.h"
#include "protocols/core/frame.h"
#include "protocols/core/types.h"
#include "protocols/core/variants.h"
#include "sim/engine/shared_packets.h"
#include "sim/engine/slab.h"
#include "sim/model/network.h"
#include "sim/model/physics.h"

namespace sim {

template <class N>
class Transport {
 public:
  struct Packet {
    template <class M>
    Packet(std::uint32_t sender, std::uint32_t number_on_link, M&& content)
        : from(sender), number(number_on_link), message(core::ValueOf(std::forward<M>(content))) {}
    Packet(Packet&& other) noexcept : Packet(other.from, other.number, std::move(other.message)) {}
    Packet(const Packet& other) : Packet(other.from, other.number, other.message) {}
    Packet& operator=(Packet&&) noexcept = default;
    Packet& operator=(const Packet&) = default;
    bool NeedsDestructor() const { return core::NeedsDestructor(message); }

    std::uint32_t from;
    std::uint32_t number;  // see Fate; for a message to the sender itself, its boot number
    typename N::Message message;
  };
  struct RequestPacket {
    core::RequestId id;
    std::uint32_t number;
    typename N::Request request;
  };
  struct ReplyPacket {
    core::RequestId id;
    std::uint32_t from;
    std::uint32_t number;
    typename N::Reply reply;
  };

  std::conditional_t<core::kHasBroadcasts<typename N::Message>, SharedPackets<typename N::Message>, Slab<Packet>>
      messages;
  Slab<RequestPacket> requests;
  Slab<ReplyPacket> replies;

  // The traffic between members so far. It is counted only if `between_members` is set.
  struct Traffic {
    std::uint64_t messages = 0;
    std::uint64_t bytes = 0;
  };
  std::optional<Traffic> between_members;
  // Likewise the bytes that have entered links between regions. The applications' calls to one another do not count.
  std::optional<std::uint64_t> between_regions;

  std::size_t size() const { return messages.size() + requests.size() + replies.size(); }

  // Calls `carry(delay, number, content)` for each copy that its receiver will accept. Returns Fate::is_unlucky.
  template <class Content, class Choices, class Carry>
  bool Send(std::uint32_t from, std::uint32_t to, Content&& content, Physics& physics, Choices& chooser,
            Carry&& carry) {
    const bool crosses = between_regions && physics.network.region(from) != physics.network.region(to) &&
                         std::min(from, to) < physics.first_application();
    const bool measures = crosses || between_members || physics.network.needs_sizes();
    const std::uint64_t size = measures ? Measure(from, to, content, physics.network) : 0;
    const Fate fate = physics.network.Send(from, to, physics.now, chooser, physics.effects, size);
    if (fate.copies == 0) return fate.is_unlucky;
    if (crosses) *between_regions += size;
    if constexpr (std::is_same_v<Content, typename N::Message> && requires { N::kHasManifest; }) {
      if (fate.headers != HeaderDamage::kNone) AlterCall(fate.headers, content);
    }
    if (fate.copies > 1 || fate.flips[0] > 0) {
      SendAltered(from, to, fate, content, physics, chooser, carry);
    } else {
      carry(fate.delay[0], fate.number, std::forward<Content>(content));
    }
    return fate.is_unlucky;
  }

 private:
  template <class... M>
  [[gnu::cold, gnu::noinline]] static void AlterCall(HeaderDamage damage, std::variant<M...>& message) {
    const auto alter = [&](auto* call) {
      if constexpr (requires { call->traceparent.swap(call->tracestate); }) {
        if (call != nullptr) DamageHeaders(damage, call->traceparent, call->tracestate);
      }
    };
    (alter(std::get_if<M>(&message)), ...);
  }

  // Counts the packet if it is between members. Returns its size if anything needs it.
  template <class Content>
  [[gnu::noinline]] std::uint64_t Measure(std::uint32_t from, std::uint32_t to, const Content& content,
                                          const Network& network) {
    const bool counted = between_members && network.ClassOf(from, to) == LinkClass::kPeer;
    const std::uint64_t size = counted || between_regions || network.needs_sizes() ? SizeOf(content) : 0;
    if (counted) {
      ++between_members->messages;
      between_members->bytes += size;
    }
    return size;
  }

  // The size of the content plus the IP and TCP headers.
  template <class Content>
  std::uint64_t SizeOf(const Content& content) {
    constexpr std::uint64_t kHeaders = 40;
    frame_.clear();
    core::AppendWire(frame_, content);
    return frame_.size() + kHeaders;
  }

  // For a packet that is duplicated or damaged. If it is damaged, this serialises each copy, flips its bits and
  // verifies its checksum. If the damage ever passes the checksum, the damaged content is delivered. A rejected frame
  // is counted here, since nothing else can happen to it in flight.
  template <class Content, class Carry>
  [[gnu::cold, gnu::noinline]] void SendAltered(std::uint32_t from, std::uint32_t to, const Fate& fate,
                                                const Content& content, Physics& physics, core::Chooser& chooser,
                                                Carry carry) {
    for (std::uint32_t left = fate.copies; left > 0; --left) {
      const std::uint32_t copy = left - 1;
      if ((fate.flips[0] | fate.flips[1]) == 0) {
        carry(fate.delay[copy], fate.number, core::ValueOf(content));
        continue;
      }
      core::WriteFrame(frame_, content);
      Network::FlipBits(from, to, fate, copy, chooser, frame_);
      Content read{};
      if (core::ReadFrame(frame_, read)) {
        carry(fate.delay[copy], fate.number, std::move(read));
      } else {
        ++physics.network.counts().corrupted;
      }
    }
  }

  std::string frame_;  // the bytes of the packet being sent, if they are needed
};

}  // namespace sim
