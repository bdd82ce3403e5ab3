// Finds the functions that generate and describe a protocol's client requests, and that keep client state
// (docs/protocols/writing-a-protocol.md). They are static functions of the node, or of a type `Clients` that several
// protocols share.
#pragma once

#include <concepts>

#include "protocols/core/types.h"

namespace core {

namespace internal {
template <class N>
struct ClientsOfNode {
  using type = N;
};
template <class N>
requires requires { typename N::Clients; }
struct ClientsOfNode<N> {
  using type = typename N::Clients;
};
}  // namespace internal

template <class N>
using ClientsOf = typename internal::ClientsOfNode<N>::type;

// A protocol whose clients derive a session mark from their replies, including refusals, and attach it to their next
// request.
template <class N>
concept MarksSessions = requires(typename N::Request& request, const typename N::Reply& reply, const ClientMark& mark) {
  { ClientsOf<N>::MarkAfter(mark, reply) } -> std::same_as<ClientMark>;
  ClientsOf<N>::CarryMark(request, mark);
};

// Whether the reply leaves its client unserved. Without a declaration, an empty field `result` does.
template <class N>
bool IsRefusal([[maybe_unused]] const typename N::Reply& reply) {
  using Clients = ClientsOf<N>;
  if constexpr (requires { Clients::IsRefusal(reply); }) {
    return Clients::IsRefusal(reply);
  } else {
    static_assert(
        !requires { &Clients::IsRefusal; }, "want `static bool IsRefusal(const Reply&)`");
    if constexpr (requires { reply.result.has_value(); }) return !reply.result.has_value();
    return false;
  }
}

}  // namespace core
