// Global primary order: a node that delivers transactions of two primaries delivers those of the earlier primary first.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/text.h"

namespace invariants::global_primary_order {
namespace {

struct GlobalPrimaryOrder {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no node delivered transactions of two primaries";

  ByNode<core::Epoch> last;  // the epoch of each node's last delivery since it started

  Ruling On(core::NodeId node, const facts::TransactionDelivered& f) {
    core::Epoch& before = last[node];
    if (f.epoch < before) {
      return Ruling::Broken(node, " delivers a transaction of ", f.epoch, " at ", f.index, ", after one of ", before);
    }
    const bool two = before > core::Epoch{} && f.epoch > before;
    before = f.epoch;
    return two ? Ruling::Fine() : Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    last[node] = f.epoch;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    last[node] = {};
    return Ruling::Noted();
  }
};

void Accepted(Story& story) {
  story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
  story(0, facts::TransactionDelivered{{3}, 1, {2}, {}});
  story(0, facts::Crashed{});
  story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
}
void Rejected(Story& story) {
  story(0, facts::SnapshotRestored{{2}, {3}, {}});
  story(0, facts::TransactionDelivered{{1}, 1, {3}, {}});
}
REGISTER_INVARIANT("global-primary-order", GlobalPrimaryOrder,
                   "transactions of an earlier primary are delivered before those of a later primary",
                   "Zab (Junqueira, Reed & Serafini), §III, Global primary order", facts::TransactionDelivered,
                   facts::SnapshotRestored, facts::Crashed);

}  // namespace
}  // namespace invariants::global_primary_order
