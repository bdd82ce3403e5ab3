// Membership change: a log holds at most one uncommitted membership. Every majority before a change intersects every
// majority after it.
//
// A membership counts as committed if a node has announced the commit, or if a majority of its voters has it on disk.
// The second case is needed because the leader's announcement may wait for its disk while followers already have the
// next membership.
//
// A truncated log returns to an earlier membership, and a snapshot skips some. Neither counts as a change.
#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "protocols/core/quorum.h"
#include "protocols/core/text.h"

namespace invariants::membership_change {
namespace {

// Whether every majority of the voters `one` intersects every majority of `other`. Both have `beyond` further voters in
// common.
bool MajoritiesMeet(std::uint64_t one, std::uint64_t other, std::uint32_t beyond) {
  const auto count = [](std::uint64_t set) { return static_cast<std::uint32_t>(std::popcount(set)); };
  const std::uint32_t only_one = count(one & ~other), only_other = count(other & ~one);
  const std::uint32_t both = count(one & other) + beyond;
  // Two disjoint majorities exist if the common voters suffice when each majority takes as few of them as possible.
  const auto lacks = [](std::uint32_t majority, std::uint32_t have) { return majority > have ? majority - have : 0; };
  return lacks(core::Majority(only_one + both), only_one) + lacks(core::Majority(only_other + both), only_other) > both;
}
// A joint membership needs a majority of both its old and its new voters, so one intersecting pair is enough.
bool AlwaysMeet(const core::Membership& a, const core::Membership& b) {
  const std::uint32_t beyond = std::min(a.beyond, b.beyond);
  return MajoritiesMeet(a.old_voters, b.old_voters, beyond) || MajoritiesMeet(a.old_voters, b.new_voters, beyond) ||
         MajoritiesMeet(a.new_voters, b.old_voters, beyond) || MajoritiesMeet(a.new_voters, b.new_voters, beyond);
}

struct MembershipChange {
  static constexpr Traits kTraits = kInCausalOrder;
  struct Current {
    core::Index index;
    std::uint64_t chain{};                       // of the log up to `index`
    std::optional<core::Membership> membership;  // empty if the node has announced none
  };
  ByNode<Current> nodes;
  std::optional<core::Membership> first;  // the first initial membership that any node announced

  Ruling On(core::NodeId node, const facts::MembershipAdopted& f, const LogViews& logs) {
    const LogView& log = logs[node];
    const Current before = nodes[node];
    const LogView& says = f.index.value <= log.size() ? log : logs.committed();  // a snapshot may be ahead of the log
    nodes[node] = {f.index, f.index.value <= says.size() ? says.ChainAt(f.index) : 0, f.membership};
    if (f.index.value == 0) return JudgeFirst(node, f.membership);
    const bool follows = before.membership && before.index < f.index && f.index.value == log.size() &&
                         f.index > log.base && log.Holds(before.index, before.chain);
    return follows ? JudgeChange(node, before, f, logs) : Ruling::Noted();
  }

 private:
  // Nodes with different initial memberships must not be able to elect two leaders at the same time.
  Ruling JudgeFirst(core::NodeId node, const core::Membership& membership) {
    if (!first) first = membership;
    if (AlwaysMeet(*first, membership)) return Ruling::Fine();
    return Ruling::Broken(core::Text(node) + " begins with the members " + core::Text(membership) +
                          ", but the first node began with " + core::Text(*first) +
                          ": some majorities do not intersect");
  }
  static Ruling JudgeChange(core::NodeId node, const Current& before, const facts::MembershipAdopted& f,
                            const LogViews& logs) {
    const core::Membership& old = *before.membership;
    const auto holds = [&](core::NodeId other) { return logs[other].Holds(before.index, before.chain); };
    if (!logs.committed().Holds(before.index, before.chain) && !old.HasMajority(holds)) {
      return Ruling::Broken(core::Text(node) + " changes the members again at " + core::Text(f.index) +
                            ", before the change at " + core::Text(before.index) + " is committed");
    }
    if (AlwaysMeet(old, f.membership)) return Ruling::Fine(2);
    return Ruling::Broken(core::Text(node) + " goes from the members " + core::Text(old) + " to " +
                          core::Text(f.membership) + " at " + core::Text(f.index) +
                          ": some majorities do not intersect");
  }
};

// With its first entry, n0 changes from three voters to the membership `to`.
void TellChange(Story& story, const core::Membership& to) {
  for (std::uint32_t node = 0; node < 3; ++node) story(node, facts::MembershipAdopted{{}, core::Membership::Of(3, 3)});
  story(0, facts::EntryAppended{{1}, {1}, {7, 7}});
  story(0, facts::MembershipAdopted{{1}, to});
}
void Accepted(Story& story) { TellChange(story, core::Membership::Of(4, 4)); }
void Rejected(Story& story) { TellChange(story, {0b11001, 0b11001, 0, 0}); }
REGISTER_INVARIANT("membership-change", MembershipChange,
                   "a log has at most one uncommitted membership, and majorities before and after a change intersect",
                   "Raft, §6; Ongaro's thesis, §4.1; Ongaro, Bug in single-server membership changes",
                   facts::MembershipAdopted);

}  // namespace
}  // namespace invariants::membership_change
