#include "sim/timeliness.h"

#include <cstdint>

#include "sim/liveness/time_bounds.h"

namespace sim {

bool IsTimely(const Plan& plan) {
  constexpr std::uint32_t kMostDriftPerBillion = 100'000'000;  // timeouts are expected to have this margin
  if (!plan.answer_within || plan.clock.max_drift_ppb > kMostDriftPerBillion) return false;
  if (IsLossy(plan.peer) || plan.peer.bandwidth != 0) return false;  // with a bandwidth, the delay depends on the load
  return AnswerOf(plan).longest + plan.clock.timer_slack.Longest() <= *plan.answer_within;
}

}  // namespace sim
