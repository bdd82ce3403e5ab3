// Prepared locks: a participant never has two prepared transactions that conflict, also across its restarts.
#include "invariants/by_node.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::prepared_locks {
namespace {

struct PreparedLocks {
  ByNode<core::List<facts::TransactionPrepared>> prepared;

  Ruling On(core::NodeId node, const facts::TransactionPrepared& f) {
    for (const facts::TransactionPrepared& other : prepared[node]) {
      for (const facts::Change& held : other.changes) {
        if (std::ranges::any_of(f.changes, [&](const facts::Change& change) { return Conflict(change, held); }))
          return Ruling::Broken(
              core::Texts(node, " prepares ", f.id, " while ", other.id, " locks the key ", held.key));
      }
    }
    prepared[node].push_back(f);
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::TransactionFinished& f) {
    core::EraseIf(prepared[node], [&](const facts::TransactionPrepared& other) { return other.id == f.id; });
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ParticipantRecovered& f) {
    prepared[node] = f.prepared;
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
