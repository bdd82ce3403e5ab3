// A culprit has lost or delayed a packet, or has kept a node from serving.
#pragma once

#include <cstdint>

namespace sim {

enum class Culprit : std::uint16_t {
  kNone,
  kChance,     // the link's own loss or corruption
  kFullLink,   // its bandwidth
  kFullQueue,  // of a collector
  kRefusal,    // by a receiver, for a reason of its own
  kElection,   // without a fault
  kExit,       // a process has ended by itself
  kFirstFault,
};

// `kind` is an index in FaultKinds().
constexpr Culprit CulpritOfFault(std::uint32_t kind) {
  return static_cast<Culprit>(static_cast<std::uint32_t>(Culprit::kFirstFault) + kind);
}
constexpr bool IsFault(Culprit culprit) { return culprit >= Culprit::kFirstFault; }

}  // namespace sim
