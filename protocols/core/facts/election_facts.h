// Facts of leader election.
#pragma once

#include "protocols/core/types.h"

namespace facts {

// This node has entered the epoch. Its epoch decreases only if its disk loses data.
struct EpochEntered {
  core::Epoch epoch;
};
struct VoteCast {
  core::Epoch epoch;
  core::NodeId candidate;
};
struct LeaderElected {
  core::Epoch epoch;
};
// This node regards `leader` as the leader of the epoch.
struct LeaderFollowed {
  core::Epoch epoch;
  core::NodeId leader;
};
// This node now waits for an outcome that it does not know yet (`entered`), or has learnt the outcome. Examples: a
// prepared transaction, a coordinator before its decision.
struct InDoubt {
  bool entered{};
};

}  // namespace facts
