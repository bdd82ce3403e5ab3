#include "scenarios/swarm/swarm_open_tiers.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "scenarios/swarm/swarm_tier_faults.h"
#include "sim/faults/fault.h"

namespace scenarios {
namespace swarm_open_tiers {
namespace {

using namespace std::chrono_literals;
using faultline::scenarios::Tier;

class Drawer {
 public:
  Drawer(Stream& draw, bool may_lose, bool has_deadline)
      : draw_(draw), may_lose_(may_lose), has_deadline_(has_deadline) {}

  void Draw(Tier& tier) {
    if (tier.has_memory_limiter() && tier.memory_mib() == 0 && !has_deadline_)
      DrawLimiter(*tier.mutable_memory_limiter());
    if (tier.has_batch()) DrawBatch(*tier.mutable_batch());
    if (tier.has_groupbytrace() && Loses() && tier.groupbytrace().num_traces() == 0)
      tier.mutable_groupbytrace()->set_num_traces(Size(2, 32));
    if (tier.has_tail_sampling()) DrawSampler(*tier.mutable_tail_sampling(), !SamplesByContent(tier));
    if (tier.has_assemble()) tier.mutable_assemble()->set_late_spans(true);  // a drawn fault may delay any span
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

  // A light load reaches the limit only if each span is charged a large share of it.
  void DrawLimiter(Tier::MemoryLimiter& limiter) {
    constexpr std::uint64_t kMostSpanBytes = 1 << 19;  // that a scenario may give
    if (!Loses() || limiter.span_bytes() > 0 || limiter.limit_mib() == 0) return;
    const std::uint64_t share = (std::uint64_t{limiter.limit_mib()} << 20) / Size(50, 200);
    limiter.set_span_bytes(static_cast<std::uint32_t>(std::min<std::uint64_t>(share, kMostSpanBytes)));
  }

  // More and smaller batches fill a queue sooner.
  void DrawBatch(Tier::Batch& batch) {
    if (Loses() && batch.timeout().empty()) batch.set_timeout(Time(50ms, 1s));
    if (!Loses() || batch.has_send_batch_size() || batch.send_batch_max_size() > 0) return;
    batch.set_send_batch_size(Size(4, 64));
    if (Changes()) batch.set_send_batch_max_size(batch.send_batch_size() + Size(1, 3) - 1);
  }

  // A sampler that forgets a decision may contradict it, unless it reads only the trace's id.
  void DrawSampler(Tier::TailSampling& sampling, bool by_id) {
    if (Loses() && sampling.decision_wait().empty()) sampling.set_decision_wait(draw_.Chance(50) ? "1s" : "3s");
    if (Loses() && by_id && sampling.num_traces() == 0 && !sampling.block_on_overflow())
      sampling.set_num_traces(Size(2, 50));
  }

  void DrawRetry(Tier::Retry& retry) {
    const bool is_off = retry.has_enabled() && !retry.enabled();
    const bool has_times =
        !retry.initial_interval().empty() || !retry.max_interval().empty() || !retry.max_elapsed_time().empty();
    if (!Changes() || is_off || has_times) return;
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
  bool has_deadline_;  // some tier decides about traces, and refused spans would come too late for it
};

}  // namespace
}  // namespace swarm_open_tiers

bool SamplesByContent(const faultline::scenarios::Tier& tier) {
  const auto reads_id = [](const auto& policy) { return policy.type() == "probabilistic"; };
  const auto& sampling = tier.tail_sampling();
  return !sampling.policies().latency().empty() || !sampling.policies().status_code().empty() ||
         !std::ranges::all_of(sampling.policy(), reads_id);
}

void DrawOpenTierSettings(Stream draw, faultline::scenarios::Scenario& scenario) {
  auto& tiers = *scenario.mutable_traces()->mutable_tiers();
  const bool promises =
      !scenario.expect().max_dropped().empty() || std::ranges::any_of(tiers, &faultline::scenarios::Tier::durable);
  const auto decides = [](const auto& tier) { return tier.has_tail_sampling() || tier.has_assemble(); };
  swarm_open_tiers::Drawer drawer(draw, !promises, std::ranges::any_of(tiers, decides));
  for (auto& tier : tiers) drawer.Draw(tier);
  if (std::ranges::any_of(tiers, [](const auto& tier) { return tier.durable() && tier.disk_faults(); })) {
    for (const sim::FaultKind* kind : sim::FaultKinds()) {
      if (kind->traits.loses_synced_data()) scenario.mutable_swarm()->add_without(std::string(kind->name));
    }
  }
  if (draw.Chance(50)) DrawTierFaults(draw, {.faults = TierFaults::kAny, .durable = promises}, scenario);
  if (scenario.run().core().empty())
    scenario.mutable_run()->set_core("all");  // a few consumers may all wait for a silent node
}

}  // namespace scenarios
