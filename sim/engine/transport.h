// Transport: the contents of the packets in flight, and their serialisation.
//
// The network decides the fate of a packet from its endpoints alone. The transport stores the content of each copy that
// will be accepted. A packet is serialised only when its size is needed or its bits are flipped.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "protocols/core/chooser.h"
#include "protocols/core/erased/node_type.h"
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

  // Calls `carry` for each copy that its receiver will accept. Returns Fate::is_unlucky.
  bool Send(Route route, core::Any&& content, Physics& physics, core::Tape& chooser, Carry carry);

 private:
  std::uint64_t Measure(Route route, const core::Any& content, const Network& network);
  void Write(EventKind kind, const core::Any& content);
  core::Any Read(EventKind kind) const;
  void SendAltered(Route route, const Fate& fate, const core::Any& content, Physics& physics, core::Chooser& chooser,
                   Carry carry);

  const core::NodeType* type_;
  std::string frame_;  // the bytes of the packet being sent, if they are needed
};

}  // namespace sim
