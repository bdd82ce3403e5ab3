// Accuracy: a node declares a member dead only after suspecting that incarnation for the minimum suspicion timeout. The
// time is measured on the node's own clock, without a restart in between. Also, no node invents a status: each suspect
// or dead status comes from some node's accusation or declaration about that incarnation.
//
// Not promised: that live members are never suspected, or declared dead while they cannot reply. The failure detector
// sees only silence, and the member refutes the status later.
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "invariants/by_node.h"
#include "invariants/dissemination/member_view.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/pool.h"

namespace invariants::swim_accuracy {
namespace {

struct SwimAccuracy {
  static constexpr std::string_view kNoOccasion = "nobody was suspected";

  struct Suspicion {
    core::Incarnation incarnation;
    core::LocalTime since{};
  };
  struct View {
    core::Duration least{};
    ByNode<std::optional<Suspicion>> suspicions;
  };
  using Life = std::pair<core::NodeId, core::Incarnation>;
  ByNode<View> views;
  core::Set<Life> accused, dead;

  Ruling On(core::NodeId node, const facts::ViewRecovered& f) {
    views[node] = {f.least_suspicion, {}};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::MemberAccused& f) {
    accused.insert({f.member, f.incarnation});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::MemberDeclaredDead& f) {
    dead.insert({f.member, f.incarnation});
    const std::optional<Suspicion>& suspicion = views[node].suspicions[f.member];
    const bool suspected = suspicion && suspicion->incarnation == f.incarnation;
    if (suspected && f.at - suspicion->since >= views[node].least) return Ruling::Fine();
    const std::string claim = core::Text(node) + " declares that " + core::Text(f.member) + " is " +
                              Name({f.incarnation, facts::MemberStatus::kDead});
    if (!suspected) return Ruling::Broken(claim + ", but does not suspect that incarnation");
    return Ruling::Broken(claim + ", having suspected it for " + core::Text(f.at - suspicion->since) +
                          "; the minimum is " + core::Text(views[node].least));
  }
  Ruling On(core::NodeId node, const facts::MemberSeen& f) {
    std::optional<Suspicion>& suspicion = views[node].suspicions[f.member];
    suspicion.reset();
    const Life life{f.member, f.incarnation};
    switch (f.status) {
      case facts::MemberStatus::kSuspect:
        suspicion = {f.incarnation, f.at};
        return accused.count(life) + dead.count(life) > 0 ? Ruling::Fine() : MadeUp(node, f);
      case facts::MemberStatus::kDead:
        return dead.count(life) > 0 ? Ruling::Fine() : MadeUp(node, f);
      default:
        return Ruling::Noted();
    }
  }

 private:
  static Ruling MadeUp(core::NodeId node, const facts::MemberSeen& f) {
    return Ruling::Broken(core::Text(node) + " believes that " + core::Text(f.member) + " is " + Name(PlaceOf(f)) +
                          ", but no node has declared that");
  }
};

using enum facts::MemberStatus;
constexpr core::NodeId kMember{0};
constexpr core::LocalTime At(int seconds) { return core::LocalTime{std::chrono::seconds(seconds)}; }
void TellDeath(Story& story, int seconds) {
  story(1, facts::ViewRecovered{3, std::chrono::seconds(2)});
  story(1, facts::MemberAccused{kMember, {0}});
  story(1, facts::MemberSeen{kMember, {0}, kSuspect, At(5)});
  story(1, facts::MemberDeclaredDead{kMember, {0}, At(5 + seconds)});
  story(1, facts::MemberSeen{kMember, {0}, kDead, At(5 + seconds)});
  story(2, facts::MemberSeen{kMember, {0}, kDead, At(1)});
}
void Accepted(Story& story) { TellDeath(story, 2); }
void Rejected(Story& story) { TellDeath(story, 1); }
REGISTER_INVARIANT(
    "swim-accuracy", SwimAccuracy,
    "a member is suspected only after an unanswered probe, and declared dead only after the full timeout",
    "Das, Gupta & Motivala, SWIM, §4.2; Dadgar, Phillips & Currey, Lifeguard, LHA-Suspicion", facts::ViewRecovered,
    facts::MemberAccused, facts::MemberDeclaredDead, facts::MemberSeen);

}  // namespace
}  // namespace invariants::swim_accuracy
