// Minority stops: once a partition has cut a minority of a view off for the recovery timeout, it issues no updates.
//
// Nobody outside a node can tell when it knows that it is in a minority, so the rule gives it time to find out. A
// member may leave the decision to another one on its side. So the rule applies only if that side is fully linked, has
// installed the view, and is cut off in both directions. Any other open fault could delay old heartbeats.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::minority_stops {
namespace {

using Nodes = core::List<core::NodeId>;

// The members that `node` is linked to, with itself. Empty if they are not a side that has only intact links within
// it, and only cut ones to the rest.
Nodes SideOf(core::NodeId node, const facts::Health& health) {
  const auto is_inside = [&](core::NodeId member) { return member == node || !health.is_cut(member, node); };
  Nodes side;
  for (std::uint32_t number = 0; number < health.members; ++number) {
    if (is_inside(core::NodeId{number})) side.push_back(core::NodeId{number});
  }
  for (const core::NodeId member : side) {
    for (std::uint32_t number = 0; number < health.members; ++number) {
      const core::NodeId other{number};
      const bool is_outside = !is_inside(other);
      if (other != member && (health.is_cut(member, other) != is_outside || health.is_cut(other, member) != is_outside))
        return {};
    }
  }
  return side;
}

bool AreAllUndisturbed(const facts::Health& health) {
  const auto is_member = [&](core::NodeId node) { return core::Number(node) < health.members; };
  return std::ranges::count_if(health.undisturbed(), is_member) == std::int64_t{health.members};
}

struct MinorityStops {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no update was issued after the first recovery timeout";

  struct Member {
    facts::ViewInstalled installed;
    core::TrueTime installed_at{};
    core::TrueTime excused_until{};  // no earlier update can violate the rule, so it needs no alarm
  };
  ByNode<Member> members;
  core::Duration within{};
  core::NodeId writer{};
  core::TrueTime alarm = core::TrueTime::max();

  Ruling On(core::NodeId /*nobody*/, const facts::MinorityStops& f) {
    within = f.within;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ViewInstalled& f, core::TrueTime now) {
    members[node] = {f, now, now + within};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateIssued& /*f*/, core::TrueTime now) {
    if (now <= members[node].excused_until) return Ruling::Noted();
    writer = node;
    alarm = now;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = core::TrueTime::max();
    const std::optional<core::TrueTime> since = InMinoritySince(health);
    Member& member = members[writer];
    member.excused_until = since.value_or(now) + within;
    if (now <= member.excused_until) return Ruling::Fine();
    return Ruling::Broken(core::Texts(writer, " accepted a write in view ", member.installed.view, " of ",
                                      member.installed.members, ", although it had reached only ",
                                      SideOf(writer, health), " for ", now - *since, "; the bound is ", within))
        .With({.nodes = {writer}});
  }

 private:
  // Empty: the rule does not apply to the writer now.
  std::optional<core::TrueTime> InMinoritySince(const facts::Health& health) {
    const facts::ViewInstalled own = members[writer].installed;
    core::TrueTime since = health.since;
    std::size_t present = 0;
    for (const core::NodeId node : SideOf(writer, health)) {
      if (std::ranges::count(own.members, node) == 0) continue;
      if (members[node].installed.view < own.view) return std::nullopt;
      since = std::max({since, members[node].installed_at, health.lost_at(node, facts::kNobody)});
      ++present;
    }
    if (present == 0 || 2 * present > own.members.size() || !AreAllUndisturbed(health)) return std::nullopt;
    return since;
  }
};

// Of three members, n2 is cut off from the start.
void WriteLate(Story& story, std::uint32_t writer) {
  const Nodes all{core::NodeId{0}, core::NodeId{1}, core::NodeId{2}};
  story(0, facts::MinorityStops{std::chrono::seconds(1)});
  for (const core::NodeId node : all) story(core::Number(node), facts::ViewInstalled{{1}, all});
  story.At(std::chrono::seconds(2));
  story(writer, facts::UpdateIssued{{core::NodeId{writer}, 1}, {}});
  facts::Health health;
  health.members = 3;
  health.undisturbed = [&] { return Nodes(all); };
  health.is_cut = [&](core::NodeId from, core::NodeId to) { return from == all[2] || to == all[2]; };
  story(0, health);
}
void Accepted(Story& story) { WriteLate(story, 1); }
void Rejected(Story& story) { WriteLate(story, 2); }

REGISTER_INVARIANT("minority-stops", MinorityStops,
                   "a minority of a view accepts no writes once a partition has cut it off for the recovery timeout",
                   "Chockler, Keidar & Vitenberg, Group communication specifications (primary component), with a time "
                   "bound",
                   facts::MinorityStops, facts::ViewInstalled, facts::UpdateIssued);

}  // namespace
}  // namespace invariants::minority_stops
