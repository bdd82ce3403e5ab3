// Member catches up: a member that reaches a steady leader gets the entries that it lacks, whatever faults hit other
// nodes. core-convergence demands that only at the end, when a restart or an election may have repaired the member.
//
// A lagging member gets a goal: the entry that the leader has applied. Its time grows with the distance to that goal.
// The member must also reach a majority, because a ZooKeeper server finds its leader by asking one. Its own
// vote is no answer, so it needs links to a majority of others if the leader has those.
//
// A lost packet does no more harm than a brief partition. So on lossy links, the member also has to meet the bound of
// lossless ones, counted from its last lost packet.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/liveness/leader_view.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::member_catches_up {
namespace {

struct MemberCatchesUp {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no member that reached its leader lagged behind it";
  using OptionalFacts = std::variant<facts::MembershipAdopted, facts::SnapshotTaken>;

  struct Goal {
    core::Index index;
    core::TrueTime since{};
    core::Index from;  // the member had applied this much
  };
  struct Member {
    core::Index applied, snapshot;
    std::optional<Goal> goal;
    bool is_leaving{};  // the leader's latest membership lacks it
  };
  struct Bound {
    core::TrueTime since{};
    core::Duration length{};
  };
  facts::CatchUpPromised promise;
  LeaderView leader;
  ByNode<Member> members;
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::CatchUpPromised& f) {
    promise = f;
    alarm = core::TrueTime{f.recovery};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderElected& f, core::TrueTime now) {
    leader.On(node, f, now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EpochEntered& f) {
    leader.On(node, f);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EntryApplied& f, core::TrueTime now) {
    leader.On(node, f, now);
    members[node].applied = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SnapshotRestored& f) {
    members[node].applied = members[node].snapshot = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SnapshotTaken& f) {
    members[node].snapshot = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed& f) {
    leader.On(node, f);
    members[node].applied = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::MembershipAdopted& f) {
    for (std::uint32_t number = 0; leader.node == node && number < members.values.size(); ++number) {
      Member& member = members.values[number];
      member.is_leaving = !f.membership.Contains(core::NodeId{number});
      if (member.is_leaving) member.goal.reset();
    }
    return Ruling::Noted();
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& logs, core::TrueTime now) {
    alarm = now + promise.recovery / 2;
    if (!leader.node) return Ruling::Noted();
    const core::NodeId leading = *leader.node;
    const core::Index furthest = members[leading].applied, compacted = members[leading].snapshot;
    std::uint32_t reached = 0;
    for (std::uint32_t number = 0; number < health.members; ++number) {
      const core::NodeId node{number};
      auto& [applied, snapshot, goal, is_leaving] = members[node];
      reached += goal && applied >= goal->index ? 1 : 0;
      if (goal && (applied >= goal->index || !Follows(node, leading, goal->since, health, logs))) goal.reset();
      if (!goal && applied < furthest && !is_leaving && Follows(node, leading, now, health, logs))
        goal = {furthest, now, applied};
      const std::optional<Bound> missed = goal ? MissedBound(node, *goal, compacted, health) : std::nullopt;
      if (!missed) continue;
      // Only an overdue goal gets this check, which would make each look take quadratic time.
      const core::TrueTime since = missed->since;
      if (!ReachesMajority(node, leading, since, health, logs)) {
        goal.reset();
        continue;
      }
      return Ruling::Broken(core::Texts(node, " has applied up to ", applied, ", but its leader ", leading, " was at ",
                                        goal->index, " already ", InMilliseconds(now - since), " ago, and no fault ",
                                        since > goal->since ? "or lost packet " : "",
                                        "has affected either since; the bound is ", InMilliseconds(missed->length)))
          .With({.nodes = {node, leading}});
    }
    return Ruling::Fine(reached);
  }

 private:
  [[nodiscard]] std::optional<Bound> MissedBound(core::NodeId node, const Goal& goal, core::Index compacted,
                                                 const facts::Health& health) const {
    const auto rounds = static_cast<std::int64_t>((goal.index.value - goal.from.value) / promise.batch + 1);
    const core::Duration snapshots =
        compacted > goal.from ? WithSpans(promise.snapshots, promise.per_span, health) : core::Duration{};
    const auto is_missed = [&](const Bound& bound) { return leader.active - bound.since > bound.length; };
    Bound bound{goal.since, promise.within + promise.round * rounds + snapshots};
    if (is_missed(bound)) return bound;
    if (promise.lossless_within == core::Duration{}) return std::nullopt;
    bound.length = promise.lossless_within + promise.lossless_round * rounds + snapshots;
    for (std::uint32_t other = 0; other < health.members && is_missed(bound); ++other)
      bound.since = std::max(bound.since, health.lost_at(node, core::NodeId{other}));
    return is_missed(bound) ? std::optional(bound) : std::nullopt;
  }
  static bool ReachesMajority(core::NodeId node, core::NodeId leading, core::TrueTime since,
                              const facts::Health& health, const LogViews& logs) {
    const auto has_link = [&](core::NodeId from, core::NodeId to) {
      return !health.is_cut(from, to) && health.link_since(from, to) <= since;
    };
    const auto reaches_others = [&](core::NodeId from) {
      return logs.HasMajority(
          [&](core::NodeId to) { return to != node && (to == from || (has_link(from, to) && has_link(to, from))); });
    };
    return logs.HasMajority([&](core::NodeId other) { return LinkedSince(health, node, other) <= since; }) &&
           (reaches_others(node) || !reaches_others(leading));
  }
  [[nodiscard]] bool Follows(core::NodeId node, core::NodeId leading, core::TrueTime since, const facts::Health& health,
                             const LogViews& logs) const {
    return leader.elected <= since && LinkedSince(health, node, leading) <= since && logs.IsMember(node);
  }
};

// n1 may take 1 s, and 1 s for each round.
void ApplyAtLeaderUntil(Story& story, int seconds) {
  using std::chrono_literals::operator""s;
  story(0, facts::CatchUpPromised{1s, 1s, 1s, 8});
  story(0, facts::MembershipAdopted{{}, core::Membership::Of(2, 2)});
  story(0, facts::LeaderElected{{1}});
  story(0, facts::EntryApplied{{1}, {1}, {}});
  story(0, AllHealthy(2));
  story.At(std::chrono::seconds(seconds));
  story(0, facts::EntryApplied{{2}, {1}, {}});
  story(0, AllHealthy(2));
  story(1, facts::EntryApplied{{1}, {1}, {}});
  story(0, AllHealthy(2));
}
void Accepted(Story& story) { ApplyAtLeaderUntil(story, 2); }
void Rejected(Story& story) { ApplyAtLeaderUntil(story, 3); }
REGISTER_INVARIANT("member-catches-up", MemberCatchesUp,
                   "a member that reaches a steady leader catches up in time, whatever faults hit other nodes",
                   "Raft, §5.3 (the leader retries until all followers store all entries), with a time bound",
                   facts::CatchUpPromised, facts::LeaderElected, facts::EpochEntered, facts::EntryApplied,
                   facts::SnapshotRestored, facts::Crashed);

}  // namespace
}  // namespace invariants::member_catches_up
