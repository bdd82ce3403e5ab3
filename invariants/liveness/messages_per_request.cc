// Messages per request: without faults, a request or a heartbeat takes a few round trips to each node. On a fast
// network, a protocol that acknowledges acknowledgements otherwise shows only once its queues are full.
//
// A fault excuses the messages of one recovery. So the same budget holds for each later period in which nothing has
// changed and the healthy members have caught up, even if others are down.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include "invariants/by_node.h"
#include "invariants/liveness/calm_view.h"
#include "invariants/liveness/linked.h"
#include "protocols/core/facts/promise_facts.h"

namespace invariants::messages_per_request {
namespace {

struct MessagesPerRequest {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion =
      "it needs requests and a leader before the first fault, links that keep order, and a protocol with a heartbeat";
  static constexpr std::uint64_t kPerNode = 12;

  using OptionalFacts = std::variant<facts::MessageBudget, facts::EntryApplied, facts::SnapshotRestored>;

  struct Look {
    core::TrueTime at{};
    std::uint64_t messages{}, requests{};
    core::Epoch epoch;
    core::Index least_applied, most_applied;  // among the healthy members
  };
  CalmView view;
  facts::MessageBudget budget;
  ByNode<core::Index> applied;
  std::optional<Look> last;
  bool had_caught_up{};  // at that look
  core::TrueTime alarm = kNever;

  Ruling On(core::NodeId /*nobody*/, const facts::MessageBudget& f) {
    budget = f;
    alarm = core::TrueTime{f.recovery};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::EntryApplied& f) {
    applied[node] = f.index;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::SnapshotRestored& /*f*/) {
    last.reset();
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& /*logs*/, core::TrueTime now) {
    alarm = now + 2 * budget.recovery;
    const std::optional<Look> before = std::exchange(last, LookAt(health, now));
    const bool is_steady = last && before && health.since < before->at && before->epoch == view.epoch &&
                           last->least_applied >= before->most_applied;
    if (!std::exchange(had_caught_up, is_steady) || !is_steady) return Ruling::Noted();
    const std::uint64_t messages = last->messages - before->messages, requests = last->requests - before->requests;
    const auto heartbeats = static_cast<std::uint64_t>((now - before->at) / budget.heartbeat) + 1;
    const std::uint64_t entries = last->most_applied.value - before->least_applied.value;
    if (messages <= kPerNode * health.members * (std::max(requests, entries) + heartbeats)) return Ruling::Fine();
    return Ruling::Broken("while no fault began or ended, ", health.members, " nodes and their clients sent ", messages,
                          " messages for ", std::max(requests, entries), " requests and ", heartbeats,
                          " heartbeats; each may take ", kPerNode, " for each node");
  }

  Ruling On(core::NodeId /*node*/, const facts::Calm& f) {
    view.calm = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::LeaderFollowed& f) {
    view.Follow(node, f.epoch);
    return Ruling::Noted();
  }
  // In the first election, each node may pass each node's vote on to all.
  Ruling On(core::NodeId /*node*/, const facts::CalmEnded& f) const {
    if (f.requests == 0 || !view.calm || view.following < view.calm->nodes) return Ruling::Noted();
    const std::uint64_t nodes = view.calm->nodes;
    if (f.messages <= kPerNode * nodes * (f.requests + f.heartbeats + nodes * nodes)) return Ruling::Fine();
    return Ruling::Broken("before any fault, ", nodes, " nodes and their clients sent ", f.messages, " messages for ",
                          f.requests, " requests and ", f.heartbeats, " heartbeats; each may take ", kPerNode,
                          " for each node");
  }

 private:
  // Empty if no majority is healthy, or a fault may still duplicate messages.
  std::optional<Look> LookAt(const facts::Health& health, core::TrueTime now) {
    if (health.healthy.empty() || health.MayAffectAnyNode()) return std::nullopt;
    const auto applied_by = [this](core::NodeId node) { return applied[node]; };
    const auto [least, most] = std::ranges::minmax(health.healthy, {}, applied_by);
    return Look{now, health.messages, health.requests, view.epoch, applied[least], applied[most]};
  }
};

void Send(Story& story, std::uint64_t messages) {
  story(0, kCalmPair);
  for (const std::uint32_t node : {0, 1}) story(node, facts::LeaderFollowed{{1}, core::NodeId{0}});
  story(0, facts::CalmEnded{messages, 4, 2});
}
void Accepted(Story& story) { Send(story, 20 * MessagesPerRequest::kPerNode); }
void Rejected(Story& story) { Send(story, 20 * MessagesPerRequest::kPerNode + 1); }
REGISTER_INVARIANT(
    "messages-per-request", MessagesPerRequest,
    "in a steady cluster on links that keep order, a request or heartbeat takes at most 12 messages a node",
    "Raft, §9.3 (an entry takes a single round trip from the leader)", facts::Calm, facts::CalmEnded,
    facts::LeaderFollowed);

}  // namespace
}  // namespace invariants::messages_per_request
