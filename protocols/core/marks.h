// The marks that a type of message or record may declare, as in `static constexpr bool kCheckpoint = true`.
#pragma once

#include <concepts>
#include <type_traits>

namespace core {

// A checkpoint holds everything that its node wrote before it.
template <class R>
concept CheckpointRecord = requires {
  requires R::kCheckpoint;
};

// A node sends a broadcast unchanged to many peers, so hosts and transports store it once. That changes no run.
template <class M>
concept Broadcast = M::kBroadcast && std::is_trivially_destructible_v<M> && std::equality_comparable<M>;

}  // namespace core
