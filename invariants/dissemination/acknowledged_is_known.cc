// Acknowledged is known: when an update is acknowledged as durable on W nodes, at least W nodes have it on disk,
// including the acknowledging node. The update therefore survives W - 1 failures.
//
// A node that announces an update as known has told its peers that it is on disk. So no restart may take it back.
#include <optional>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/recovery_facts.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"

namespace invariants::acknowledged_is_known {
namespace {

struct AcknowledgedIsKnown {
  static constexpr Traits kTraits = kInCausalOrder | kOfWrites;
  using OptionalFacts =
      std::variant<facts::RecoveryBegan, facts::RecoveryEnded, facts::DiskReplaced, facts::UpdatesKnown>;
  ByNode<NameSet> known;
  ByNode<NameSet> before_restart;
  ByNode<NameSet> on_old_disks;  // a lost disk is one of the W - 1 failures, also if the writer has yet to answer

  Ruling On(core::NodeId node, const facts::DiskReplaced& /*f*/) {
    on_old_disks[node].Join(known[node]);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::RecoveryBegan&) {
    before_restart[node] = known[node];
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::RecoveryEnded&) {
    std::optional<facts::UpdateName> lost;
    before_restart[node].ForEachNotIn(known[node], [&lost](const facts::UpdateName& name) {
      lost = name;
      return false;
    });
    if (!lost) return Ruling::Noted();
    return Ruling::Broken(core::Text(node) + " has restarted without " + Name(*lost) + ", which it had on disk");
  }
  Ruling On(core::NodeId node, const facts::UpdatesRecovered&) {
    known[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateKnown& f) {
    known[node].Add(f.name);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdatesKnown& f) {
    known[node].AddAll(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateAcknowledged& f) {
    if (!known[node].Contains(f.name)) {
      return Ruling::Broken(core::Text(node) + " acknowledges " + Name(f.name) + " as durable but does not have it");
    }
    std::uint32_t holders = 0;
    for (const NameSet& names : known.values) holders += names.Contains(f.name);
    for (std::uint32_t other = 0; other < on_old_disks.values.size(); ++other) {
      if (on_old_disks.values[other].Contains(f.name) && !known[core::NodeId{other}].Contains(f.name)) ++holders;
    }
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
