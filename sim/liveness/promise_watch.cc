#include "sim/liveness/promise_watch.h"

#include <algorithm>
#include <utility>

namespace sim {

PromiseWatch::PromiseWatch(const Plan& plan)
    : promise_(plan.needs.answers.value_or(core::AnswerPromise{})), members_(plan.readers ? plan.nodes : 0) {
  if (plan.readers) promise_.crashes = plan.readers->most_crashes.value_or(promise_.crashes);
}

bool PromiseWatch::WentDown(std::uint32_t node, bool has_drained, core::Duration now) {
  if (node >= members_.size()) return false;
  if (!has_drained || !promise_.drains) return Crash(node, now);
  members_[node] = std::max(members_[node], Member::kStopped);
  return !std::exchange(has_had_stop_, true);
}

// If answers lack the spans of a stopped member, one that never returns is as bad as one that has crashed.
bool PromiseWatch::Healed(std::span<const std::uint32_t> core, core::Duration now) {
  bool has_changed = false;
  for (std::uint32_t node = 0; node < members_.size() && !promise_.whole_during_stops; ++node) {
    if (members_[node] == Member::kStopped && std::ranges::count(core, node) == 0) has_changed |= Crash(node, now);
  }
  return has_changed;
}

bool PromiseWatch::Crash(std::uint32_t node, core::Duration now) {
  if (std::exchange(members_[node], Member::kCrashed) == Member::kCrashed) return false;
  if (++crashes_ <= promise_.crashes || exceeded_at_) return false;
  exceeded_at_ = now;
  return true;
}

}  // namespace sim
