#include "sim/timeliness.h"

#include <algorithm>
#include <cstdint>

namespace sim {
namespace {

// With a bandwidth, loss and delay depend on the load.
bool IsReliable(const LinkPlan& link) {
  return link.loss == Ratio{} && link.loss_burst == LossBurst{} && link.corrupt == Ratio{} && link.bandwidth == 0;
}

// Of a packet between two members.
core::Duration LongestDelay(const Plan& plan) {
  const LinkPlan& link = plan.peer;
  core::Duration far{};
  for (const RegionLink& between : plan.region_links) far = std::max(far, between.latency.Longest());
  const core::Duration held = link.reorder == Ratio{} ? core::Duration{} : link.reorder_delay;
  return link.base_latency.max + link.latency.Longest() + link.jitter + far + held + plan.schedule.quantum;
}

}  // namespace

bool IsTimely(const Plan& plan) {
  constexpr std::uint32_t kMostDriftPerBillion = 100'000'000;  // timeouts are expected to have this margin
  if (!plan.answer_within || !IsReliable(plan.peer) || plan.clock.max_drift_ppb > kMostDriftPerBillion) return false;
  const core::Duration each_way = plan.disk.sync_latency.Longest() + LongestDelay(plan);
  return 2 * each_way + plan.clock.timer_slack.Longest() <= *plan.answer_within;
}

}  // namespace sim
