// Event: an entry of the event queue, with a reference to its payload.
//
// An event has a fixed size of 32 bytes, so the pending set moves little and never allocates for one. Its payload is
// stored in a slab, at `slot`. Events happen in the order of (at, sequence). No two events of a run share a sequence
// number, so the order is total and does not depend on the queue's data structure.
#pragma once

#include <cstdint>

namespace sim {

// No member is a bit field: writing one reads its word first, which waits for the cache line.
struct Event {
  std::int64_t at;         // true time, in nanoseconds since the start of the run, never negative
  std::uint64_t sequence;  // how many events were scheduled before this one
  std::uint64_t kind;      // the engine's own enumeration
  std::uint32_t slot;      // where the payload is stored
  std::uint32_t to;        // the node concerned

  // (at, sequence) as one number, so that a comparison needs no branch. The processor cannot predict a branch on the
  // order of two pending events.
  constexpr unsigned __int128 order() const {
    return static_cast<unsigned __int128>(static_cast<std::uint64_t>(at)) << 64 | sequence;
  }
};
static_assert(sizeof(Event) == 32);

constexpr bool Earlier(const Event& a, const Event& b) { return a.order() < b.order(); }

}  // namespace sim
