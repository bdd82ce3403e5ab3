// View follows health: once the faults have not changed for a while, the view of each healthy member has exactly the
// healthy members. So no live member is excluded, each silent one is, and each that returns is admitted. one-view
// demands that only at the end.
//
// Sooner than that, a new view keeps each member that has reached all the others since the previous view.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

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

  struct View {
    facts::ViewInstalled installed;
    core::TrueTime since{};  // when the first node installed it
  };
  facts::RecoveryPromised promise;
  core::Duration answer{};
  View latest, previous;
  bool is_judged = true;  // the change between these two
  ByNode<facts::ViewInstalled> views;
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::PromptnessPromised& f) {
    answer = f.answer;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::RecoveryPromised& f) {
    promise = f;
    alarm = core::TrueTime{f.recovery};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ViewInstalled& f, core::TrueTime now) {
    views[node] = f;
    if (f.view <= latest.installed.view) return Ruling::Noted();
    previous = std::exchange(latest, {f, now});
    is_judged = f.view != previous.installed.view + 1;
    alarm = now;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = now + promise.recovery;
    if (!std::exchange(is_judged, true) && !health.MayAffectAnyNode()) {
      if (Ruling ruling = JudgeChange(health, now); ruling.broken()) return ruling;
    }
    const core::Duration within = WithSpans(promise.within, promise.per_span, health);
    if (now - QuietSince(health) <= within || health.MayAffectAnyNode()) return Ruling::Noted();
    for (const core::NodeId node : health.healthy) {
      const facts::ViewInstalled& installed = views[node];
      if (std::ranges::is_permutation(installed.members, health.healthy)) continue;
      return Ruling::Broken(core::Texts(node, " is in view ", installed.view, " of ", installed.members, ", although ",
                                        health.healthy, " have been the healthy members for ",
                                        InMilliseconds(now - health.since), "; the bound is ", InMilliseconds(within)))
          .With({.nodes = {node}});
    }
    return Ruling::Fine(static_cast<std::uint32_t>(health.healthy.size()));
  }

 private:
  [[nodiscard]] Ruling JudgeChange(const facts::Health& health, core::TrueTime now) const {
    const core::TrueTime by = std::max(previous.since - answer, now - promise.recovery);
    if (health.lost_at(facts::kNobody, facts::kNobody) >= now - promise.recovery) return Ruling::Noted();
    for (const core::NodeId member : previous.installed.members) {
      const auto is_linked = [&](core::NodeId other) { return LinkedSince(health, member, other) <= by; };
      if (std::ranges::count(latest.installed.members, member) > 0 ||
          !std::ranges::all_of(previous.installed.members, is_linked))
        continue;
      return Ruling::Broken(core::Texts("view ", latest.installed.view, " excludes ", member,
                                        ", although that member has reached all of ", previous.installed.members,
                                        " for ", InMilliseconds(now - by)))
          .With({.nodes = {member}});
    }
    return Ruling::Noted();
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
    "a view excludes no healthy member, and has exactly the healthy ones once the faults stop changing",
    "Chockler, Keidar & Vitenberg, Group communication specifications (membership precision), with a time "
    "bound",
    facts::PromptnessPromised, facts::RecoveryPromised, facts::ViewInstalled);

}  // namespace
}  // namespace invariants::view_follows_health
