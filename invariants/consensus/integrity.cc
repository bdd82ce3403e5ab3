// Integrity: every delivered transaction was broadcast by the primary of its epoch, and is unchanged.
//
// A primary's facts wait for its disk, so other nodes may deliver a transaction before the primary announces it.
// Broadcasts are announced in order, and a delivery under an announced zxid must match that broadcast. Transactions
// that the primary had not announced when it crashed cannot be checked.
#include "invariants/by_epoch.h"
#include "invariants/by_index.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/text.h"

namespace invariants::integrity {
namespace {

struct Transaction {
  core::Index index;
  core::Fingerprint command;
  bool broadcast{};
  bool delivered{};
};

struct Integrity {
  static constexpr Traits kTraits = kInCausalOrder;
  ByEpoch<ByIndex<Transaction>> transactions;  // by counter, from 1

  Ruling On(core::NodeId node, const facts::TransactionBroadcast& f) {
    Transaction& transaction = Of(f.epoch, f.counter);
    // Another node announced the delivery first. zxid-unique checks that no zxid is assigned twice.
    const bool known = transaction.delivered && !transaction.broadcast;
    if (known && (transaction.index != f.index || transaction.command != f.command)) {
      return Ruling::Broken(node, " broadcasts a transaction ", f.epoch, ".", f.counter,
                            " that differs from the delivered one");
    }
    transaction = {f.index, f.command, true, transaction.delivered};
    return known ? Ruling::Fine() : Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::TransactionDelivered& f) {
    ByIndex<Transaction>& told = transactions[f.epoch];
    Transaction& transaction = told.At(f.counter);
    if (transaction.broadcast || transaction.delivered) {
      if (transaction.index != f.index || transaction.command != f.command) {
        return Ruling::Broken(node, " delivers at ", f.index, " the transaction ", f.epoch, ".", f.counter,
                              ", which was ", transaction.broadcast ? "broadcast" : "delivered", " at ",
                              transaction.index, transaction.command == f.command ? "" : " with another command");
      }
      transaction.delivered = true;
      return Ruling::Fine();
    }
    if (f.counter < told.size() && told.back().broadcast) {
      return Ruling::Broken(node, " delivers ", f.epoch, ".", f.counter, ", which its primary skipped");
    }
    transaction = {f.index, f.command, false, true};
    return Ruling::Noted();
  }

 private:
  Transaction& Of(core::Epoch epoch, std::uint64_t counter) { return transactions[epoch].At(counter); }
};

void Accepted(Story& story) {
  story(0, facts::TransactionBroadcast{{1}, 1, {1}, {7, 7}});
  story(1, facts::TransactionDelivered{{1}, 1, {1}, {7, 7}});
  story(1, facts::TransactionDelivered{{1}, 2, {2}, {8, 8}});
  story(0, facts::TransactionBroadcast{{1}, 2, {2}, {8, 8}});
}
void Rejected(Story& story) {
  story(0, facts::TransactionBroadcast{{1}, 1, {1}, {7, 7}});
  story(1, facts::TransactionDelivered{{1}, 1, {1}, {8, 8}});
}
REGISTER_INVARIANT("integrity", Integrity,
                   "every delivered transaction was broadcast by the primary of its epoch, and is unchanged",
                   "Zab (Junqueira, Reed & Serafini), §III, Integrity", facts::TransactionBroadcast,
                   facts::TransactionDelivered);

}  // namespace
}  // namespace invariants::integrity
