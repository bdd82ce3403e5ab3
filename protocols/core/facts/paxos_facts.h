// Facts of Paxos. `ballot` is a number that preserves the order of ballots. A slot is a log entry that is decided
// independently of earlier slots.
#pragma once

#include "protocols/core/fingerprint.h"
#include "protocols/core/types.h"

namespace facts {

// 1b: this acceptor no longer takes part in any lower ballot. Announced again when the node starts.
struct BallotPromised {
  core::Epoch ballot;
};
// Resets this acceptor's votes when it starts. A snapshot covers the chosen values up to `base`. The ValueRecovered
// facts that follow list the votes on its disk.
struct VotesRecovered {
  core::Index base;
};
struct ValueRecovered {
  core::Epoch ballot;  // 0: the node did not accept the value, but learnt that it is chosen
  core::Index slot;
  core::Fingerprint value;
};
// 2a: the ballot's leader proposes this value in this slot.
struct ValueProposed {
  core::Epoch ballot;
  core::Index slot;
  core::Fingerprint value;
};
// 2b. It may be announced before its 2a, since a leader need not wait for its own disk.
struct ValueAccepted {
  core::Epoch ballot;
  core::Index slot;
  core::Fingerprint value;
};
// The ballot's leader has counted a majority of acceptances.
struct ValueChosen {
  core::Epoch ballot;
  core::Index slot;
  core::Fingerprint value;
};

}  // namespace facts
