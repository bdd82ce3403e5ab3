#include "tools/programs/maelstrom/spread_meter.h"

#include <algorithm>
#include <vector>

namespace tools::programs::maelstrom {

// A request that the network has delayed gets no result.
void SpreadMeter::On(const Call& call, core::TrueTime now) {
  const auto [open, is_first] = open_.try_emplace(call.request.client, Open{call, now});
  if (call.request.sequence > open->second.call.request.sequence) open->second = {call, now};
}

void SpreadMeter::On(core::NodeId /*node*/, const facts::OperationEnded& ended, core::TrueTime now) {
  if (ended.outcome != Outcome::kOk) return;
  const auto& [call, called] = open_.at(ended.request.client);
  if (call.function == Function::kAdd) {
    elements_.try_emplace(call.value, Element{now});
    return;
  }
  if (call.function == Function::kRead) ++reads_;
  for (const std::int64_t found : ended.values)
    elements_.try_emplace(found, Element{now}).first->second.was_read = true;
  for (auto& [value, element] : elements_) {
    if (!std::ranges::binary_search(ended.values, value))
      element.lacking = std::max(element.lacking, called - element.known);
  }
}

facts::SpreadMeasured SpreadMeter::Measure(const sim::Plan& plan) const {
  std::vector<core::Duration> times;
  for (const auto& [value, element] : elements_) {
    if (element.was_read) times.push_back(element.lacking);
  }
  if (times.empty()) return {};
  std::ranges::sort(times);
  return {times.size(),           times[times.size() / 2],
          times.back(),           plan.storm / static_cast<std::int64_t>(reads_ + 1),
          plan.max_median_spread, plan.max_spread};
}

}  // namespace tools::programs::maelstrom
