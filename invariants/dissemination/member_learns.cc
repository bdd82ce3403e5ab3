// Member learns: linked members pass their updates on to one another, whatever faults hit the others. updates-spread
// demands that only at the end, when all nodes may have restarted. With views, they must be the healthy members.
//
// At a look, each member of such a group comes to owe all updates that any of them knows. A member that still learns
// some of those is catching up, and its time starts again. An update that another has superseded is not owed: a repair
// carries only its name, and only once the member has all the rest.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/member_facts.h"
#include "protocols/core/facts/promise_facts.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::member_learns {
namespace {

struct MemberLearns {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no member lacked an update of one that it reached";
  using OptionalFacts =
      std::variant<facts::UpdateStands, facts::SiblingFalls, facts::ViewInstalled, facts::UpdatesKnown>;

  struct Debt {
    std::uint64_t lacks{};
    core::TrueTime since{};
  };
  facts::SpreadPromised promise;
  ByNode<NameSet> known;
  core::FingerprintMap<UpdatePlace> winners;  // by subject, among all nodes
  core::FingerprintMap<bool> superseded;      // by name
  NameSet owed;
  core::List<core::NodeId> debtors;  // the group at `owed_since`
  std::uint32_t groups{};            // so far; each begins with another member
  bool has_views{};
  core::TrueTime owed_since{};
  ByNode<Debt> debts;
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::SpreadPromised& f) {
    promise = f;
    alarm = core::TrueTime{BetweenLooks()};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdatesRecovered& /*f*/) {
    known[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdateKnown& f) {
    known[node].Add(f.name);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::UpdatesKnown& f) {
    known[node].AddAll(f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::ViewInstalled& /*f*/) {
    has_views = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::UpdateStands& f) {
    UpdatePlace place = PlaceOf(f);
    UpdatePlace& winner = *winners.TryEmplace(f.subject, place).first;
    if (winner < place) std::swap(winner, place);
    if (place.name != winner.name) superseded[core::FingerprintOf(place.name)] = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::SiblingFalls& f) {
    superseded[core::FingerprintOf(f.name)] = true;
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = now + BetweenLooks();
    std::uint32_t paid = 0;
    bool is_pending = false;
    const core::Duration within = WithSpans(promise.within, promise.per_span, health);
    if (!IsGroupIntact(health)) debtors.clear();
    for (const core::NodeId node : debtors) {
      Debt& debt = debts[node];
      if (debt.lacks == 0) continue;
      if (const std::uint64_t lacks = LackedBy(node); lacks < debt.lacks) debt = {lacks, now};
      if (now - debt.since > within) {
        if (const std::optional<facts::UpdateName> name = FirstLiveLackedBy(node))
          return Overdue(node, *name, now - debt.since, within);
        debt.lacks = 0;
      }
      is_pending |= debt.lacks > 0;
      paid += debt.lacks == 0 ? 1 : 0;
    }
    if (!is_pending) Owe(has_views ? health.healthy : NextGroup(health, now), now);
    return Ruling::Fine(paid);
  }

 private:
  static constexpr std::size_t kMostDebtors = 16;  // a look takes quadratic time

  // The recovery timeout of a large cluster may be longer than the whole storm.
  [[nodiscard]] core::Duration BetweenLooks() const {
    return std::min<core::Duration>(promise.recovery / 2, std::chrono::seconds(1));
  }

  static bool IsLinkedToAll(core::NodeId node, const core::List<core::NodeId>& group, core::TrueTime since,
                            const facts::Health& health) {
    return std::ranges::all_of(group, [&](core::NodeId other) { return LinkedSince(health, node, other) <= since; });
  }
  [[nodiscard]] bool IsGroupIntact(const facts::Health& health) const {
    if (has_views) return health.since <= owed_since && health.healthy == debtors;
    return std::ranges::all_of(debtors,
                               [&](core::NodeId node) { return IsLinkedToAll(node, debtors, owed_since, health); });
  }
  core::List<core::NodeId> NextGroup(const facts::Health& health, core::TrueTime now) {
    core::List<core::NodeId> group;
    for (std::uint32_t place = 0; place < health.members && group.size() < kMostDebtors; ++place) {
      const core::NodeId node{(groups + place) % health.members};
      if (health.undisturbed_since(node) <= now && IsLinkedToAll(node, group, now, health)) group.push_back(node);
    }
    groups += health.members > kMostDebtors ? kMostDebtors - 1 : 1;
    return group;
  }
  void Owe(const core::List<core::NodeId>& group, core::TrueTime now) {
    debtors = group;
    owed_since = now;
    owed = {};
    for (const core::NodeId node : debtors) owed.Join(known[node]);
    for (const core::NodeId node : debtors) debts[node] = {LackedBy(node), now};
  }
  std::uint64_t LackedBy(core::NodeId node) {
    std::uint64_t lacks = 0;
    owed.ForEachNotIn(known[node], [&](const facts::UpdateName& /*name*/) { return ++lacks > 0; });
    return lacks;
  }
  std::optional<facts::UpdateName> FirstLiveLackedBy(core::NodeId node) {
    std::optional<facts::UpdateName> first;
    owed.ForEachNotIn(known[node], [&](const facts::UpdateName& name) {
      if (superseded.Find(core::FingerprintOf(name)) == nullptr) first = name;
      return !first;
    });
    return first;
  }
  static Ruling Overdue(core::NodeId node, const facts::UpdateName& first, core::Duration waited,
                        core::Duration within) {
    return Ruling::Broken(core::Texts(node, " does not know ", Name(first), ", and has caught up no further for ",
                                      InMilliseconds(waited),
                                      ", although it reaches a member that knows it; the bound is ",
                                      InMilliseconds(within)))
        .With({.nodes = {node}});
  }
};

void LearnAfter(Story& story, int seconds) {
  constexpr facts::UpdateName kOne{core::NodeId{0}, 1};
  story(0, facts::SpreadPromised{std::chrono::seconds(1), std::chrono::seconds(2)});
  story(0, facts::UpdateKnown{kOne});
  story(0, AllHealthy(2));
  story.At(std::chrono::seconds(seconds));
  story(0, AllHealthy(2));
  story(1, facts::UpdateKnown{kOne});
  story(0, AllHealthy(2));
}
void Accepted(Story& story) { LearnAfter(story, 2); }
void Rejected(Story& story) { LearnAfter(story, 3); }
REGISTER_INVARIANT("member-learns", MemberLearns,
                   "a member learns the updates of the members that it reaches in time, whatever faults hit the others",
                   "Demers et al., Epidemic algorithms, §1.3 (anti-entropy reaches every site), with a time bound",
                   facts::SpreadPromised, facts::UpdatesRecovered, facts::UpdateKnown);

}  // namespace
}  // namespace invariants::member_learns
