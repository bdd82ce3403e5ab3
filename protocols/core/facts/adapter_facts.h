// Facts that only programs have about their consensus protocol (tools/programs/facts). A library may act before its
// sync, and its adapter may be wrong, whereas the engine announces a protocol's facts truly and after the sync.
#pragma once

#include <optional>
#include <string>

#include "protocols/core/types.h"

namespace facts {

// The node knows that everything up to `index` is committed, but has yet to save those entries. `holder` has saved
// them. Committed follows once the node has saved them too.
struct CommittedUnsaved {
  core::Index index;
  core::Epoch epoch;
  core::NodeId holder{};
};

// The facts since LogRecovered have told all of the log that the node began with.
struct LogComplete {};

// The term and the vote on a node's disk.
struct SavedPromises {
  core::Epoch term;
  core::Epoch term_of_vote;
  std::optional<core::NodeId> vote{};
};
// The last fact of a recovery.
struct PromisesRecovered {
  SavedPromises announced, found;
};

// The node has stated something that cannot be true together with the earlier facts.
struct FactImpossible {
  std::string what;  // it follows the node's name in a sentence
  std::string kind;  // the same without numbers
};

// The scenario says that no leader sends an entry again that its follower has acknowledged.
struct NoResendsPromised {};
// The program may do that.
struct ResendsAllowed {};

}  // namespace facts
