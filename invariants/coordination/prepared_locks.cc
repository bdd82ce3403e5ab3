// Prepared locks: a participant never has two prepared transactions that conflict, also across its restarts.
#include "invariants/by_node.h"
#include "invariants/coordination/coordination_view.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::prepared_locks {
namespace {

// The locks of one participant. They are counted by key, since it may have very many prepared transactions.
struct Locks {
  struct Holders {
    std::int64_t readers{}, writers{};
  };
  core::Map<facts::TransactionId, core::List<facts::Change>> prepared;
  core::FingerprintMap<Holders> keys;

  [[nodiscard]] bool Blocks(const facts::Change& change) const {
    const Holders* const holders = keys.Find(core::FingerprintOf(change.key));
    return holders != nullptr && (holders->writers > 0 || (change.amount != 0 && holders->readers > 0));
  }
  void Take(const facts::TransactionPrepared& f) {
    for (const facts::Change& change : f.changes) {
      prepared[f.id].push_back(change);
      ++CountOf(change);
    }
  }
  void Release(const facts::TransactionId& id) {
    const auto held = prepared.find(id);
    if (held == prepared.end()) return;
    for (const facts::Change& change : held->second) --CountOf(change);
    prepared.erase(held);
  }

 private:
  std::int64_t& CountOf(const facts::Change& change) {
    Holders& holders = keys[core::FingerprintOf(change.key)];
    return change.amount == 0 ? holders.readers : holders.writers;
  }
};

struct PreparedLocks {
  ByNode<Locks> locks;

  Ruling On(core::NodeId node, const facts::TransactionPrepared& f) {
    for (const facts::Change& change : f.changes) {
      if (!locks[node].Blocks(change)) continue;
      for (const auto& [other, changes] : locks[node].prepared) {
        if (std::ranges::any_of(changes, [&](const facts::Change& held) { return Conflict(change, held); }))
          return Ruling::Broken(core::Texts(node, " prepares ", f.id, " while ", other, " locks the key ", change.key));
      }
    }
    locks[node].Take(f);
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::TransactionFinished& f) {
    locks[node].Release(f.id);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ParticipantRecovered& f) {
    locks[node] = {};
    for (const facts::TransactionPrepared& transaction : f.prepared) locks[node].Take(transaction);
    return Ruling::Noted();
  }
};

void Tell(Story& story, std::int64_t first) {
  story(1, facts::ParticipantRecovered{{{StoryId(0, 1), {{7, first}}}}, {}});
  story(1, facts::TransactionPrepared{StoryId(0, 2), {{7, 0}}});
}
void Accepted(Story& story) { Tell(story, 0); }
void Rejected(Story& story) { Tell(story, -5); }
REGISTER_INVARIANT("prepared-locks", PreparedLocks,
                   "a prepared transaction keeps its locks until it commits or aborts, even across restarts",
                   "Bernstein, Hadzilacos & Goodman, Concurrency Control and Recovery, §3.5 and §7.4",
                   facts::TransactionPrepared, facts::TransactionFinished, facts::ParticipantRecovered);

}  // namespace
}  // namespace invariants::prepared_locks
