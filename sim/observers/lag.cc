#include "sim/observers/lag.h"

#include <algorithm>
#include <chrono>

namespace sim {

Lag::Lag(core::Duration recovery_timeout, std::uint32_t nodes)
    : allowed_(std::max<core::Duration>(recovery_timeout, std::chrono::milliseconds(100))), replicas_(nodes) {}

void Lag::Runs(std::uint32_t node, core::TrueTime now) {
  replicas_[node].goal_since = replicas_[node].behind_since = now;
}

void Lag::Update(std::uint32_t node, core::TrueTime now) {
  if (Replica& replica = replicas_[node]; replica.applied >= replica.goal) {
    const bool stays_behind = CountIfLate(node, now, longest_) && replica.applied < Furthest();
    replica.goal = stays_behind ? Furthest() : kNoGoal;
    replica.goal_since = now;
  }
  if (now < next_goals_) return;
  next_goals_ = now + allowed_;
  const std::uint64_t furthest = Furthest();
  for (Replica& replica : replicas_) {
    if (replica.goal == kNoGoal && replica.applied < furthest) replica = {replica.applied, furthest, now, now};
  }
}

std::uint64_t Lag::Furthest() const { return std::ranges::max(replicas_, {}, &Replica::applied).applied; }

bool Lag::CountIfLate(std::uint32_t node, core::TrueTime now, LagReport& longest) const {
  const Replica& replica = replicas_[node];
  if (replica.goal == kNoGoal || now - replica.goal_since <= allowed_) return false;
  if (const core::Duration length = now - replica.behind_since; length > longest.length)
    longest = {core::NodeId{node}, replica.behind_since.time_since_epoch(), length};
  return true;
}

std::optional<LagReport> Lag::Longest(core::TrueTime now, absl::FunctionRef<bool(std::uint32_t)> is_due) const {
  LagReport longest = longest_;
  for (std::uint32_t node = 0; node < replicas_.size(); ++node) {
    if (replicas_[node].applied > 0 && is_due(node)) CountIfLate(node, now, longest);
  }
  return longest.length == core::Duration{} ? std::nullopt : std::optional(longest);
}

}  // namespace sim
