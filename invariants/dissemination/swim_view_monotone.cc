// Views are monotone: a node replaces its belief about a member only with one that overrides it. A later incarnation
// overrides an earlier one. Within an incarnation the order is alive, suspect, dead, left. So stale gossip revives no
// member, and nodes that received the same messages believe the same.
#include "invariants/by_node.h"
#include "invariants/dissemination/member_view.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/member_facts.h"

namespace invariants::swim_view_monotone {
namespace {

struct SwimViewMonotone {
  static constexpr std::string_view kNoOccasion = "no node learnt anything new of a member";

  ByNode<ByNode<MemberPlace>> views;

  Ruling On(core::NodeId node, const facts::ViewRecovered&) {
    views[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::MemberSeen& f) {
    MemberPlace& place = views[node][f.member];
    if (PlaceOf(f) <= place) {
      return Ruling::Broken(core::Text(node) + " believes that " + core::Text(f.member) + " is " + Name(PlaceOf(f)) +
                            ", having known that it is " + Name(place));
    }
    place = PlaceOf(f);
    return Ruling::Fine();
  }
};

using enum facts::MemberStatus;
constexpr core::NodeId kMember{0};
void Accepted(Story& story) {
  story(1, facts::ViewRecovered{2, {}});
  story(1, facts::MemberSeen{kMember, {0}, kSuspect, {}});
  story(1, facts::MemberSeen{kMember, {0}, kDead, {}});
  story(1, facts::MemberSeen{kMember, {1}, kAlive, {}});
  story(1, facts::ViewRecovered{2, {}});
  story(1, facts::MemberSeen{kMember, {0}, kDead, {}});
}
void Rejected(Story& story) {
  story(1, facts::ViewRecovered{2, {}});
  story(1, facts::MemberSeen{kMember, {2}, kDead, {}});
  story(1, facts::MemberSeen{kMember, {2}, kAlive, {}});
}
REGISTER_INVARIANT("swim-view-monotone", SwimViewMonotone,
                   "a node's belief about a member only advances: by incarnation, then alive, suspect, dead, left",
                   "Das, Gupta & Motivala, SWIM, §4.2", facts::ViewRecovered, facts::MemberSeen);

}  // namespace
}  // namespace invariants::swim_view_monotone
