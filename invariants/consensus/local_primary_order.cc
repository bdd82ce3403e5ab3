// Local primary order: a node that delivers a transaction has already delivered every transaction that the same primary
// broadcast earlier. This must hold for all pairs. (The formula in ZooKeeper's TLA+ specification is existential, and
// so always true.)
//
// A primary numbers its transactions from 1 (zxid-unique), so comparing with the previous delivery is enough. A
// restored snapshot counts as delivering its transactions. The zxid of its last one is known from another delivery at
// that index.
#include <utility>

#include "invariants/by_index.h"
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/text.h"

namespace invariants::local_primary_order {
namespace {

struct Zxid {
  core::Epoch epoch;
  std::uint64_t counter{};
};

struct LocalPrimaryOrder {
  static constexpr Traits kTraits = kInCausalOrder;
  ByNode<Zxid> last;        // each node's last delivery since it started
  ByIndex<Zxid> delivered;  // the latest delivery at each index; index i is at i - 1

  Ruling On(core::NodeId node, const facts::TransactionDelivered& f) {
    delivered.Reach(f.index.value - 1) = {f.epoch, f.counter};
    Zxid& before = last[node];
    const std::uint64_t expected = before.epoch == f.epoch ? before.counter + 1 : 1;
    const Zxid old = std::exchange(before, {f.epoch, f.counter});
    if (f.counter == expected) return expected > 1 ? Ruling::Fine() : Ruling::Noted();
    return Ruling::Broken(node, " delivers transaction ", f.counter, " of ", f.epoch, " after ", old.counter, " of ",
                          old.epoch);
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    last[node] = f.index.value >= 1 && f.index.value <= delivered.size() ? delivered[f.index.value - 1] : Zxid{};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    last[node] = {};
    return Ruling::Noted();
  }
};

void Accepted(Story& story) {
  for (std::uint64_t i = 1; i <= 3; ++i) story(0, facts::TransactionDelivered{{1}, i, {i}, {}});
  story(0, facts::TransactionDelivered{{3}, 1, {4}, {}});
  story(0, facts::Crashed{});
  story(0, facts::SnapshotRestored{{2}, {1}, {}});
  story(0, facts::TransactionDelivered{{1}, 3, {3}, {}});
}
void Rejected(Story& story) {
  story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
  story(0, facts::TransactionDelivered{{1}, 3, {2}, {}});
}
REGISTER_INVARIANT("local-primary-order", LocalPrimaryOrder,
                   "a node delivers a transaction only after all earlier transactions of the same primary",
                   "Zab (Junqueira, Reed & Serafini), §III, Local primary order", facts::TransactionDelivered,
                   facts::SnapshotRestored, facts::Crashed);

}  // namespace
}  // namespace invariants::local_primary_order
