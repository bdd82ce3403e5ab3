// Member learns: healthy members pass their updates on to one another while others are down or cut off. updates-spread
// demands that only at the end, when all nodes may have restarted.
//
// At a look, each healthy member comes to owe all updates that any of them knows. A member that still learns some of
// those is catching up, and its time starts again. An update that another has superseded is not owed: a repair carries
// only its name, and only once the member has all the rest.
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/dissemination/updates.h"
#include "invariants/invariant.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/promise_facts.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::member_learns {
namespace {

struct MemberLearns {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no healthy member lacked an update of another";
  using OptionalFacts = std::variant<facts::UpdateStands, facts::SiblingFalls>;

  struct Debt {
    std::uint64_t lacks{};
    core::TrueTime since{};
  };
  facts::SpreadPromised promise;
  ByNode<NameSet> known;
  core::FingerprintMap<UpdatePlace> winners;  // by subject, among all nodes
  core::FingerprintMap<bool> superseded;      // by name
  NameSet owed;
  core::List<core::NodeId> debtors;  // the members that were healthy at `owed_since`
  core::TrueTime owed_since{};
  ByNode<Debt> debts;
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::SpreadPromised& f) {
    promise = f;
    alarm = core::TrueTime{f.recovery / kLooksPerRecovery};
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
    alarm = now + promise.recovery / kLooksPerRecovery;
    std::uint32_t paid = 0;
    bool is_pending = false;
    if (health.since > owed_since || health.healthy != debtors) debtors.clear();
    for (const core::NodeId node : debtors) {
      Debt& debt = debts[node];
      if (debt.lacks == 0) continue;
      if (const std::uint64_t lacks = LackedBy(node); lacks < debt.lacks) debt = {lacks, now};
      if (now - debt.since > promise.within) {
        if (const std::optional<facts::UpdateName> name = FirstLiveLackedBy(node))
          return Overdue(node, *name, now - debt.since);
        debt.lacks = 0;
      }
      is_pending |= debt.lacks > 0;
      paid += debt.lacks == 0 ? 1 : 0;
    }
    if (!is_pending) Owe(health.healthy, now);
    return Ruling::Fine(paid);
  }

 private:
  static constexpr int kLooksPerRecovery = 2;

  void Owe(const core::List<core::NodeId>& healthy, core::TrueTime now) {
    debtors = healthy;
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
  [[nodiscard]] Ruling Overdue(core::NodeId node, const facts::UpdateName& first, core::Duration waited) const {
    return Ruling::Broken(core::Texts(node, " does not know ", Name(first), ", and has caught up no further for ",
                                      InMilliseconds(waited), " among healthy members that know it; the bound is ",
                                      InMilliseconds(promise.within)))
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
                   "a healthy member learns the updates of the other healthy members in time, even while some are down",
                   "Demers et al., Epidemic algorithms, §1.3 (anti-entropy reaches every site), with a time bound",
                   facts::SpreadPromised, facts::UpdatesRecovered, facts::UpdateKnown);

}  // namespace
}  // namespace invariants::member_learns
