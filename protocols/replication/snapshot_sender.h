// SnapshotSender: chooses each chunk that Raft, Multi-Paxos and ZAB send, so that a transfer ends. The protocols only
// decide when a chunk may leave. Two things could make a transfer start over forever:
//
// * A newer snapshot replaces the one in transfer. That saves memory, and the receiver lags less afterwards. But under
//   load, every transfer may take longer than the time between two snapshots. So after a few restarts the sender keeps
//   a copy for that receiver, which costs as much memory as the state itself.
// * A message blocks its link for longer than a timeout, which ends the connection or the leadership. So a transfer
//   that keeps failing uses smaller messages each time.
//
// The log is compacted meanwhile, so a slow receiver may need another snapshot as soon as it has this one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "protocols/core/pool.h"
#include "protocols/core/types.h"
#include "protocols/machines/machine.h"
#include "protocols/replication/snapshot.h"

namespace replication::inline shipped {

// How far a receiver has come, as far as the sender knows.
struct Receiver {
  core::NodeId node{};
  Index first;             // the first entry that it lacks
  Index snapshot;          // the index of the snapshot that it is receiving; 0: none
  std::uint64_t offset{};  // the number of pieces that it has of that one
};

template <machines::Divisible M>
struct SnapshotSender {
  static constexpr std::uint32_t kRestartsBeforeCopy = 3;

  struct Transfer {
    std::uint32_t attempts{};
    std::uint32_t restarts{};  // for a newer snapshot
    std::optional<Snapshot<M>> copy{};
  };
  core::Map<core::NodeId, Transfer> unfinished;  // by receiver

  // Counts an attempt to bring this receiver up to date.
  void Begin(core::NodeId to) {
    Transfer& transfer = unfinished[to];
    ++transfer.attempts;
    transfer.copy.reset();
  }

  // The next chunk, of at most `most` pieces. `offered` is the snapshot with which a transfer would begin now. If the
  // chunk is of another snapshot than the receiver's, the transfer starts over with that one.
  Chunk<M> NextChunk(const Receiver& to, const Snapshot<M>& offered, std::uint32_t most) {
    const Snapshot<M>* const copy = CopyOrRestart(to, offered);
    const Snapshot<M>& sent = copy == nullptr ? offered : *copy;
    const bool goes_on = to.snapshot == sent.index && to.offset <= sent.pieces.size();
    return ChunkOf(sent, goes_on ? to.offset : 0, Portion(to.node, most));
  }

  // The number of entries or pieces for one message, if the configuration allows `most`.
  [[nodiscard]] std::uint32_t Portion(core::NodeId to, std::uint32_t most) const {
    constexpr std::uint32_t kAtFullSize = 3;  // attempts
    constexpr std::uint32_t kFewestItems = 4;
    const auto at = unfinished.find(to);
    if (at == unfinished.end() || at->second.attempts <= kAtFullSize) return most;
    return std::max(most >> std::min(at->second.attempts - kAtFullSize, 31U), std::min(most, kFewestItems));
  }

  // The size of the snapshot that this receiver is being sent.
  [[nodiscard]] std::uint64_t PiecesFor(core::NodeId to, const Snapshot<M>& offered) const {
    const auto at = unfinished.find(to);
    if (at == unfinished.end()) return offered.pieces.size();
    const std::optional<Snapshot<M>>& copy = at->second.copy;
    return (copy ? *copy : offered).pieces.size();
  }

  // The last chunk is on a channel that resends it, so the snapshot is no longer needed. The attempt may still fail.
  void Release(core::NodeId to) {
    const auto at = unfinished.find(to);
    if (at == unfinished.end()) return;
    at->second.restarts = 0;
    at->second.copy.reset();
  }
  // The receiver is no longer in a transfer.
  void Finish(core::NodeId to) { unfinished.erase(to); }
  // For a node that no longer leads. It remembers the failures, since it may lead again.
  void DropCopies() {
    for (auto& [to, transfer] : unfinished) transfer.copy.reset();
  }

 private:
  // The copy with which the transfer goes on. Null: it gets the offered snapshot, which may count as a restart.
  const Snapshot<M>* CopyOrRestart(const Receiver& to, const Snapshot<M>& offered) {
    if (to.snapshot == Index{} || to.snapshot >= offered.index) return nullptr;
    Transfer& transfer = unfinished[to.node];
    if (transfer.copy && transfer.copy->index >= std::max(to.snapshot, to.first)) return &*transfer.copy;
    if (++transfer.restarts >= kRestartsBeforeCopy) transfer.copy = offered;
    return nullptr;
  }
};

}  // namespace replication::inline shipped
