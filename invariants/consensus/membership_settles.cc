// Membership settles: at the end, no member of the healed core is in a joint membership.
//
// Operators request no changes after the storm. A cluster that stays in a joint membership needs two majorities, so it
// is closer to losing its quorum. It also accepts no further change.
//
// A change is an entry of the log, and waits behind earlier entries. A node that still applies those is slow, not
// stuck.
#include <algorithm>
#include <string>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "protocols/core/text.h"

namespace invariants::membership_settles {
namespace {

struct MembershipSettles {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts = std::variant<facts::EntryApplied, facts::SnapshotRestored, facts::Closing>;
  ByNode<core::Membership> memberships;
  ByNode<core::Index> adopted_at;  // the entry of each node's membership
  ByNode<core::Index> applied;
  ByNode<core::Index> at_closing;  // `applied` when the closing phase began
  bool is_closing = false;
  core::List<core::NodeId> core;
  facts::TimeToSettle settle;

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::MembershipAdopted& f) {
    memberships[node] = f.membership;
    adopted_at[node] = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EntryApplied& f) {
    applied[node] = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    applied[node] = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::Closing& /*f*/) {
    at_closing = applied;
    is_closing = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    core.push_back(node);
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) {
    std::vector<Ruling> rulings;
    core::Index latest;
    for (const core::NodeId node : core) latest = std::max(latest, adopted_at[node]);
    for (const core::NodeId node : core) {
      if (!logs.IsMember(node)) continue;  // a removed node receives no more entries
      rulings.push_back(Judge(node, latest));
    }
    return rulings;
  }

 private:
  // Entries after the latest membership bring the change no nearer to its end, so they are no progress.
  Ruling Judge(core::NodeId node, core::Index latest) {
    if (!memberships[node].joint()) return Ruling::Fine();
    const std::string problem =
        core::Texts(node, " is still in the middle of a change of members: ", memberships[node]);
    const core::Index from = at_closing[node], to = std::min(applied[node], latest);
    if (!is_closing || to <= from) return JudgeUnconverged(settle, problem);
    return JudgeSlow(settle, problem, latest.value - to.value, to.value - from.value);
  }
};

void TellChange(Story& story, const core::Membership& last) {
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
  story(0, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(0, facts::MembershipAdopted{{1}, last});
  story(0, facts::InCore{});
  story.AtEnd();
}
// n2 becomes a learner.
constexpr core::Membership kUnderWay{0b111, 0b011, 0b100, 0};
void Accepted(Story& story) { TellChange(story, kUnderWay.Settled()); }
void Rejected(Story& story) { TellChange(story, kUnderWay); }
REGISTER_INVARIANT("membership-settles", MembershipSettles,
                   "at the end, no membership change is in progress among the healed nodes", "Raft, §6",
                   facts::MembershipAdopted, facts::InCore, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::membership_settles
