// Primary integrity: before a primary broadcasts, it has delivered every transaction of earlier epochs that any node
// ever delivers. Its broadcasts depend on those transactions.
//
// The primary's first broadcast is checked against the deliveries so far. Each later delivery from an earlier epoch is
// checked against the index that the primary had reached.
#include "invariants/by_epoch.h"
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/zab_facts.h"
#include "protocols/core/text.h"

namespace invariants::primary_integrity {
namespace {

struct PrimaryIntegrity {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no primary succeeded another whose transactions had been delivered";

  struct Leadership {
    core::NodeId primary{};
    core::Index delivered;  // by the primary, before its first broadcast
    bool known{};
  };
  ByEpoch<Leadership> leaderships;
  ByNode<core::Index> delivered;  // by each node since it started
  ByEpoch<core::Index> furthest;  // the highest index that any node delivered, by epoch

  Ruling On(core::NodeId node, const facts::TransactionBroadcast& f) {
    Leadership& leadership = leaderships[f.epoch];
    if (leadership.known) return Ruling::Noted();
    leadership = {node, delivered[node], true};
    for (const auto& [earlier, index] : furthest.entries) {
      if (earlier < f.epoch && index > leadership.delivered) return Broken(f.epoch, leadership, earlier, index);
    }
    return furthest.entries.empty() ? Ruling::Noted() : Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::TransactionDelivered& f) {
    delivered[node] = f.index;
    core::Index& known = furthest[f.epoch];
    if (f.index <= known) return Ruling::Noted();
    known = f.index;
    const auto later = leaderships.After(f.epoch);
    for (const auto& [epoch, leadership] : later) {
      if (f.index > leadership.delivered) return Broken(epoch, leadership, f.epoch, f.index);
    }
    return later.empty() ? Ruling::Noted() : Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    delivered[node] = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    delivered[node] = {};
    return Ruling::Noted();
  }

 private:
  [[gnu::always_inline]] static Ruling Broken(core::Epoch epoch, const Leadership& leadership, core::Epoch earlier,
                                              core::Index index) {
    return Ruling::Broken(leadership.primary, " broadcast in ", epoch, " when it had delivered up to ",
                          leadership.delivered, ", but some node delivers ", index, " of ", earlier);
  }
};

void Accepted(Story& story) {
  story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
  story(1, facts::TransactionDelivered{{1}, 1, {1}, {}});
  story(1, facts::TransactionBroadcast{{2}, 1, {2}, {}});
}
void Rejected(Story& story) {
  story(1, facts::TransactionBroadcast{{2}, 1, {1}, {}});
  story(0, facts::TransactionDelivered{{1}, 1, {1}, {}});
}
REGISTER_INVARIANT(
    "primary-integrity", PrimaryIntegrity,
    "before broadcasting, a primary has delivered every earlier-epoch transaction that any node delivers",
    "Zab (Junqueira, Reed & Serafini), §III, Primary integrity", facts::TransactionBroadcast,
    facts::TransactionDelivered, facts::SnapshotRestored, facts::Crashed);

}  // namespace
}  // namespace invariants::primary_integrity
