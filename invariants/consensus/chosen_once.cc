// Chosen once: only one value is ever chosen in a slot, across all ballots and all nodes. A node that executes a slot
// also counts as announcing the chosen value.
#include "invariants/by_index.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/text.h"

namespace invariants::chosen_once {
namespace {

struct Choice {
  core::Fingerprint value;
  core::NodeId node{};  // the first node to announce it
  bool known{};
};

struct ChosenOnce {
  static constexpr Traits kTraits = kInCausalOrder;
  ByIndex<Choice> by_slot;

  Ruling On(core::NodeId node, const facts::ValueChosen& f) { return Judge(node, f.slot, f.value); }
  Ruling On(core::NodeId node, const facts::EntryApplied& f) { return Judge(node, f.index, f.command); }

 private:
  Ruling Judge(core::NodeId node, core::Index slot, const core::Fingerprint& value) {
    Choice& first = by_slot.Reach(slot.value);
    if (!first.known) {
      first = {value, node, true};
      return Ruling::Noted();
    }
    if (first.value == value) return Ruling::Fine();
    return Ruling::Broken(first.node, " considers one value chosen in slot ", slot, " and ", node, " another");
  }
};

void Accepted(Story& story) {
  story(1, facts::ValueChosen{{3}, {1}, {7, 7}});
  story(2, facts::ValueChosen{{4}, {1}, {7, 7}});
  story(0, facts::EntryApplied{{1}, {}, {7, 7}});
}
void Rejected(Story& story) {
  story(1, facts::ValueChosen{{3}, {1}, {7, 7}});
  story(2, facts::ValueChosen{{4}, {1}, {8, 8}});
}
REGISTER_INVARIANT("chosen-once", ChosenOnce, "only one value is ever chosen or executed in a slot",
                   "Lamport, Paxos Made Simple, §2.1", facts::ValueChosen, facts::EntryApplied);

}  // namespace
}  // namespace invariants::chosen_once
