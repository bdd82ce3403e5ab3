// Accepted epoch: a node's current epoch is at most its accepted epoch, also when it recovers both from disk
// (ZOOKEEPER-2307). Otherwise it could promise an epoch older than that of its history.
#include "invariants/invariant.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::accepted_epoch {
namespace {

struct AcceptedEpoch {
  static constexpr Traits kTraits = kInCausalOrder;
  core::Map<core::NodeId, core::Epoch> accepted;

  Ruling On(core::NodeId node, const facts::EpochEntered& f) {
    accepted[node] = f.epoch;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::CurrentEpochSet& f) {
    if (f.epoch <= accepted[node]) return Ruling::Fine();
    return Ruling::Broken("the current epoch of " + core::Text(node) + " is " + core::Text(f.epoch) +
                          ", but it has accepted only " + core::Text(accepted[node]));
  }
};

void Accepted(Story& story) {
  story(0, facts::EpochEntered{{2}});
  story(0, facts::CurrentEpochSet{{1}, std::nullopt});
  story(0, facts::CurrentEpochSet{{2}, core::NodeId{1}});
}
void Rejected(Story& story) {
  story(0, facts::EpochEntered{{1}});
  story(0, facts::CurrentEpochSet{{2}, core::NodeId{1}});
}
REGISTER_INVARIANT("accepted-epoch", AcceptedEpoch, "a node's current epoch is at most its accepted epoch",
                   "ZOOKEEPER-2307; Medeiros, ZooKeeper's atomic broadcast protocol, §3", facts::EpochEntered,
                   facts::CurrentEpochSet);

}  // namespace
}  // namespace invariants::accepted_epoch
