// Acknowledged is known: when an update is acknowledged as durable on W nodes, at least W nodes have it on disk,
// including the acknowledging node. The update therefore survives W - 1 failures.
#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"

namespace invariants::acknowledged_is_known {
namespace {

struct AcknowledgedIsKnown {
  ByNode<NameSet> known;

  Ruling On(core::NodeId node, const facts::UpdatesRecovered&) {
    known[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateKnown& f) {
    known[node].Add(f.name);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateAcknowledged& f) {
    if (!known[node].Contains(f.name)) {
      return Ruling::Broken(core::Text(node) + " acknowledges " + Name(f.name) + " as durable but does not have it");
    }
    std::uint32_t holders = 0;
    for (const NameSet& names : known.values) holders += names.Contains(f.name);
    if (holders >= f.holders) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " acknowledges " + Name(f.name) + " as durable on " +
                          std::to_string(f.holders) + " disks, but it is on " + std::to_string(holders));
  }
};

constexpr facts::UpdateName kOne{core::NodeId{0}, 1};
void Accepted(Story& story) {
  story(0, facts::UpdateKnown{kOne});
  story(2, facts::UpdateKnown{kOne});
  story(0, facts::UpdateAcknowledged{kOne, 2});
}
void Rejected(Story& story) {
  story(0, facts::UpdateKnown{kOne});
  story(2, facts::UpdateKnown{kOne});
  story(2, facts::UpdatesRecovered{});
  story(0, facts::UpdateAcknowledged{kOne, 2});
}
REGISTER_INVARIANT("acknowledged-is-known", AcknowledgedIsKnown,
                   "an update acknowledged as durable on W nodes is on the disks of at least W nodes",
                   "DeCandia et al., Dynamo, §4.5 (W)", facts::UpdatesRecovered, facts::UpdateKnown,
                   facts::UpdateAcknowledged);

}  // namespace
}  // namespace invariants::acknowledged_is_known
