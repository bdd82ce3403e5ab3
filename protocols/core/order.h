// Order: an operator's command to a running cluster: remove a member, add one, or transfer the leadership.
//
// An order names one member, and applies to the membership at the time it arrives. A protocol that supports orders has
// a handler for them, which turns each into a request that a client could also send.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "protocols/core/env.h"
#include "protocols/core/types.h"

namespace core {

struct Order {
  enum class Kind : std::uint8_t { kRemove, kAdd, kTransfer };
  Kind kind{};
  NodeId member{};
};
inline constexpr std::array<std::string_view, 3> kOrderWords{"remove", "add", "hand over to"};

// The receiver need not be the leader, and the order may be impossible at the moment. The operator ignores the reply,
// observes the result, and retries.
template <class N>
concept TakesOrders = requires(N n, RequestId id, const Order& order, Env<N>& env) {
  n.On(id, order, env);
};

// The operator's instructions for a removed member that returns with an empty disk. Delayed messages and lagging nodes
// may still take it for the old member. So it must not vote as if it had never stored or promised anything (Chandra,
// Griesemer & Redstone, "Paxos Made Live", §5.1).
//
// A protocol that takes no orders has no epochs and no log. There `fence` counts the node's new disks, from 1.
struct Replacement {
  Epoch fence;  // above every epoch so far; once the node has entered it, the old member's messages are stale
  Index index;  // a committed entry; the old member stored none after it
  Epoch epoch;  // of that entry
};

// Called between Replay and Start, at every start from the replacement on.
template <class N>
concept Replaceable = requires(N n, const Replacement& replacement) {
  n.OnReplaced(replacement);
};

}  // namespace core
