// Match monotone: within one epoch, a leader's match index for a follower never decreases, and the next index is above
// it.
//
// A delayed reply carries an outdated index. A leader that adopts it resends acknowledged entries, or forgets the
// acknowledgements that justified a commit. A leader whose next index is too low sends nothing new and stalls.
// For programs, next-above-match judges the next index instead.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/adapter_facts.h"
#include "protocols/core/text.h"

namespace invariants::match_monotone {
namespace {

struct MatchMonotone {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasionAlone = "there is one node only";

  struct Count {
    core::Epoch epoch;
    core::Index match;
  };
  ByNode<ByNode<Count>> counts;  // by leader, then by follower
  using OptionalFacts = std::variant<facts::ResendsAllowed>;
  bool allows_resends = false;

  Ruling On(core::NodeId /*nobody*/, const facts::ResendsAllowed& /*f*/) {
    allows_resends = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId leader, const facts::MatchAdvanced& f) {
    if (f.next <= f.match && !allows_resends) {
      return Ruling::Broken(leader, " sends ", f.follower, " ", f.next, " next, though the match index is ", f.match);
    }
    Count& count = counts[leader][f.follower];
    if (count.epoch == f.epoch && f.match < count.match) {
      return Ruling::Broken(leader, ", leader of ", f.epoch, ", lowers the match index of ", f.follower, " to ",
                            f.match, " from ", count.match);
    }
    count = {f.epoch, f.match};
    return Ruling::Fine();
  }
};

facts::MatchAdvanced Match(std::uint64_t match, std::uint64_t epoch, std::uint64_t next) {
  return {core::NodeId{2}, {match}, {epoch}, {next}};
}

void Accepted(Story& story) {
  story(1, Match(2, 1, 3));
  story(1, Match(3, 1, 9));
  story(1, Match(1, 2, 2));
}
void Rejected(Story& story) { story(1, Match(2, 1, 2)); }
REGISTER_INVARIANT(
    "match-monotone", MatchMonotone,
    "within an epoch, a match index never decreases; unless the leader is a program, it is below the next index",
    "Raft, Figure 2, nextIndex and matchIndex", facts::MatchAdvanced);

}  // namespace
}  // namespace invariants::match_monotone
