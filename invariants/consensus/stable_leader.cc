// Stable leader: once the whole core follows a leader, only a fault or a request is a reason to replace that leader. A
// cluster that keeps replacing its leaders still answers clients between its elections, so `progress` seldom notices.
//
// Elections are checked after the storm, and only if the network is timely. These replacements are not counted:
// * A node crashed, or a request or a span arrived. A request may order a transfer, or exhaust a ZAB epoch's counter.
// * Some node of the core never followed the leader. It may be a rival candidate, or a removed server that does not
//   know of its removal (Ongaro's thesis, §4.2.3).
// * Some node entered a later epoch during the storm. Its packets may still be in flight.
// * The leader is replaced for the first time. A removed voter may win one election, commit its own removal and step
//   down (Ongaro's thesis, §4.2.2).
#include <algorithm>
#include <cstdint>
#include <optional>

#include "invariants/invariant.h"
#include "invariants/node_set.h"

namespace invariants::stable_leader {
namespace {

struct StableLeader {
  struct Leadership {
    core::NodeId leader{};
    core::Epoch epoch;
    NodeSet followers{};  // including the leader
  };
  bool timely{};
  core::Epoch last_of_storm;
  core::List<core::NodeId> healed;
  std::optional<Leadership> current;  // elected since the last request
  NodeSet replaced;                   // as leaders, since the last request
  static constexpr std::string_view kNoOccasion = "no nodes were healed on a timely network";

  Ruling On(core::NodeId, const facts::EpochEntered& f) {
    if (!timely) last_of_storm = std::max(last_of_storm, f.epoch);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::InCore&) {
    healed.push_back(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::Timely&) {
    timely = true;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId, const facts::LateRequest&) { return Excuse(); }
  Ruling On(core::NodeId, const facts::SpanCarried&) { return Excuse(); }
  Ruling On(core::NodeId, const facts::Crashed&) { return Excuse(); }

  Ruling On(core::NodeId node, const facts::LeaderFollowed& f) {
    if (current && current->epoch == f.epoch) current->followers.Insert(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderElected& f) {
    if (!timely || f.epoch < last_of_storm || std::ranges::count(healed, node) == 0) return Ruling::Noted();
    if (current && f.epoch <= current->epoch) return Ruling::Noted();  // announced late, after a slow sync
    if (current && IsFollowedByAll(*current) && !replaced.Insert(current->leader)) {
      return Ruling::Broken(node, " was elected in ", f.epoch, " although all healed nodes followed ", current->leader,
                            " in ", current->epoch, "; ", current->leader,
                            " has lost its leadership twice without a fault or a request");
    }
    current = Leadership{node, f.epoch};
    current->followers.Insert(node);
    return Ruling::Fine();
  }
  // The absence of elections is a check too.
  [[nodiscard]] std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (timely) rulings.push_back(Ruling::Fine());
    return rulings;
  }

 private:
  Ruling Excuse() {
    current.reset();
    replaced = {};
    return Ruling::Noted();
  }
  [[nodiscard]] bool IsFollowedByAll(const Leadership& leadership) const {
    return std::ranges::all_of(healed, [&](core::NodeId node) { return leadership.followers.Contains(node); });
  }
};

void Elect(Story& story, std::uint64_t leaders) {
  story(0, facts::InCore{});
  story(1, facts::InCore{});
  story(0, facts::Timely{});
  for (std::uint64_t epoch = 1; epoch <= leaders; ++epoch) {
    story(0, facts::LeaderElected{{epoch}});
    story(1, facts::LeaderFollowed{{epoch}, core::NodeId{0}});
  }
}
void Accepted(Story& story) { Elect(story, 2); }
void Rejected(Story& story) { Elect(story, 3); }
REGISTER_INVARIANT("stable-leader", StableLeader,
                   "healed, idle nodes on a timely network do not keep replacing a leader that all nodes follow",
                   "Raft, §5.2 and §5.6 (a steady leader under the timing requirement)", facts::EpochEntered,
                   facts::LeaderElected, facts::LeaderFollowed, facts::InCore, facts::Timely, facts::LateRequest,
                   facts::SpanCarried, facts::Crashed);

}  // namespace
}  // namespace invariants::stable_leader
