#include "sim/faults/operator.h"

#include <chrono>

namespace sim {
namespace {

constexpr core::Duration kLooksEvery = std::chrono::milliseconds{100};

// A kind's notes in `undo`.
enum OrderNotes { kDone, kGiven, kNotes };  // victims whose order is done; whether the next victim's order was given

// In the leader's view. A joint membership does not count as done, because the change may still be lost.
bool IsDone(const core::Order& order, const Physics& physics) {
  const std::optional<std::uint32_t>& leader = physics.roles.leader;
  if (!leader) return false;
  const core::Membership& membership = physics.roles.membership[*leader];
  switch (order.kind) {
    case core::Order::Kind::kRemove:
      return !membership.joint() && !membership.Contains(order.member);
    case core::Order::Kind::kAdd:
      return !membership.joint() && membership.Votes(order.member);
    case core::Order::Kind::kTransfer:
      return core::NodeId{*leader} == order.member;
  }
  return false;
}

// The next order that is not done; nullopt: all are done.
std::optional<core::Order> NextOrder(FaultScope& scope) {
  core::List<std::uint64_t>& notes = scope.active.undo;
  notes.resize(kNotes);
  for (; notes[kDone] < scope.victims().size(); ++notes[kDone]) {
    const core::Order order{*FaultKinds()[scope.active.kind]->order, scope.victims()[notes[kDone]]};
    if (!IsDone(order, scope.physics)) return order;
    if (notes[kGiven] != 0) scope.Effect();
    notes[kGiven] = 0;
  }
  return std::nullopt;
}

// Whether the node has halted or will halt at its start, and its protocol can use a new disk.
bool NeedsNewDisk(std::uint32_t node, const Physics& physics) {
  const Process& process = physics.processes[node];
  return !physics.replacements.empty() && node < physics.members && (!process.up() || process.start_due) &&
         !physics.Sound(node);
}

// Without a leader there is nobody to ask, so the new disk is all that a member needs.
void GiveNewDisks(FaultScope& scope) {
  for (const core::NodeId victim : scope.victims()) {
    const std::uint32_t node = core::Number(victim);
    if (NeedsNewDisk(node, scope.physics) && scope.physics.ReplaceDisk(node)) scope.Effect();
  }
  scope.TickAfter(kLooksEvery);
}

}  // namespace

void GiveOrders(FaultScope& scope) {
  if (scope.physics.members_rejoin) return GiveNewDisks(scope);
  const std::optional<core::Order> order = NextOrder(scope);
  if (!order) return scope.Finish();
  scope.TickAfter(kLooksEvery);
  const std::optional<std::uint32_t>& leader = scope.physics.roles.leader;
  if (!leader || !scope.physics.processes[*leader].up() || scope.physics.processes[*leader].pauses > 0) return;
  const std::uint32_t member = core::Number(order->member);
  if (order->kind == core::Order::Kind::kAdd && NeedsNewDisk(member, scope.physics) &&
      !scope.physics.ReplaceDisk(member))
    return;
  scope.physics.orders.push_back({Order::Kind::kObey, *leader, {}, *order});
  scope.active.undo[kGiven] = 1;
}

void StopGivingOrders(FaultScope& scope) {
  NextOrder(scope);
  scope.active.undo.clear();
}

}  // namespace sim
