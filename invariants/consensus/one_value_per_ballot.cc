// One value per ballot: all proposals and acceptances in one slot and ballot carry the same value, even if the proposer
// restarts. This is OneValuePerBallot of Lamport's Voting.tla, which implies its OneVote.
//
// An acceptance may be announced before its proposal, so the first announcement of either kind fixes the value.
#include "invariants/invariant.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::one_value_per_ballot {
namespace {

struct OneValuePerBallot {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no ballot was held";

  Ruling On(core::NodeId node, const facts::ValueProposed& f, const LogViews& logs) { return Judge(node, f, logs); }
  Ruling On(core::NodeId node, const facts::ValueAccepted& f, const LogViews& logs) { return Judge(node, f, logs); }
  Ruling On(core::NodeId node, const facts::ValueRecovered& f, const LogViews& logs) {
    return f.ballot == core::Epoch{} ? Ruling::Noted() : Judge(node, f, logs);
  }

 private:
  template <class F>
  static Ruling Judge(core::NodeId node, const F& f, const LogViews& logs) {
    const NamedValue* first = nullptr;
    logs.slots().ForEachNamed(f.slot, [&](const NamedValue& named) {
      if (named.ballot == f.ballot) first = &named;
      return first == nullptr;
    });
    if (first->value == f.value) return first->named > 1 ? Ruling::Fine() : Ruling::Noted();
    return Ruling::Broken("in slot ", f.slot, " and ballot ", f.ballot, ", ", first->node, " named one value and ",
                          node, " another");
  }
};

void Accepted(Story& story) {
  story(1, facts::ValueProposed{{3}, {1}, {7, 7}});
  story(2, facts::ValueAccepted{{3}, {1}, {7, 7}});
  story(2, facts::ValueProposed{{4}, {1}, {8, 8}});
}
void Rejected(Story& story) {
  story(1, facts::ValueProposed{{3}, {1}, {7, 7}});
  story(1, facts::Crashed{});
  story(1, facts::ValueProposed{{3}, {1}, {8, 8}});
}
REGISTER_INVARIANT("one-value-per-ballot", OneValuePerBallot,
                   "only one value is proposed or accepted in a slot and ballot, even across restarts",
                   "Lamport, Voting.tla (OneValuePerBallot, OneVote)", facts::ValueProposed, facts::ValueAccepted,
                   facts::ValueRecovered);

}  // namespace
}  // namespace invariants::one_value_per_ballot
