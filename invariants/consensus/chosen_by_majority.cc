// Chosen by a majority: a value announced as chosen in a ballot was proposed in that ballot. A majority of the members
// that decide the slot has durably accepted it in the same ballot.
//
// The check uses global knowledge: a leader counts replies, but the invariant counts disks.
#include "invariants/invariant.h"
#include "protocols/core/facts/paxos_facts.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::chosen_by_majority {
namespace {

struct ChosenByMajority {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasion = "no ballot was held";

  Ruling On(core::NodeId node, const facts::ValueChosen& f, const LogViews& logs) {
    const NamedValue* named = logs.slots().Find(f.slot, f.ballot, f.value);
    if (named == nullptr || !named->proposed) return Ruling::Broken(Chose(node, f) + "; nobody proposed it there");
    const core::Membership* deciders = logs.slots().DecidersOf(f.slot);
    if (deciders == nullptr) return Ruling::Noted();
    if (deciders->HasMajority([named](core::NodeId voter) { return named->voters.Contains(voter); })) {
      return Ruling::Fine();
    }
    return Ruling::Broken(Chose(node, f) + "; no majority of " + core::Text(*deciders) + " has accepted it there");
  }

 private:
  static std::string Chose(core::NodeId node, const facts::ValueChosen& f) {
    return core::Text(node) + " considers a value chosen in slot " + core::Text(f.slot) + " and ballot " +
           core::Text(f.ballot);
  }
};

void Tell(Story& story, std::uint32_t acceptors) {
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
  story(0, facts::ValueProposed{{3}, {1}, {7, 7}});
  for (std::uint32_t node = 0; node < acceptors; ++node) story(node, facts::ValueAccepted{{3}, {1}, {7, 7}});
  story(0, facts::ValueChosen{{3}, {1}, {7, 7}});
}
void Accepted(Story& story) { Tell(story, 2); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("chosen-by-majority", ChosenByMajority,
                   "a chosen value was proposed, and accepted by a majority of the members that decide its slot",
                   "Lamport, Paxos Made Simple, §2.1 and §2.2; Reconfiguring a State Machine", facts::ValueChosen);

}  // namespace
}  // namespace invariants::chosen_by_majority
