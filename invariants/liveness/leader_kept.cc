// Leader kept: no member deposes a leader that a majority still hears. A member that returns from a partition, or that
// cannot reach the leader, first asks whether it could win. leader-under-load checks only the time without faults.
//
// A member does not count as hearing the leader if their link has lost a packet.
//
// A fault may have kept a won poll from its candidate, so the candidate must have been undisturbed too, or have lost
// its polls in a restart. A change of the members or of the leader ends the check, since removed members may elect
// their own.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/liveness/leader_view.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::leader_kept {
namespace {

struct LeaderKept {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no leader was replaced";
  using OptionalFacts = std::variant<facts::MembershipAdopted, facts::LeadershipTransferred>;

  struct Following {
    core::Epoch epoch;
    core::TrueTime since = kNever;
  };
  core::Duration recovery{};
  LeaderView leader, deposed;
  ByNode<Following> following;
  ByNode<core::TrueTime> restarted;
  core::NodeId candidate{};
  bool has_orders{};
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::LeaderKept& f) {
    recovery = f.recovery;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::MembershipAdopted& f) {
    has_orders |= f.index > core::Index{1};  // the first membership governs from index 0 or slot 1
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::LeadershipTransferred& /*f*/) {
    has_orders = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderElected& f, core::TrueTime now) {
    leader.On(node, f, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EntryApplied& f, core::TrueTime now) {
    leader.On(node, f, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed& f) {
    leader.On(node, f);
    following[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Restarted& /*f*/, core::TrueTime now) {
    restarted[node] = now;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderFollowed& f, core::TrueTime now) {
    following[node] = {f.epoch, now};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EpochEntered& f, core::TrueTime now) {
    if (f.epoch > leader.epoch && leader.node && !has_orders) {
      deposed = leader;
      candidate = node;
      alarm = now;
    }
    leader.On(node, f);
    return Ruling::Noted();
  }

  // The leader showed that it still led a whole recovery timeout after its majority had last been disturbed.
  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& logs, core::TrueTime /*now*/) {
    alarm = kNever;
    const core::NodeId old = deposed.node.value_or(candidate);
    const core::TrueTime by = deposed.active - recovery;
    const auto hears = [&](core::NodeId node) {
      const Following& follower = following[node];
      return follower.epoch == deposed.epoch && follower.since <= by && LosslessSince(health, old, node) <= by;
    };
    if (health.MayAffectAnyNode() || MayHaveOldPoll(health, by) || !hears(old) || !logs.HasMajority(hears))
      return Ruling::Fine();
    return Ruling::Broken(candidate, " begins an election, although a majority has been hearing the leader ", old,
                          " of ", deposed.epoch, " for more than a recovery timeout");
  }

 private:
  // A partition may hold the answers back until it ends. A restarted node waits longer than this before its first poll.
  bool MayHaveOldPoll(const facts::Health& health, core::TrueTime by) {
    const core::TrueTime since = std::max(by, restarted[candidate] + recovery / 4);
    for (std::uint32_t number = 0; number < health.members; ++number) {
      const core::NodeId voter{number};
      if (!health.is_cut(voter, candidate) && health.link_since(voter, candidate) > since) return true;
    }
    return health.undisturbed_since(candidate) > since;
  }
};

void CampaignAt(Story& story, int seconds) {
  story(0, facts::LeaderKept{std::chrono::seconds(2)});
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
  story(0, facts::LeaderElected{{1}});
  for (const std::uint32_t node : {0, 1}) story(node, facts::LeaderFollowed{{1}, core::NodeId{0}});
  story.At(std::chrono::seconds(seconds));
  story(0, facts::EntryApplied{{1}, {1}, {}});
  story(2, facts::EpochEntered{{2}});
  story(0, AllHealthy(3));
}
void Accepted(Story& story) { CampaignAt(story, 1); }
void Rejected(Story& story) { CampaignAt(story, 2); }
REGISTER_INVARIANT("leader-kept", LeaderKept,
                   "on a timely network, no member deposes a leader that a majority still hears",
                   "Ongaro's thesis, §4.2.3 and §9.6 (preventing disruptions when a server rejoins)", facts::LeaderKept,
                   facts::LeaderElected, facts::LeaderFollowed, facts::EpochEntered, facts::EntryApplied,
                   facts::Crashed, facts::Restarted);

}  // namespace
}  // namespace invariants::leader_kept
