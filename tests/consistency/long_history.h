// Long, realistic histories of a store of registers, for benchmarks and for bugs that show only at scale. Some are
// linearizable; others come from replicas that forward writes in causal order. Every value is written once.
#pragma once

#include <cstdint>

#include "invariants/consistency/history.h"

namespace consistency {

struct LongShape {
  std::uint32_t clients = 16;
  std::uint32_t keys = 64;
  std::uint32_t operations = 100'000;
  std::uint32_t reads_percent = 50;
  std::uint32_t cas_percent = 0;      // of the operations that are not reads; half of them find the expected value
  std::uint32_t unknown_percent = 0;  // of writes: their outcome is unknown, and half of them take effect
};

// Clients of one store: each operation takes effect at an instant between its call and its return.
History LinearizableHistory(const LongShape& shape, std::uint64_t seed);

// How replicas resolve concurrent writes of one key.
enum class Conflict : std::uint8_t {
  kLastWriterWins,  // one order for all: causal convergence
  kLastToArrive,    // an order for each replica: causal memory
};
// Each client has its own replica, which answers immediately and receives the other replicas' writes later.
History CausalHistory(const LongShape& shape, Conflict conflict, std::uint64_t seed);

// Clients share one log of writes, and read from followers that lag by up to `lag` writes. A client never reads a state
// older than one it has seen, so the history is sequentially consistent but rarely linearizable. With `versions`, each
// answer names the follower's position in the log.
History FollowerHistory(const LongShape& shape, std::uint32_t lag, bool versions, std::uint64_t seed);

// Makes one read return a value that was overwritten before the read was called. Returns the read's position.
std::uint32_t PlantStaleRead(History& history, std::uint64_t seed);

}  // namespace consistency
