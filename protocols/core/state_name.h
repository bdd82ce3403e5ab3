// State name: the label that diagrams show for a node's current state.
#pragma once

#include <array>
#include <cstddef>
#include <iterator>
#include <string_view>
#include <type_traits>

#include "protocols/core/text.h"
#include "protocols/core/types.h"

namespace core {

// Comes from the node's `StateName(config, self)`, or from its field `role`, a variant or an enum. A node that wraps a
// `substrate` has the substrate's state. Empty: the node has no state name, and its facts show whether it leads.
template <class Node, class Config>
std::string_view StateNameOf(const Node& node, const Config& config, NodeId self) {
  if constexpr (requires { node.StateName(config, self); }) {
    return node.StateName(config, self);
  } else if constexpr (requires { node.role.index(); }) {
    constexpr auto& kNames = kTypeNames<decltype(node.role)>;
    return node.role.index() < kNames.size() ? kNames[node.role.index()] : "";
  } else if constexpr (requires { requires std::is_enum_v<decltype(node.role)>; }) {
    const auto value = static_cast<std::size_t>(node.role);
    return value < internal::kNamedValues ? internal::kNamesOf<decltype(node.role)>[value] : "";
  } else if constexpr (requires { node.substrate, config.substrate; }) {
    return StateNameOf(node.substrate, config.substrate, self);
  } else {
    return "";
  }
}

namespace internal {
template <class Node>
constexpr auto DeclaredStates() {
  if constexpr (requires { std::string_view(Node::kStateNames[0]); }) {
    std::array<std::string_view, std::size(Node::kStateNames)> names;
    for (std::size_t i = 0; i < names.size(); ++i) names[i] = Node::kStateNames[i];
    return names;
  } else if constexpr (requires(const Node& node) { node.substrate; }) {
    return DeclaredStates<decltype(Node::substrate)>();
  } else if constexpr (requires(const Node& node) { node.library; }) {
    return DeclaredStates<decltype(Node::library)>();
  } else {
    return std::array<std::string_view, 0>{};
  }
}
}  // namespace internal

// The names that the node offers to faults and coverage in `kStateNames`. Empty: they use the roles of an election.
template <class Node>
inline constexpr auto kDeclaredStates = internal::DeclaredStates<Node>();

}  // namespace core
