#include "sim/observers/troubles.h"

#include <algorithm>
#include <chrono>

#include "protocols/core/membership.h"

namespace sim {

void Troubles::FaultActs(const ActiveFault& active) {
  const FaultTraits& traits = FaultKinds()[active.kind]->traits;
  const bool stops = traits.stop != FaultTraits::Stop::kNone || traits.disk == FaultTraits::Disk::kFails;
  for (const core::NodeId victim : active.window.nodes) {
    if (core::Number(victim) >= nodes_.size()) continue;
    Node& node = nodes_[core::Number(victim)];
    if (stops) node.stopped_by = CulpritOfFault(active.kind);
    if (traits.pauses) node.paused_by = CulpritOfFault(active.kind);
  }
}

// A long hold-up, such as a slow sync, is not displaced by a passing packet until it has been over for as long again.
void Troubles::Note(std::uint32_t node, Culprit culprit, core::TrueTime until, const Physics& physics) {
  const auto note = [&](Node& of) {
    Mark& mark = IsFault(culprit) ? of.fault : of.other;
    const core::Duration weight = until == physics.now ? mark.until - mark.at : core::Duration{};
    if (until >= mark.until + weight) mark = {culprit, physics.now, until};
  };
  note(nodes_[node]);
  if (node < physics.members) note(cluster_);
}

Culprit Troubles::HindranceOf(std::uint32_t node, const Physics& physics) const {
  const Process& process = physics.processes[node];
  if (!process.stands()) return nodes_[node].stopped_by;
  if (process.pauses > 0) return nodes_[node].paused_by;
  return process.slow() ? CulpritOfFault(process.slowed_by) : Culprit::kNone;
}

Culprit Troubles::Obstacle(std::uint32_t from, std::uint32_t to, const Physics& physics) const {
  if (!physics.processes[to].up() || physics.processes[to].pauses > 0) return HindranceOf(to, physics);
  return std::max(physics.network.CutBy(from, to), physics.network.CutBy(to, from));
}

// Any membership that may still be in effect will do. A protocol that announces none has all members as its voters.
bool Troubles::HasMajority(const Physics& physics, absl::FunctionRef<bool(std::uint32_t member)> counts) {
  const auto is_counted = [&](core::NodeId node) {
    return core::Number(node) < physics.members && counts(core::Number(node));
  };
  bool has_membership = false;
  const auto lacks_majority = [&](const core::Membership& membership) {
    has_membership = true;
    return !membership.HasMajority(is_counted);
  };
  const bool all_lack_it = physics.roles.voters.All([](core::NodeId /*witness*/) { return true; }, lacks_majority);
  if (has_membership) return !all_lack_it;
  std::uint32_t counted = 0;
  for (std::uint32_t member = 0; member < physics.members; ++member) counted += counts(member) ? 1 : 0;
  return 2 * counted > physics.members;
}

bool Troubles::LookAtLeader(const Physics& physics) {
  std::optional<std::uint32_t> leader = physics.roles.leader;
  const std::optional<std::uint32_t> last = leader ? leader : leader_;
  if (!last) return false;
  Culprit culprit = Obstacle(*last, *last, physics), of_voters{};
  const auto is_reached = [&](std::uint32_t voter) {
    const Culprit obstacle = Obstacle(*last, voter, physics);
    of_voters = std::max(of_voters, obstacle);
    return obstacle == Culprit::kNone;
  };
  if (culprit == Culprit::kNone && !HasMajority(physics, is_reached)) culprit = of_voters;
  if (culprit != Culprit::kNone) leader.reset();
  if (leader == leader_) return false;
  if (!leader) {  // a fault may also depose a leader by losing or delaying its heartbeats
    const Mark& fault = nodes_[*last].fault;
    const bool is_recent = fault.culprit != Culprit::kNone && physics.now - fault.until < std::chrono::seconds(1);
    deposed_ = {culprit != Culprit::kNone ? culprit : is_recent ? fault.culprit : Culprit::kElection, physics.now};
  } else if (!leader_) {
    without_leader_ = TimeWithoutLeader(physics.now).value_or(WithoutLeader{});
  }
  leader_ = leader;
  return true;
}

std::optional<WithoutLeader> Troubles::TimeWithoutLeader(core::TrueTime now) const {
  if (!without_leader_ || leader_) return without_leader_;
  return WithoutLeader{without_leader_->total + (now - deposed_.at),
                       std::max(without_leader_->longest, now - deposed_.at)};
}

WaitStep Troubles::StepAt(std::uint32_t receiver, const Physics& physics) const {
  const Process& process = physics.processes[receiver];
  WaitStep step{{WaitState::kReceiver, HindranceOf(receiver, physics)}, receiver, {}, physics.now};
  if (!process.up() || process.pauses > 0) {
    step.reason.state = process.up() ? WaitState::kPaused : WaitState::kTimeout;
  } else if (receiver < physics.members && without_leader_ && !leader_) {
    step = {{WaitState::kNoLeader, deposed_.culprit}, receiver, {}, deposed_.at};
  } else if (receiver < physics.members && leader_ && !physics.network.Linked(receiver, *leader_)) {
    step.reason = {WaitState::kNoLeader, Obstacle(receiver, *leader_, physics)};
  }
  return step;
}

// Faults come before chance, so that a lost heartbeat cannot excuse a certain failure.
void Troubles::Blame(WaitStep& step, core::TrueTime since, const Physics& physics) const {
  const Node* const own = step.node < nodes_.size() ? &nodes_[step.node] : &cluster_;
  const bool is_member = step.node < physics.members;
  for (const auto which : {&Node::fault, &Node::other}) {
    for (const Node* node : {own, is_member && leader_ ? &nodes_[*leader_] : own, is_member ? &cluster_ : own}) {
      const Mark& mark = node->*which;
      if (step.reason.culprit != Culprit::kNone || mark.until < since) continue;
      step.reason.culprit = mark.culprit;
      step.struck_at = mark.at;
    }
  }
}

}  // namespace sim
