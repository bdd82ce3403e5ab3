// Snapshot: a replica's state, cut into pieces. It replaces the log up to its index, and travels to other replicas in
// chunks (Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", §7).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "protocols/core/check.h"
#include "protocols/core/membership.h"
#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/machines/machine.h"
#include "protocols/machines/sessions.h"

namespace replication::inline shipped {

using core::Epoch;
using core::Index;

template <machines::Divisible M>
struct Snapshot {
  using Piece = std::variant<typename M::Part, typename machines::Sessions<M>::Part>;
  Index index;                  // of the last entry that it covers
  Epoch epoch;                  // of that entry
  core::Membership membership;  // as of that entry
  core::List<Piece> pieces;
};

// Some pieces of a snapshot, on their way to another replica.
template <machines::Divisible M>
struct Chunk {
  Index index;
  Epoch epoch;
  core::Membership membership;
  std::uint64_t offset{};  // pieces that come before these
  core::List<typename Snapshot<M>::Piece> pieces;
  bool last{};
};

template <machines::Divisible M>
Chunk<M> ChunkOf(const Snapshot<M>& snapshot, std::uint64_t offset, std::uint32_t most) {
  CHECK(offset <= snapshot.pieces.size());
  const std::uint64_t end = std::min<std::uint64_t>(offset + most, snapshot.pieces.size());
  const auto first = snapshot.pieces.begin();
  return {snapshot.index,
          snapshot.epoch,
          snapshot.membership,
          offset,
          {first + static_cast<std::ptrdiff_t>(offset), first + static_cast<std::ptrdiff_t>(end)},
          end == snapshot.pieces.size()};
}

// A snapshot that is being received in chunks. It is in memory only, so a crash restarts the transfer.
template <machines::Divisible M>
struct Arriving {
  Epoch sender;  // the sending leader's epoch: another leader cuts the same snapshot differently
  Snapshot<M> snapshot;
  bool whole{};

  // Takes the chunk if it is the next one. A chunk of another snapshot restarts the transfer.
  void Take(Epoch from, const Chunk<M>& chunk) {
    if (sender != from || snapshot.index != chunk.index) {
      *this = {from, {chunk.index, chunk.epoch, chunk.membership, {}}, false};
    }
    if (whole || chunk.offset != snapshot.pieces.size()) return;
    snapshot.pieces.insert(snapshot.pieces.end(), chunk.pieces.begin(), chunk.pieces.end());
    whole = chunk.last;
  }
  // The number of pieces received, which is the offset of the next chunk.
  std::uint64_t offset() const { return snapshot.pieces.size(); }
};

}  // namespace replication::inline shipped
