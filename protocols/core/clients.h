// Finds the functions that generate and describe a protocol's client requests, and that keep client state
// (docs/protocols/writing-a-protocol.md). They are static functions of the node, or of a type `Clients` that several
// protocols share.
#pragma once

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
