// Incarnations are owned: a member uses each incarnation number once, even across restarts. No node attributes an
// incarnation to a member that has not reached it. If a restarted member reused a number, its earlier death would apply
// to the new process, which could not refute it. A member with a new disk must start over, and refutes the claims
// about its old incarnations when it hears them.
//
// Only the member itself can announce that it leaves. Other nodes can only declare it dead.
#include <algorithm>
#include <optional>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/member_view.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/member_facts.h"

namespace invariants::swim_incarnation_owned {
namespace {

struct SwimIncarnationOwned {
  using OptionalFacts = std::variant<facts::DiskReplaced>;
  ByNode<std::optional<core::Incarnation>> taken;  // the latest of each member, on its current disk
  ByNode<core::Incarnation> highest;               // on any of its disks
  ByNode<std::optional<core::Incarnation>> left;   // the highest

  Ruling On(core::NodeId node, const facts::DiskReplaced& /*f*/) {
    taken[node].reset();
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::IncarnationTaken& f) {
    std::optional<core::Incarnation>& last = taken[node];
    if (last && f.incarnation <= *last) {
      return Ruling::Broken(core::Text(node) + " takes " + core::Text(f.incarnation) + ", having taken " +
                            core::Text(*last) + " before");
    }
    last = f.incarnation;
    highest[node] = std::max(highest[node], f.incarnation);
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::MemberSeen& f) {
    const core::Incarnation reached = highest[f.member];
    if (f.incarnation > reached) {
      return Ruling::Broken(core::Text(node) + " believes that " + core::Text(f.member) + " is " + Name(PlaceOf(f)) +
                            ", but that member has only reached " + core::Text(reached));
    }
    if (f.status != facts::MemberStatus::kLeft) return Ruling::Fine();
    if (node == f.member) left[node] = std::max(left[node].value_or(f.incarnation), f.incarnation);
    if (left[f.member] >= f.incarnation) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " believes that " + core::Text(f.member) + " is " + Name(PlaceOf(f)) +
                          ", but that member has not announced it");
  }
};

using enum facts::MemberStatus;
constexpr core::NodeId kMember{0};
void Accepted(Story& story) {
  story(0, facts::IncarnationTaken{{0}});
  story(0, facts::IncarnationTaken{{1}});
  story(1, facts::MemberSeen{kMember, {1}, kAlive, {}});
  story(0, facts::MemberSeen{kMember, {1}, kLeft, {}});
  story(1, facts::MemberSeen{kMember, {1}, kLeft, {}});
}
void Rejected(Story& story) {
  story(0, facts::IncarnationTaken{{1}});
  story(0, facts::IncarnationTaken{{1}});
}
REGISTER_INVARIANT("swim-incarnation-owned", SwimIncarnationOwned,
                   "a member never reuses an incarnation, and only the member raises it or announces that it leaves",
                   "Das, Gupta & Motivala, SWIM, §4.2", facts::IncarnationTaken, facts::MemberSeen);

}  // namespace
}  // namespace invariants::swim_incarnation_owned
