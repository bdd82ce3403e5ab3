// Primary integrity: before a primary broadcasts, it has delivered every transaction of earlier epochs that any node
// ever delivers. Its broadcasts depend on those transactions.
//
// The primary's first broadcast is checked against the deliveries so far. Each later delivery from an earlier epoch is
// checked against the index that the primary had reached.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"
#include "protocols/core/zab_facts.h"

namespace invariants::primary_integrity {
namespace {

struct PrimaryIntegrity {
  static constexpr std::string_view kNoOccasion = "no primary succeeded another whose transactions had been delivered";

  struct Leadership {
    core::NodeId primary{};
    core::Index delivered;  // by the primary, before its first broadcast
  };
  core::Map<core::Epoch, Leadership> leaderships;
  ByNode<core::Index> delivered;                 // by each node since it started
  core::Map<core::Epoch, core::Index> furthest;  // the highest index that any node delivered, by epoch

  Ruling On(core::NodeId node, const facts::TransactionBroadcast& f) {
    const auto [leadership, first] = leaderships.try_emplace(f.epoch, Leadership{node, delivered[node]});
    if (!first) return Ruling::Noted();
    for (auto earlier = furthest.begin(); earlier != furthest.end() && earlier->first < f.epoch; ++earlier) {
      if (earlier->second > leadership->second.delivered) return Broken(*leadership, earlier->first, earlier->second);
    }
    return furthest.empty() ? Ruling::Noted() : Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::TransactionDelivered& f) {
    delivered[node] = f.index;
    core::Index& known = furthest[f.epoch];
    if (f.index <= known) return Ruling::Noted();
    known = f.index;
    const auto later = leaderships.upper_bound(f.epoch);
    for (auto leadership = later; leadership != leaderships.end(); ++leadership) {
      if (f.index > leadership->second.delivered) return Broken(*leadership, f.epoch, f.index);
    }
    return later == leaderships.end() ? Ruling::Noted() : Ruling::Fine();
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
  [[gnu::always_inline]] static Ruling Broken(const std::pair<const core::Epoch, Leadership>& leadership,
                                              core::Epoch earlier, core::Index index) {
    return Ruling::Broken(leadership.second.primary, " broadcast in ", leadership.first,
                          " when it had delivered up to ", leadership.second.delivered, "; ", index, " of ", earlier,
                          " is delivered elsewhere");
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
