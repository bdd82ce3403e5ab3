// One leader followed: at some point in the closing phase, each member of the healed core has followed the same leader
// in the same epoch.
//
// They need not follow it at the very end, when an election may be in progress. The closing phase gives a node without
// a leader a fifth of the settle time to find one.
#include <algorithm>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "protocols/core/text.h"

namespace invariants::one_leader_followed {
namespace {

struct OneLeaderFollowed {
  static constexpr Traits kTraits = kOfHealedCore;
  struct Followed {
    core::Epoch epoch;
    core::NodeId leader{};
    bool operator==(const Followed&) const = default;
  };
  ByNode<core::List<Followed>> current;   // each node's leader, until the node crashes or enters another epoch
  ByNode<core::List<Followed>> followed;  // all leaders of each node since the closing phase began
  core::List<core::NodeId> core;
  bool closing{};
  facts::TimeToSettle settle;

  Ruling On(core::NodeId, const facts::TimeToSettle& f) {
    settle = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderFollowed& f) {
    current[node].assign(1, {f.epoch, f.leader});
    if (closing) followed[node].push_back({f.epoch, f.leader});
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EpochEntered&) { return Leave(node); }
  Ruling On(core::NodeId node, const facts::Crashed&) { return Leave(node); }
  Ruling On(core::NodeId node, const facts::InCore&) {
    core.push_back(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Closing&) {
    closing = true;
    followed = current;
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) {
    std::vector<Ruling> rulings;
    core::EraseIf(core, [&](core::NodeId node) { return !logs.IsMember(node); });  // removed nodes have no leader
    if (core.empty()) return rulings;
    if (!closing) followed = current;
    const core::List<Followed> candidates = followed[core.front()];
    const bool agreed = std::any_of(candidates.begin(), candidates.end(), [&](const Followed& candidate) {
      return std::all_of(core.begin(), core.end(), [&](core::NodeId node) {
        const core::List<Followed>& its = followed[node];
        return std::find(its.begin(), its.end(), candidate) != its.end();
      });
    });
    rulings.push_back(agreed ? Ruling::Fine()
                             : JudgeUnconverged(settle, "near the end, no leader was followed by all:" + Describe()));
    return rulings;
  }

 private:
  Ruling Leave(core::NodeId node) {
    current[node].clear();
    return Ruling::Noted();
  }
  std::string Describe() {
    std::string text;
    for (const core::NodeId node : core) {
      text += " " + core::Text(node) + " followed";
      if (followed[node].empty()) text += " nobody";
      for (const Followed& it : followed[node]) text += " " + core::Text(it.leader) + " of " + core::Text(it.epoch);
      text += node == core.back() ? "" : ",";
    }
    return text;
  }
};

void Tell(Story& story, std::uint32_t leader) {
  for (std::uint32_t node : {0u, 1u}) story(node, facts::InCore{});
  story(0, facts::LeaderFollowed{{2}, core::NodeId{0}});
  story(0, facts::Closing{});
  story(1, facts::LeaderFollowed{{2}, core::NodeId{leader}});
  story.AtEnd();
}
void Accepted(Story& story) { Tell(story, 0); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("one-leader-followed", OneLeaderFollowed,
                   "near the end, all healed members follow the same leader in the same epoch",
                   "Raft, §5.2 and §5.6 (availability under the timing requirement)", facts::LeaderFollowed,
                   facts::EpochEntered, facts::Crashed, facts::InCore, facts::Closing, facts::TimeToSettle);

}  // namespace
}  // namespace invariants::one_leader_followed
