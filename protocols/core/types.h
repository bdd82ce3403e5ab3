// The types that all protocols share: identifiers of nodes, clients and requests, and time. Each role has its own type,
// and a label in its text form: n3, c1, t7, i42.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>

namespace core {

enum class NodeId : std::uint32_t {};
enum class ClientId : std::uint32_t {};

constexpr std::uint32_t Number(NodeId id) { return static_cast<std::uint32_t>(id); }
constexpr std::uint32_t Number(ClientId id) { return static_cast<std::uint32_t>(id); }
// The sender of operator orders (order.h). No client has this number.
inline constexpr ClientId kOperator{0xffff'ffff};

// A node that has lost its disk no longer knows which numbers it gave to its updates. So it writes under a new name on
// each new disk. The writer on the second disk of n1 prints as "n1.2".
inline constexpr std::uint32_t kWritersPerDisk = 1U << 20;
constexpr NodeId WriterOf(NodeId node, std::uint32_t new_disks) {
  return NodeId{Number(node) + new_disks * kWritersPerDisk};
}
constexpr NodeId NodeOfWriter(NodeId writer) { return NodeId{Number(writer) % kWritersPerDisk}; }
constexpr std::uint32_t NewDisksOf(NodeId writer) { return Number(writer) / kWritersPerDisk; }
inline constexpr std::uint32_t kMostNewDisks = 1000;  // for each node

// One request of one client. `sequence` rises by one per request, from 1. The default value means "not requested by a
// client".
struct RequestId {
  ClientId client{};
  std::uint64_t sequence{};
  auto operator<=>(const RequestId&) const = default;
};

// A count that is printed with a label: Ordinal<'t'>{7} is t7.
template <char kLabel>
struct Ordinal {
  std::uint64_t value{};

  auto operator<=>(const Ordinal&) const = default;
  constexpr Ordinal operator+(std::uint64_t n) const { return {value + n}; }
  constexpr Ordinal operator-(std::uint64_t n) const { return {value - n}; }
  constexpr Ordinal& operator++() {
    ++value;
    return *this;
  }
};
using Epoch = Ordinal<'t'>;  // one leadership: Raft's term, Paxos' ballot, ZAB's epoch
using Index = Ordinal<'i'>;  // a position in a replicated log, from 1; 0 is "before the first"
// A member's incarnation number. It rises when the member restarts or refutes a suspicion (SWIM, §4.2).
using Incarnation = Ordinal<'v'>;

// The state that a client keeps from its replies and sends with its next request.
struct ClientMark {
  Index seen;     // the latest state that it has seen
  Index session;  // the session that it has opened
};

using Duration = std::chrono::nanoseconds;  // always integer nanoseconds

// A range from which a duration is drawn, both ends included.
struct Between {
  Duration min{};
  Duration max{};
  bool operator==(const Between&) const = default;
};

namespace internal {
// A clock without now(): only the engine creates its time points.
template <int kTag>
struct Clock {
  using rep = Duration::rep;
  using period = Duration::period;
  using duration = Duration;
  using time_point = std::chrono::time_point<Clock>;
};
}  // namespace internal

// Three distinct time types. Mixing them does not compile.
using TrueTime = internal::Clock<0>::time_point;   // the engine's; nodes never see it
using LocalTime = internal::Clock<1>::time_point;  // a node's monotonic clock: drifts, never goes back while it is up
using WallTime = internal::Clock<2>::time_point;   // a node's settable clock: offset, drift and steps

// An interval that contains the true time, both ends included. It is TrueTime's TT.now (Corbett et al., "Spanner:
// Google's Globally-Distributed Database", OSDI 2012, §3).
struct WallInterval {
  WallTime earliest{};
  WallTime latest{};
  bool operator==(const WallInterval&) const = default;
};

// A placeholder for a type that a protocol does not use.
struct None {
  bool operator==(const None&) const = default;
};

}  // namespace core
