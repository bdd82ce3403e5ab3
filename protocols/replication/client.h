// The requests that clients and operators send to a replicated state machine, and the replies. They are the same for
// every replication protocol.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/core/facts.h"
#include "protocols/core/membership.h"
#include "protocols/core/order.h"
#include "protocols/core/types.h"
#include "protocols/machines/machine.h"

namespace replication::inline shipped {

using core::Index;
using core::NodeId;
using core::RequestId;

// A request with `change` or `transfer` comes from an operator, and its command is ignored.
template <machines::Machine M>
struct Request {
  typename M::Command command;
  Index seen;     // the highest `index` in any reply that the client has received
  Index session;  // the client's open session; 0: none
  std::optional<core::MembershipChange> change;
  std::optional<NodeId> transfer;  // of the leadership, to this node

  bool ordered() const { return change || transfer; }
};

template <machines::Machine M>
struct Reply {
  std::optional<typename M::Result> result;  // none: unavailable, the outcome is unknown
  Index index;                               // of the state that was read or produced
  std::optional<Index> session;              // the client's session from now on; 0: its session has ended
};

// The request that carries out an operator's order under the membership `now`. None: the order is impossible, because
// fewer than `least` voters would remain, or because the member's role cannot be changed.
template <machines::Machine M>
std::optional<Request<M>> RequestFor(const core::Order& order, const core::Membership& now, std::uint32_t least) {
  Request<M> request;
  if (order.kind == core::Order::Kind::kTransfer) {
    request.transfer = order.member;
    return request;
  }
  core::MembershipChange& change = request.change.emplace();
  now.ForEachMember([&](NodeId node) {
    if (node == order.member || core::Number(node) >= core::Membership::kChangeable) return;
    (now.Votes(node) ? change.voters : change.learners).push_back(node);
  });
  if (order.kind == core::Order::Kind::kAdd) change.voters.push_back(order.member);
  const bool possible =
      core::Membership::IsPossible(change) && core::Number(order.member) < core::Membership::kChangeable;
  if (!possible || change.voters.size() + now.beyond < least) return std::nullopt;
  return request;
}

// The static functions that the engine's clients use to make requests (docs/protocols/writing-a-protocol.md).
template <machines::Machine M>
struct Clients {
  // Mostly commands; see the machine's RandomCommand. `draw.changes` and `draw.transfers` are the shares of operator
  // requests. `draw.members` is the number of nodes, and `draw.electorate` the minimum number of voters.
  template <class Draw>
  static Request<M> RandomRequest(Draw&& draw, std::uint64_t unique) {
    Request<M> request;
    if (draw.changes.Happens(draw)) {
      request.change = RandomChange(draw);
    } else if (draw.transfers.Happens(draw)) {
      request.transfer = NodeId{static_cast<std::uint32_t>(draw(draw.members))};
    } else {
      request.command = M::RandomCommand(draw, unique);
    }
    return request;
  }
  static bool IsRefusal(const Reply<M>& reply) { return !reply.result.has_value(); }

  // None: an operator's request, which does not reach the machine.
  static std::optional<facts::Invoked> Describe(const Request<M>& request) requires machines::Described<M> {
    if (request.ordered()) return std::nullopt;
    return M::Describe(request.command);
  }
  static facts::Returned Describe(const Reply<M>& reply) requires machines::Described<M> {
    facts::Returned returned;
    if (reply.result) returned.value = M::Describe(*reply.result);
    returned.version = reply.index;
    return returned;
  }

  static core::ClientMark MarkAfter(core::ClientMark mark, const Reply<M>& reply) {
    mark.seen = std::max(mark.seen, reply.index);
    if (reply.session) mark.session = *reply.session;
    return mark;
  }
  static void CarryMark(Request<M>& request, const core::ClientMark& mark) {
    request.seen = mark.seen;
    request.session = mark.session;
  }

 private:
  template <class Draw>
  static core::MembershipChange RandomChange(Draw&& draw) {
    core::MembershipChange change;
    std::uint64_t voters = draw.electorate + draw(draw.members - draw.electorate + 1);
    for (std::uint32_t node = 0; node < draw.members; ++node) {
      // Selection sampling: every subset of this size is equally likely. `voters` counts those still to be chosen.
      if (draw(draw.members - node) < voters) {
        change.voters.push_back(NodeId{node});
        --voters;
      } else if (draw(2) == 0) {
        change.learners.push_back(NodeId{node});
      }
    }
    return change;
  }
};

}  // namespace replication::inline shipped
