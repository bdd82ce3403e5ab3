// Configuration agreement: all nodes agree on the membership that decides each committed entry. They may disagree about
// uncommitted entries, since an uncommitted change may be overwritten.
#include <algorithm>
#include <utility>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::configuration_agreement {
namespace {

struct Configured {
  core::Index from;
  core::Membership membership;
};

struct ConfigurationAgreement {
  static constexpr Traits kTraits = kInCausalOrder;
  static constexpr std::string_view kNoOccasionAlone = "there is one node only";

  ByNode<core::List<Configured>> adopted;  // from entries that the node does not yet know to be committed
  core::List<Configured> agreed;           // sorted by the first entry that each decides
  core::Index settled;                     // some node knows all changes up to here

  Ruling On(core::NodeId node, const facts::MembershipAdopted& f) {
    core::List<Configured>& opinions = adopted[node];
    core::EraseIf(opinions, [&f](const Configured& opinion) { return opinion.from >= f.index; });
    opinions.push_back({f.index, f.membership});
    if (f.index > core::Index{}) return Ruling::Noted();
    return Settle(node, core::Index{});
  }
  Ruling On(core::NodeId node, const facts::Committed& f) { return Settle(node, f.index); }
  // The node announces the snapshot's membership separately. Earlier ones came from the replaced log, and may never
  // have been committed.
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    core::EraseIf(adopted[node], [&f](const Configured& opinion) { return opinion.from < f.index; });
    return Ruling::Noted();
  }

 private:
  Ruling Settle(core::NodeId node, core::Index committed) {
    core::List<Configured>& opinions = adopted[node];
    std::uint32_t judged = 0;
    while (!opinions.empty() && opinions.front().from <= committed) {
      const Configured opinion = std::move(opinions.front());
      opinions.erase(opinions.begin());
      const auto behind = std::find_if(agreed.begin(), agreed.end(),
                                       [&](const Configured& known) { return known.from > opinion.from; });
      if (behind == agreed.begin() || opinion.from > settled) {
        agreed.insert(behind, opinion);
        continue;
      }
      const Configured& known = *(behind - 1);
      if (known.membership != opinion.membership) {
        return Ruling::Broken("according to " + core::Text(node) + ", " + core::Text(opinion.from) + " is decided by " +
                              core::Text(opinion.membership) + "; according to an earlier commit, entries from " +
                              core::Text(known.from) + " on are decided by " + core::Text(known.membership));
      }
      ++judged;
    }
    settled = std::max(settled, committed);
    return judged > 0 ? Ruling::Fine(judged) : Ruling::Noted();
  }
};

void Tell(Story& story, std::uint32_t voters) {
  story(1, facts::MembershipAdopted{{2}, core::Membership::Of(2, 3)});
  story(1, facts::Committed{{2}, {1}});
  story(2, facts::MembershipAdopted{{2}, core::Membership::Of(voters, 3)});
  story(2, facts::Committed{{2}, {1}});
}
void Accepted(Story& story) { Tell(story, 2); }
void Rejected(Story& story) { Tell(story, 3); }
REGISTER_INVARIANT("configuration-agreement", ConfigurationAgreement,
                   "all nodes agree on the membership that decides each committed entry",
                   "Lamport, Malkhi & Zhou, Reconfiguring a State Machine; Raft, §6", facts::MembershipAdopted,
                   facts::Committed, facts::SnapshotRestored);

}  // namespace
}  // namespace invariants::configuration_agreement
