#include "sim/liveness/more_time.h"

#include <algorithm>
#include <chrono>

#include "protocols/core/check.h"
#include "sim/liveness/time_bounds.h"

namespace sim {

std::optional<SettlePhase> NextPhase(const SettlePhase& last, const facts::TimeToSettle& settle, PendingWork pending) {
  using Work = core::Details::Work;
  constexpr core::Duration kLongestSettle = std::chrono::hours(24);
  constexpr int kLeastGrowth = 4;  // a quarter, as for any closing phase, so that a long backlog takes few phases
  CHECK(!pending.is_overdue || pending.work != Work::kNone);
  if (const core::Duration predicted = LongerSettle(settle); predicted != core::Duration{} && !pending.is_overdue)
    return SettlePhase{predicted, false, last.is_lossless};
  if (!settle.follows_progress || pending.work == Work::kNone || settle.given >= kLongestSettle) return std::nullopt;
  const bool is_stalled = pending.work == Work::kStalled;
  if (is_stalled && last.is_watched && last.is_lossless) return std::nullopt;
  const core::Duration length = std::max(settle.needed, settle.given / kLeastGrowth);
  const core::Duration ends = std::chrono::ceil<std::chrono::seconds>(settle.given + length);
  CHECK(ends > settle.given);
  return SettlePhase{std::min(ends, kLongestSettle), true, last.is_lossless || is_stalled};
}

}  // namespace sim
