// Zxid unique: no two transactions have the same zxid. A primary numbers its transactions from 1 in each epoch. Epoch
// and counter are compared separately, so they stay distinct even where a counter would overflow into the epoch
// (ZOOKEEPER-1277).
#include "invariants/by_epoch.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/text.h"

namespace invariants::zxid_unique {
namespace {

struct ZxidUnique {
  static constexpr Traits kTraits = kInCausalOrder;
  ByEpoch<std::uint64_t> last;  // the last counter assigned in each epoch

  Ruling On(core::NodeId node, const facts::TransactionBroadcast& f) {
    const std::uint64_t before = std::exchange(last[f.epoch], f.counter);
    if (f.counter == before + 1) return Ruling::Fine();
    return Ruling::Broken(node, " broadcasts transaction ", f.counter, " of ", f.epoch, " after ", before);
  }
};

void Accepted(Story& story) {
  story(0, facts::TransactionBroadcast{{1}, 1, {1}, {}});
  story(0, facts::TransactionBroadcast{{1}, 2, {2}, {}});
  story(1, facts::TransactionBroadcast{{2}, 1, {3}, {}});
}
void Rejected(Story& story) {
  story(0, facts::TransactionBroadcast{{1}, 1, {1}, {}});
  story(1, facts::TransactionBroadcast{{1}, 1, {1}, {}});
}
REGISTER_INVARIANT("zxid-unique", ZxidUnique,
                   "a primary numbers its transactions from 1, and no zxid is assigned twice",
                   "Zab (Junqueira, Reed & Serafini), §III; ZOOKEEPER-1277", facts::TransactionBroadcast);

}  // namespace
}  // namespace invariants::zxid_unique
