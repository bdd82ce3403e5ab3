// Term fence: every action of a deposed leader is refused. A collector accepts no batch or transaction from a term
// lower than one it has acted on. The decision record commits only transactions of its own term.
#include "invariants/by_node.h"
#include "invariants/coordination/coordination_view.h"

namespace invariants::term_fence {
namespace {

struct TermFence {
  ByNode<core::Epoch> highest;

  Ruling On(core::NodeId node, const facts::BatchAccepted& f) { return Obeys(node, f.batch, " takes the batch "); }
  Ruling On(core::NodeId node, const facts::TransactionPrepared& f) { return Obeys(node, f.id, " prepares "); }
  Ruling On(core::NodeId, const facts::CommitRecorded& f) {
    if (f.id.term == f.term) return Ruling::Fine();
    return Ruling::Broken(core::Texts("the decision record of ", f.term, " commits ", f.id));
  }

 private:
  Ruling Obeys(core::NodeId node, const facts::UniqueId& id, const char* verb) {
    if (id.term < highest[node])
      return Ruling::Broken(core::Texts(node, verb, id, " after it has obeyed ", highest[node]));
    highest[node] = id.term;
    return Ruling::Fine();
  }
};

void Tell(Story& story, std::uint64_t second) {
  story(2, facts::BatchAccepted{StoryId(0, 1, 2)});
  story(2, facts::BatchAccepted{StoryId(1, 1, second)});
}
void Accepted(Story& story) { Tell(story, 3); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("term-fence", TermFence,
                   "no collector or decision record obeys a leader after obeying one of a later term",
                   "Burrows, The Chubby lock service, §2.9 (epoch numbers); Raft, §5.1", facts::BatchAccepted,
                   facts::TransactionPrepared, facts::CommitRecorded);

}  // namespace
}  // namespace invariants::term_fence
