// Facts of a replicated log, its snapshots and its memberships.
#pragma once

#include "protocols/core/fingerprint.h"
#include "protocols/core/membership.h"
#include "protocols/core/types.h"

namespace facts {

// --- a replicated log --------------------------------------------------------

// The entry is now the last in this node's log. `command` is the fingerprint of its content.
struct EntryAppended {
  core::Index index;
  core::Epoch epoch;
  core::Fingerprint command;
};
// Entries from `from` on are removed.
struct LogTruncated {
  core::Index from;
};
// Resets this node's log. Up to `base` it is the committed log, covered by a snapshot. The EntryAppended facts that
// follow give the rest. Announced when the node starts, and when it installs a snapshot in place of a log that differs.
struct LogRecovered {
  core::Index base;
};
// A leader knows that this follower's log agrees with its own up to `match`.
struct MatchAdvanced {
  core::NodeId follower;
  core::Index match;
  core::Epoch epoch;  // the leader's
  core::Index next;   // the next entry that the leader will send
};
// This node knows that everything up to `index` is committed.
struct Committed {
  core::Index index;
  core::Epoch epoch;  // the node's own
};
struct EntryApplied {
  core::Index index;
  core::Epoch epoch;
  core::Fingerprint command;
};
// A client was told that its request took effect at this entry.
struct RequestAcknowledged {
  core::RequestId request;
  core::Index index;
};
// This node's state machine executed the request for the first time, at this entry.
struct CommandExecuted {
  core::RequestId request;
  core::Index index;
};

// --- snapshots ---------------------------------------------------------------

// This node has taken a snapshot of its state machine, sessions and membership after `index`. On its disk, the snapshot
// covers the log up to that index.
struct SnapshotTaken {
  core::Index index;
  core::Epoch epoch;  // of the entry `index`
  core::Fingerprint state;
};
// This node has loaded a snapshot into its state machine: one that it received, or its own after a crash.
struct SnapshotRestored {
  core::Index index;
  core::Epoch epoch;
  core::Fingerprint state;
};

// --- membership --------------------------------------------------------------

// This node now uses this membership for the entries from `index` on. It comes from the node's log or snapshot or, with
// index 0, from its configuration.
struct MembershipAdopted {
  core::Index index;
  core::Membership membership;
};
// The leader has told this node to take over.
struct LeadershipTransferred {
  core::Epoch epoch;  // the leader's
  core::NodeId to;
};

}  // namespace facts
