// View follows health: once the faults have not changed for a while, the view of each healthy member has exactly the
// healthy members. So no live member is excluded, each silent one is, and each that returns is admitted. one-view
// demands that only at the end.
#include <algorithm>
#include <chrono>
#include <cstdint>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::view_follows_health {
namespace {

struct ViewFollowsHealth {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no majority was healthy for long enough";

  facts::RecoveryPromised promise;
  ByNode<facts::ViewInstalled> views;
  core::TrueTime alarm = kNever;

  // It says that the protocol excludes silent members, and that the links lose nothing.
  static Ruling On(core::NodeId /*nobody*/, const facts::MinorityStops& /*f*/) { return Ruling::Noted(); }
  Ruling On(core::NodeId /*nobody*/, const facts::RecoveryPromised& f) {
    promise = f;
    alarm = core::TrueTime{f.recovery};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ViewInstalled& f, core::TrueTime now) {
    views[node] = f;
    if (now.time_since_epoch() > promise.within) alarm = now;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = now + promise.recovery;
    const bool may_have_late_copies = health.undisturbed().empty();
    if (now - health.since <= promise.within || may_have_late_copies) return Ruling::Noted();
    for (const core::NodeId node : health.healthy) {
      const facts::ViewInstalled& installed = views[node];
      if (std::ranges::is_permutation(installed.members, health.healthy)) continue;
      return Ruling::Broken(core::Texts(node, " is in view ", installed.view, " of ", installed.members, ", although ",
                                        health.healthy, " have been the healthy members for ",
                                        InMilliseconds(now - health.since), "; the bound is ",
                                        InMilliseconds(promise.within)))
          .With({.nodes = {node}});
    }
    return Ruling::Fine(static_cast<std::uint32_t>(health.healthy.size()));
  }
};

// All members have the view of three.
void LookAt(Story& story, std::uint32_t healthy) {
  story(0, facts::RecoveryPromised{std::chrono::seconds(1), std::chrono::seconds(2)});
  for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::ViewInstalled{{1}, AllHealthy(3).healthy});
  story.At(std::chrono::seconds(3));
  story(0, AllHealthy(healthy));
}
void Accepted(Story& story) { LookAt(story, 3); }
void Rejected(Story& story) { LookAt(story, 2); }
REGISTER_INVARIANT(
    "view-follows-health", ViewFollowsHealth,
    "some time after the last change of the faults, the healthy members' view has exactly those members",
    "Chockler, Keidar & Vitenberg, Group communication specifications (membership precision), with a time "
    "bound",
    facts::MinorityStops, facts::RecoveryPromised, facts::ViewInstalled);

}  // namespace
}  // namespace invariants::view_follows_health
