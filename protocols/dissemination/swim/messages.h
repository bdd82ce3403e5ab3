// SWIM's messages and its journal record. All messages except the table exchanges carry piggybacked updates.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <variant>

#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/dissemination/swim/view.h"

namespace swim::inline shipped {

using Claims = core::List<Claim>;

// Identifies a probe across restarts. The incarnation is on disk, so an answer to an earlier incarnation cannot match.
struct ProbeId {
  Incarnation incarnation;  // the prober's
  std::uint64_t number{};
  auto operator<=>(const ProbeId&) const = default;
};

// A probe.
struct Ping {
  ProbeId probe;
  std::optional<NodeId> origin;  // the member that requested this indirect probe; none: a direct probe
  Claims updates;
};
// Answers a Ping.
struct Ack {
  ProbeId probe;
  std::optional<NodeId> origin;  // the member to relay this answer to
  Claims updates;
};
// Asks the receiver to probe `target` for the sender.
struct PingReq {
  ProbeId probe;
  NodeId target{};
  Claims updates;
};
// The helper has probed the target and has no answer yet. This shows the requester that its own link to the helper
// works (Lifeguard, LHA-Probe).
struct Nack {
  ProbeId probe;
  Claims updates;
};
struct Gossip {
  Claims updates;
};
// The sender's whole table; requests the receiver's.
struct PushPull {
  Claims table;
};
struct PushPullReply {
  Claims table;
};
using Message = std::variant<Ping, Ack, PingReq, Nack, Gossip, PushPull, PushPullReply>;

// On disk before the incarnation leaves the node. It is the only durable state.
struct Incarnated {
  static constexpr bool kCheckpoint = true;
  Incarnation incarnation;
};

// Asks a node which members it considers up.
struct Request {};
struct Reply {
  core::List<NodeId> members;
};

}  // namespace swim::inline shipped
