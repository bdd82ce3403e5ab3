// Commit monotone: while a node is up, its commit index never decreases, and it takes no snapshot beyond that index.
//
// A crash loses the commit index, so the node may start again from the index of a snapshot.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/text.h"

namespace invariants::commit_monotone {
namespace {

struct CommitMonotone {
  static constexpr Traits kTraits = kInCausalOrder;
  using OptionalFacts = std::variant<facts::CommittedUnsaved>;
  ByNode<core::Index> committed;  // since the node last started
  ByNode<core::Index> unsaved;    // likewise; a snapshot that the node saves meanwhile may be below it

  Ruling On(core::NodeId node, const facts::Committed& f) {
    if (!unsaved.values.empty()) committed[node] = std::max(committed[node], unsaved[node]);
    return GoOn(node, f.index, "committed");
  }
  Ruling On(core::NodeId node, const facts::CommittedUnsaved& f) {
    if (f.index < std::max(committed[node], unsaved[node])) return On(node, facts::Committed{f.index, f.epoch});
    unsaved[node] = f.index;
    return Ruling::Fine();
  }
  // The entries that a snapshot covers are committed.
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) { return GoOn(node, f.index, "went back to"); }
  Ruling On(core::NodeId node, const facts::SnapshotTaken& f) {
    if (f.index <= committed[node]) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " took a snapshot of " + core::Text(f.index) +
                          ", but has committed only up to " + core::Text(committed[node]));
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    committed[node] = {};
    if (!unsaved.values.empty()) unsaved[node] = {};
    return Ruling::Noted();
  }

 private:
  Ruling GoOn(core::NodeId node, core::Index to, const char* did) {
    core::Index& before = committed[node];
    if (to < before) {
      return Ruling::Broken(core::Text(node) + " " + did + " " + core::Text(to) + " after it had committed up to " +
                            core::Text(before));
    }
    before = to;
    return Ruling::Fine();
  }
};

void Accepted(Story& story) {
  story(1, facts::Committed{{3}, {1}});
  story(1, facts::SnapshotTaken{{2}, {1}, {}});
  story(1, facts::Crashed{});
  story(1, facts::SnapshotRestored{{2}, {1}, {}});
}
void Rejected(Story& story) {
  story(1, facts::Committed{{3}, {1}});
  story(1, facts::Committed{{2}, {1}});
}
REGISTER_INVARIANT("commit-monotone", CommitMonotone,
                   "while a node is up, its commit index never decreases and it takes no snapshot beyond that index",
                   "Raft, Figure 2, commitIndex, and §7", facts::Committed, facts::SnapshotTaken,
                   facts::SnapshotRestored, facts::Crashed);

}  // namespace
}  // namespace invariants::commit_monotone
