// Leadership: all nodes that adopt the history of an epoch's primary take it from the same leader.
//
// This covers Leadership1 and Leadership2 of ZooKeeper's TLA+ specification: Leadership2 ranges over the whole run, and
// implies Leadership1 at each moment. election-safety is weaker, since it sees a leader only when the leader starts to
// broadcast. This invariant already sees it during synchronisation.
#include "invariants/invariant.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::leadership {
namespace {

struct Leadership {
  static constexpr Traits kTraits = kInCausalOrder;
  core::Map<core::Epoch, core::NodeId> leaders;

  Ruling On(core::NodeId node, const facts::CurrentEpochSet& f) {
    if (!f.leader) return Ruling::Noted();  // recovered from disk, and checked when it was written
    const auto [at, first] = leaders.try_emplace(f.epoch, *f.leader);
    if (first || at->second == *f.leader) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " has synchronised with " + core::Text(*f.leader) + " in " +
                          core::Text(f.epoch) + ", which is the epoch of " + core::Text(at->second));
  }
};

void Accepted(Story& story) {
  story(0, facts::CurrentEpochSet{{1}, core::NodeId{0}});
  story(1, facts::CurrentEpochSet{{1}, core::NodeId{0}});
  story(1, facts::CurrentEpochSet{{2}, core::NodeId{1}});
}
void Rejected(Story& story) {
  story(0, facts::CurrentEpochSet{{1}, core::NodeId{0}});
  story(2, facts::CurrentEpochSet{{1}, core::NodeId{1}});
}
REGISTER_INVARIANT("leadership", Leadership, "all nodes that synchronise in an epoch do so with the same leader",
                   "ZooKeeper's TLA+ specification, Leadership1 and Leadership2", facts::CurrentEpochSet);

}  // namespace
}  // namespace invariants::leadership
