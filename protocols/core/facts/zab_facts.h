// Facts of ZAB, beside those of elections and logs.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"

namespace facts {

// This node now has the history of the epoch's primary. EpochEntered comes earlier, and says that it has accepted the
// epoch.
struct CurrentEpochSet {
  core::Epoch epoch;
  std::optional<core::NodeId> leader;  // the epoch's leader; empty: the epoch was recovered from disk
};
// A primary broadcasts the `counter`th transaction of its epoch.
struct TransactionBroadcast {
  core::Epoch epoch;
  std::uint64_t counter{};
  core::Index index;
  core::Fingerprint command;
};
// This node delivers the transaction to its state machine.
struct TransactionDelivered {
  core::Epoch epoch;
  std::uint64_t counter{};
  core::Index index;
  core::Fingerprint command;
};

}  // namespace facts
