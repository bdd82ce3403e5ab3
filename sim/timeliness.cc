#include "sim/timeliness.h"

#include <cstdint>

namespace sim {
namespace {

// With a bandwidth, loss and delay depend on the load.
bool IsReliable(const LinkPlan& link) {
  return link.loss == Ratio{} && link.loss_burst == LossBurst{} && link.corrupt == Ratio{} && link.bandwidth == 0;
}

core::Duration DelayBeyondLatency(const LinkPlan& link) {
  return link.jitter + link.base_latency.max + (link.reorder == Ratio{} ? core::Duration{} : link.reorder_delay);
}

}  // namespace

bool IsTimely(const Plan& plan, core::Duration answer) {
  constexpr std::uint32_t kMostDriftPerBillion = 100'000'000;  // timeouts are expected to have this margin
  if (!plan.answer_within || !IsReliable(plan.peer) || plan.clock.max_drift_ppb > kMostDriftPerBillion) return false;
  const core::Duration each_way = DelayBeyondLatency(plan.peer) + plan.schedule.quantum;
  return answer + 2 * each_way + plan.clock.timer_slack.Longest() <= *plan.answer_within;
}

}  // namespace sim
