// Applied in order: a node applies entries consecutively, from the start of the log or from a snapshot. It applies only
// entries that it knows to be committed. It may announce the commit of several entries together, before or after it
// applies them.
#include <algorithm>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/text.h"

namespace invariants::applied_in_order {
namespace {

struct AppliedInOrder {
  static constexpr Traits kTraits = kInCausalOrder;
  struct Progress {  // since the node last started
    core::Index applied;
    core::Index committed;
  };
  ByNode<Progress> nodes;
  using OptionalFacts = std::variant<facts::CommittedUnsaved>;

  Ruling On(core::NodeId node, const facts::EntryApplied& f) {
    Progress& progress = nodes[node];
    if (f.index != progress.applied + 1) {
      return Ruling::Broken(node, " applied ", f.index, " right after ", progress.applied);
    }
    progress.applied = f.index;
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::Committed& f) {
    Progress& progress = nodes[node];
    progress.committed = std::max(progress.committed, f.index);
    return progress.applied <= progress.committed ? Ruling::Noted() : Ahead(node, progress);
  }
  Ruling On(core::NodeId node, const facts::CommittedUnsaved& f) {
    return On(node, facts::Committed{f.index, f.epoch});
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    nodes[node] = {f.index, f.index};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed&) {
    nodes[node] = {};
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    for (std::uint32_t node = 0; node < nodes.values.size(); ++node) {
      const Progress& progress = nodes.values[node];
      if (progress.applied > progress.committed) rulings.push_back(Ahead(core::NodeId{node}, progress));
    }
    return rulings;
  }

 private:
  static Ruling Ahead(core::NodeId node, const Progress& progress) {
    return Ruling::Broken(node, " applied up to ", progress.applied, ", but has committed only up to ",
                          progress.committed);
  }
};

void Accepted(Story& story) {
  story(1, facts::Committed{{1}, {1}});
  story(1, facts::EntryApplied{{1}, {1}, {}});
  story(1, facts::SnapshotRestored{{5}, {1}, {}});
  story(1, facts::Committed{{6}, {1}});
  story(1, facts::EntryApplied{{6}, {1}, {}});
}
void Rejected(Story& story) {
  story(1, facts::Committed{{3}, {1}});
  story(1, facts::EntryApplied{{1}, {1}, {}});
  story(1, facts::EntryApplied{{3}, {1}, {}});
}
REGISTER_INVARIANT("applied-in-order", AppliedInOrder,
                   "a node applies only committed entries, in order and without gaps",
                   "Raft, Figure 2, lastApplied; Schneider, The State Machine Approach, §2", facts::EntryApplied,
                   facts::Committed, facts::SnapshotRestored, facts::Crashed);

}  // namespace
}  // namespace invariants::applied_in_order
