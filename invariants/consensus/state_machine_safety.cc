// State machine safety: no two nodes apply different entries at one index, even across restarts, or have different
// states after that index.
//
// States are compared when a snapshot is taken or restored. They cover the state machine, the sessions and the
// membership.
#include "invariants/by_index.h"
#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::state_machine_safety {
namespace {

struct FirstApplied {
  core::Epoch epoch;
  core::Fingerprint command;
  core::NodeId node{};
  bool known{};
};

struct StateMachineSafety {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasionAlone = "there is one node only";

  struct State {
    core::Fingerprint state;
    core::NodeId node{};
  };
  ByIndex<FirstApplied> applied;         // entry i is at i - 1
  core::Map<core::Index, State> states;  // the first announced at each index

  Ruling On(core::NodeId node, const facts::EntryApplied& f) {
    FirstApplied& first = applied.Reach(f.index.value - 1);
    if (!first.known) {
      first = {f.epoch, f.command, node, true};
      return Ruling::Noted();
    }
    if (first.epoch == f.epoch && first.command == f.command) return Ruling::Fine();
    return Ruling::Broken(first.node, " applied an entry of ", first.epoch, " at ", f.index, ", and ", node,
                          " another one of ", f.epoch);
  }
  Ruling On(core::NodeId node, const facts::SnapshotTaken& f) { return Compare(node, f.index, f.state); }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) { return Compare(node, f.index, f.state); }

 private:
  Ruling Compare(core::NodeId node, core::Index index, const core::Fingerprint& state) {
    const auto [at, first] = states.try_emplace(index, State{state, node});
    if (first) return Ruling::Noted();
    if (at->second.state == state) return Ruling::Fine();
    return Ruling::Broken("after ", index, " the state of ", node, " differs from that of ", at->second.node);
  }
};

void Accepted(Story& story) {
  story(1, facts::EntryApplied{{1}, {1}, {7, 7}});
  story(2, facts::EntryApplied{{1}, {1}, {7, 7}});
}
void Rejected(Story& story) {
  story(1, facts::EntryApplied{{1}, {1}, {7, 7}});
  story(2, facts::EntryApplied{{1}, {2}, {8, 8}});
}
REGISTER_INVARIANT("state-machine-safety", StateMachineSafety,
                   "no two nodes apply different entries at one index, or have different states after it",
                   "Raft, Figure 3 and §7", facts::EntryApplied, facts::SnapshotTaken, facts::SnapshotRestored);

}  // namespace
}  // namespace invariants::state_machine_safety
