// Strong convergence: nodes that know the same updates have the same state, in whatever order the updates arrived. Each
// time a node learns an update, its state is compared with that of the first node that knew the same set.
//
// A set is identified by the sum of its elements' fingerprints. The sum has 128 bits, so collisions are negligible. A
// name adds its own fingerprint and takes away that of its predecessor, so the sum of a range needs only its two ends.
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::strong_convergence {
namespace {

// An order-independent fingerprint of a set.
struct Sum {
  core::Fingerprint value;
  void Add(const core::Fingerprint& element) {
    value.high += element.high;
    value.low += element.low;
  }
  void Remove(const core::Fingerprint& element) {
    value.high -= element.high;
    value.low -= element.low;
  }
};

struct StrongConvergence {
  static constexpr Traits kTraits = kInCausalOrder | kOfWrites;
  static constexpr std::string_view kNoOccasionAlone = "there is one node only";
  using OptionalFacts = std::variant<facts::UpdatesKnown>;

  struct State {
    Sum known;
    Sum standing;
    core::FingerprintMap<facts::UpdateName> subjects;
  };
  struct Seen {
    core::Fingerprint standing;
    core::NodeId by{};  // the first node with this set
  };
  ByNode<State> nodes;
  core::FingerprintMap<Seen> states;  // by set of known updates, over the whole run

  Ruling On(core::NodeId node, const facts::UpdatesRecovered&) {
    nodes[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateStands& f) {
    State& state = nodes[node];
    const auto [name, first] = state.subjects.TryEmplace(f.subject, f.name);
    if (!first) {
      if (*name == f.name) return Ruling::Noted();
      state.standing.Remove(core::FingerprintOf(std::pair(f.subject, *name)));
      *name = f.name;
    }
    state.standing.Add(core::FingerprintOf(std::pair(f.subject, f.name)));
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateKnown& f) { return Learn(node, f.name, f.name); }
  // The node was never in the states within the range.
  Ruling On(core::NodeId node, const facts::UpdatesKnown& f) {
    return f.count == 0 ? Ruling::Noted() : Learn(node, f.first, f[f.count - 1U]);
  }

 private:
  Ruling Learn(core::NodeId node, const facts::UpdateName& from, const facts::UpdateName& last) {
    State& state = nodes[node];
    state.known.Add(core::FingerprintOf(last));
    state.known.Remove(core::FingerprintOf(facts::UpdateName{from.node, from.number - 1}));
    const auto [seen, first] = states.TryEmplace(state.known.value, {state.standing.value, node});
    if (first) return Ruling::Noted();
    if (seen->standing == state.standing.value) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " knows the same updates as " + core::Text(seen->by) +
                          " did, but has a different state, now that it knows " + Name(last));
  }
};

constexpr facts::UpdateName kOne{core::NodeId{0}, 1}, kTwo{core::NodeId{1}, 1};
void Accepted(Story& story) {
  story(0, facts::UpdateStands{kOne, {7, 7}});
  story(0, facts::UpdateKnown{kOne});
  story(1, facts::UpdateStands{kTwo, {7, 7}});
  story(1, facts::UpdateKnown{kTwo});
  story(1, facts::UpdateKnown{kOne});
  story(0, facts::UpdateStands{kTwo, {7, 7}});
  story(0, facts::UpdateKnown{kTwo});
}
void Rejected(Story& story) {
  story(0, facts::UpdateStands{kOne, {7, 7}});
  story(0, facts::UpdateKnown{kOne});
  story(1, facts::UpdateStands{kTwo, {7, 7}});
  story(1, facts::UpdateKnown{kTwo});
  story(1, facts::UpdateKnown{kOne});
  story(0, facts::UpdateKnown{kTwo});
}
REGISTER_INVARIANT("strong-convergence", StrongConvergence, "nodes that know the same updates have the same state",
                   "Shapiro, Preguiça, Baquero & Zawirski, Conflict-free replicated data types, §2.1",
                   facts::UpdatesRecovered, facts::UpdateStands, facts::UpdateKnown);

}  // namespace
}  // namespace invariants::strong_convergence
