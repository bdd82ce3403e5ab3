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

}  // namespace core
