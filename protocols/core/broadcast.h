// Broadcasts: messages that a node sends unchanged to many peers, so that hosts and transports store them once.
// A message type declares this with `static constexpr bool kBroadcast = true`. It changes no run.
#pragma once

#include <concepts>
#include <type_traits>
#include <variant>

namespace core {

template <class M>
concept Broadcast = M::kBroadcast && std::is_trivially_destructible_v<M> && std::equality_comparable<M>;

template <class Message>
inline constexpr bool kHasBroadcasts = false;
template <class... M>
inline constexpr bool kHasBroadcasts<std::variant<M...>> = (Broadcast<M> || ...);

template <class... M>
bool IsSameBroadcast(const std::variant<M...>& a, const std::variant<M...>& b) {
  const auto same = []<class T>([[maybe_unused]] const T* x, [[maybe_unused]] const T* y) {
    if constexpr (Broadcast<T>) return x != nullptr && y != nullptr && *x == *y;
    return false;
  };
  return (same(std::get_if<M>(&a), std::get_if<M>(&b)) || ...);
}

}  // namespace core
