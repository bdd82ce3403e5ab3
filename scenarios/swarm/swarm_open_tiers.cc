#include "scenarios/swarm/swarm_open_tiers.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "scenarios/swarm/swarm_tier_faults.h"

namespace scenarios {
namespace swarm_open_tiers {
namespace {

using namespace std::chrono_literals;
using faultline::scenarios::Tier;

class Drawer {
 public:
  Drawer(Stream& draw, bool may_lose) : draw_(draw), may_lose_(may_lose) {}

  void Draw(Tier& tier) {
    if (tier.has_batch()) DrawBatch(*tier.mutable_batch());
    if (tier.has_groupbytrace() && Loses() && tier.groupbytrace().num_traces() == 0)
      tier.mutable_groupbytrace()->set_num_traces(Size(2, 32));
    if (tier.has_tail_sampling()) DrawSampler(*tier.mutable_tail_sampling());
    if (tier.exporters().empty() && !tier.has_store()) tier.add_exporters();
    for (Tier::Exporter& exporter : *tier.mutable_exporters()) {
      if (exporter.has_protocol()) continue;  // a block of the outer level would turn that level on
      DrawRetry(*exporter.mutable_retry_on_failure());
      if (!exporter.sending_queue().has_enabled()) DrawQueue(*exporter.mutable_sending_queue());
    }
  }

 private:
  bool Changes() { return draw_.Chance(60); }
  bool Loses() { return draw_.Chance(40) && may_lose_; }
  std::string Time(core::Duration low, core::Duration high) { return core::FormatDuration(draw_.Length(low, high)); }
  std::uint32_t Size(std::uint32_t low, std::uint32_t high) {
    return static_cast<std::uint32_t>(draw_.Magnitude(low, high));
  }

  // More and smaller batches fill a queue sooner.
  void DrawBatch(Tier::Batch& batch) {
    if (Loses() && batch.timeout().empty()) batch.set_timeout(Time(50ms, 1s));
    if (!Loses() || batch.has_send_batch_size() || batch.send_batch_max_size() > 0) return;
    batch.set_send_batch_size(Size(4, 64));
    if (Changes()) batch.set_send_batch_max_size(batch.send_batch_size() + Size(1, 3) - 1);
  }

  // A sampler that forgets a decision may contradict it, unless it reads only the trace's id.
  void DrawSampler(Tier::TailSampling& sampling) {
    if (Loses() && sampling.decision_wait().empty()) sampling.set_decision_wait(draw_.Chance(50) ? "1s" : "3s");
    const auto reads_id = [](const Tier::Policy& policy) { return policy.type() == "probabilistic"; };
    const bool by_id = sampling.policies().latency().empty() && sampling.policies().status_code().empty() &&
                       std::ranges::all_of(sampling.policy(), reads_id);
    if (Loses() && by_id && sampling.num_traces() == 0 && !sampling.block_on_overflow())
      sampling.set_num_traces(Size(2, 50));
  }

  void DrawRetry(Tier::Retry& retry) {
    if (!Changes() || retry.ByteSizeLong() > 0) return;
    retry.set_initial_interval(Time(50ms, 300ms));
    retry.set_max_interval(Time(300ms, 1s));
    if (Loses()) retry.set_max_elapsed_time(Time(1s, 10s));
  }

  void DrawQueue(Tier::SendingQueue& queue) {
    const bool holds_callers = queue.block_on_overflow() || queue.wait_for_result() || queue.has_batch();
    if (!Loses() || holds_callers || queue.has_queue_size() || !queue.sizer().empty()) return;
    queue.set_queue_size(Size(2, 16));
    if (Changes() && queue.num_consumers() == 0) queue.set_num_consumers(Size(1, 4));
  }

  Stream& draw_;
  bool may_lose_;
};

}  // namespace
}  // namespace swarm_open_tiers

void DrawOpenTierSettings(Stream draw, faultline::scenarios::Scenario& scenario) {
  auto& tiers = *scenario.mutable_traces()->mutable_tiers();
  const bool promises =
      !scenario.expect().max_dropped().empty() || std::ranges::any_of(tiers, &faultline::scenarios::Tier::durable);
  swarm_open_tiers::Drawer drawer(draw, !promises);
  for (auto& tier : tiers) drawer.Draw(tier);
  if (draw.Chance(50)) DrawTierFaults(draw, {.faults = TierFaults::kAny, .durable = promises}, scenario);
  if (scenario.run().core().empty())
    scenario.mutable_run()->set_core("all");  // a few consumers may all wait for a silent node
}

}  // namespace scenarios
