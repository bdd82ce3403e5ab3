// Stream: checks the history of a log, such as a partition of Kafka or the watch of a key (Maelstrom, "Workload:
// Kafka"; etcd, "API guarantees").
//
// The server gives each message an offset, and offsets may have holes. A poll returns the messages from an offset on,
// in order. It may be stale and stop early, but it may skip no message that is known from any send or poll.
#pragma once

#include "absl/status/status.h"
#include "invariants/consistency/history.h"
#include "invariants/consistency/judgement.h"

namespace consistency {

// Offsets are integers, and no message is sent to a key twice.
absl::Status ValidateStream(const History& history);

// It is inconclusive if no poll has returned a message.
Judgement CheckStream(const History& history);

}  // namespace consistency
