// Transport: the contents of the packets in flight, and their serialisation.
//
// The network decides the fate of a packet from its endpoints alone. The transport stores the content of each copy that
// will be accepted. A packet is serialised only when its size is needed or its bits are flipped.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "protocols/core/chooser.h"
#include "protocols/core/erased/node_type.h"
#include "protocols/core/likely.h"
#include "protocols/core/types.h"
#include "sim/engine/packets.h"
#include "sim/engine/scheduler.h"
#include "sim/engine/slab.h"
#include "sim/model/network.h"
#include "sim/model/physics.h"

namespace sim {

class Transport {
 public:
  // A request or a reply.
  struct ClientPacket {
    core::RequestId id;
    std::uint32_t from;
    std::uint32_t number;  // see Fate
    core::Any content;
  };
  // `kind` is kMessage, kRequest or kReply.
  struct Route {
    EventKind kind;
    std::uint32_t from;
    std::uint32_t to;
    core::RequestId id{};  // not of a message
  };
  using Carry = absl::FunctionRef<void(core::Duration delay, std::uint32_t number, core::Any&& content)>;

  explicit Transport(const core::NodeType& type) : type_(&type) {}

  Packets messages;
  Slab<ClientPacket> requests;
  Slab<ClientPacket> replies;

  // The traffic between members so far. It is counted only if `between_members` is set.
  struct Traffic {
    std::uint64_t messages = 0;
    std::uint64_t bytes = 0;
  };
  std::optional<Traffic> between_members;
  // Likewise the bytes that have entered links between regions. The applications' calls to one another do not count.
  std::optional<std::uint64_t> between_regions;

  std::size_t size() const { return messages.size() + requests.size() + replies.size(); }
  const core::PacketType& TypeOf(EventKind kind, const core::Any& content) const;

  // Calls `carry`, as a Carry, for each copy that its receiver will accept. Returns Fate::is_unlucky.
  template <class F>
  [[gnu::always_inline]] bool Send(const Route& route, core::Any&& content, Physics& physics, core::Tape& chooser,
                                   F carry) {
    const bool crosses = core::Rarely(between_regions.has_value()) && CrossesRegions(route, physics);
    const bool measures = crosses || between_members || physics.network.needs_sizes();
    const std::uint64_t size = measures ? Measure(route, content, physics.network) : 0;
    const Fate fate = physics.network.Send(route.from, route.to, physics.now, chooser, physics.effects, size);
    if (fate.copies == 0) return fate.is_unlucky;
    if (crosses) *between_regions += size;
    if (core::Rarely(fate.copies > 1 || fate.flips[0] > 0 || fate.headers != HeaderDamage::kNone)) {
      SendAltered(route, fate, content, physics, chooser, carry);
    } else {
      carry(fate.delay[0], fate.number, std::move(content));
    }
    return fate.is_unlucky;
  }
  // Stores one copy, and returns its slot.
  [[gnu::always_inline]] std::uint32_t Put(const Route& route, std::uint32_t number, core::Any&& content) {
    if (route.kind == kMessage) return messages.Put(route.from, number, std::move(content));
    return (route.kind == kRequest ? requests : replies).Put({route.id, route.from, number, std::move(content)});
  }

 private:
  static bool CrossesRegions(const Route& route, const Physics& physics);
  std::uint64_t Measure(const Route& route, const core::Any& content, const Network& network);
  void Write(EventKind kind, const core::Any& content);
  core::Any Read(EventKind kind) const;
  void SendAltered(const Route& route, const Fate& fate, core::Any& content, Physics& physics, core::Chooser& chooser,
                   Carry carry);

  const core::NodeType* type_;
  std::string frame_;  // the bytes of the packet being sent, if they are needed
};

}  // namespace sim
