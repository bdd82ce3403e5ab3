// Progress: a Raft leader's view of one follower. It extends nextIndex and matchIndex (Ongaro & Ousterhout, "In Search
// of an Understandable Consensus Algorithm", Figure 2) with flow control, as etcd's tracker.Progress does.
//
// Replies may be lost, repeated or reordered. So `match` only rises, while `next` is a guess that may move back.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/consensus/raft/messages.h"
#include "protocols/core/list.h"
#include "protocols/replication/resends.h"

namespace raft::inline shipped {

// How the leader sends entries to one follower.
enum class Pace : std::uint8_t {
  kProbe,      // searches for the point where the logs agree, one message at a time
  kReplicate,  // pipelines up to max_inflight messages, assuming that they arrive
  kSnapshot,   // the follower needs entries that have been compacted
};

struct Progress {
  Index next;   // next entry to send; always above `match`
  Index match;  // the follower's log is known to equal ours up to here
  Pace pace = Pace::kProbe;
  bool waiting{};              // kProbe: a probe is unanswered
  core::List<Index> inflight;  // kReplicate: the last index of each message in flight
  Index snapshot;              // kSnapshot: the index of the snapshot being sent
  std::uint64_t offset{};      // kSnapshot: the number of pieces that the follower has
  Index told;                  // the commit index last sent to the follower
  Index before;                // `match` at the previous heartbeat reply
  Round round;                 // the last heartbeat round that the follower confirmed
  bool active{};               // the follower has replied since the last quorum check
  replication::Resends resends{};

  // --- sending entries --------------------------------------------------------------

  // kReplicate: the log, which ends at `last`, has unsent entries, and one more message may be in flight.
  bool CanPipeline(Index last, std::uint32_t max_inflight) const {
    return next <= last && inflight.size() < max_inflight;
  }

  // kReplicate: the follower lacks the commit index, and no outstanding reply will make the leader send it.
  bool NeedsCommitIndex(Index commit) const { return inflight.empty() && told < commit; }

  // Records an Append with `count` entries from `next` on.
  void RecordSent(std::uint64_t count, Index commit) {
    told = commit;
    waiting = true;
    if (pace == Pace::kProbe || count == 0) return;
    // Assume that the message arrives. A rejection moves `next` back.
    next = next + count;
    inflight.push_back(next - 1);
  }

  // --- acknowledgements (§5.3) ------------------------------------------------------

  // The follower's log equals ours up to `index`. Returns whether `match` rose.
  bool AdvanceMatch(Index index) {
    if (index <= match) return false;
    match = index;
    next = std::max(next, index + 1);
    inflight.erase(inflight.begin(), std::ranges::upper_bound(inflight, index));
    return true;
  }

  // Call after AdvanceMatch. Any acknowledgement ends probing, but only one that covers the snapshot ends its transfer.
  void ResumeReplicating(Index acknowledged) {
    if (pace == Pace::kProbe || (pace == Pace::kSnapshot && acknowledged >= snapshot)) {
      pace = Pace::kReplicate;
      next = match + 1;
    }
  }

  // --- rejections (§5.3) ------------------------------------------------------------

  // The rejected entry is known to match, or `next` has already moved back past it, or a snapshot replaces it.
  bool IsStaleRejection(Index prev) const { return prev <= match || prev >= next || pace == Pace::kSnapshot; }

  // The next probe asks whether the logs agree at `prev`, or at `match` if that is later.
  void ProbeAt(Index prev) {
    pace = Pace::kProbe;
    next = std::max(match, prev) + 1;
    waiting = false;
    inflight.clear();
  }

  // --- heartbeats -------------------------------------------------------------------

  // Returns whether the round is later than every round that the follower confirmed before.
  bool ConfirmRound(const Round& confirmed) {
    if (confirmed.number <= round.number) return false;
    round = confirmed;
    return true;
  }

  // Call once for each heartbeat reply. The follower is stuck if it lacks entries up to `last` and `match` has not
  // risen since the previous call.
  bool DetectStuck(Index last) {
    const bool stuck = match == before && match < last;
    before = match;
    return stuck;
  }

  // Repeats a probe at the same index. Further back the entries may be compacted, which would force a snapshot. A
  // pipeline restarts at `match`, because any message in flight may be lost.
  void ProbeAgain() { ProbeAt(pace == Pace::kProbe ? next - 1 : match); }

  // --- snapshots (§7) ---------------------------------------------------------------

  // Begins to transfer the snapshot at `index`. A transfer of the same snapshot continues at its offset.
  void BeginSnapshot(Index index) {
    if (IsReceiving(index)) return;
    pace = Pace::kSnapshot;
    snapshot = index;
    offset = 0;
    inflight.clear();
  }

  bool IsReceiving(Index snapshot_index) const { return pace == Pace::kSnapshot && snapshot == snapshot_index; }

  // The follower reports that it has `received` of the snapshot's `total` pieces. After a restart it has none, and the
  // transfer starts over. Returns false if the report repeats the known offset.
  bool AcknowledgePieces(std::uint64_t received, std::uint64_t total) {
    if (offset == received) return false;
    offset = std::min(received, total);
    return true;
  }
};

}  // namespace raft::inline shipped
