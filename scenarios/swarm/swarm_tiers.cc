#include "scenarios/swarm/swarm_tiers.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>

#include "protocols/core/params.h"
#include "scenarios/format/tiers.h"
#include "scenarios/swarm/swarm_tier_exporters.h"
#include "scenarios/swarm/swarm_tier_faults.h"
#include "scenarios/swarm/swarm_tier_policies.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;

class TierDrawer {
 public:
  using Tier = faultline::scenarios::Tier;

  TierDrawer(Stream& draw, const TierConditions& conditions, bool has_log, faultline::scenarios::Scenario& scenario)
      : draw_(draw),
        conditions_(conditions),
        has_log_(has_log),
        regions_(static_cast<std::uint32_t>(scenario.cluster().regions_size())),
        traces_(*scenario.mutable_traces()) {}

  void Draw() {
    RequestBound bound = DrawLoad();
    const int hops = Has(TierFaults::kNone) ? 1 : draw_.OneOf(std::array{1, 1, 2, 2, 2, 3});
    if (hops > 2) AddTier("agent");
    if (hops > 1) AddTier("balancer");
    Tier& gateway = AddTier("gateway");
    Tier* archive = Has(TierFaults::kDiskLoss) || draw_.Chance(regions_ > 1 ? 60 : 25) ? &AddArchive() : nullptr;
    for (int place = 0; place < hops; ++place) {
      Tier& tier = *traces_.mutable_tiers(place);
      const bool is_last = &tier == &gateway;
      if (is_last && DrawDecider(tier, place)) bound.spans = RequestBound::kUnknown;
      if (MayHoldInMemory() && draw_.Chance(45)) DrawBatch(tier, bound);
      const bool has_deadline = IsPunctual() || (Has(TierFaults::kRestarts) && tier.tail_sampling().hand_over());
      if (!has_deadline && draw_.Chance(30)) DrawLimiter(tier);
      // Each retry would fill the limiters that took their parts, so that all of them never have room at once.
      if (bound.is_part) tier.clear_memory_limiter();
      const RequestBound offered = bound;
      bound = DrawTierExporter(draw_, conditions_, offered, tier, is_last ? nullptr : traces_.mutable_tiers(place + 1));
      if (place == 0 && archive != nullptr) DrawTierExporter(draw_, conditions_, offered, tier, archive);
    }
    if (draw_.Chance(10)) gateway.mutable_store();
    DrawFailover(draw_, gateway);
    ExtendTierTimeouts(conditions_.timeout, traces_);
  }

 private:
  static constexpr std::uint32_t kEveryTrace = 100'000'000;

  [[nodiscard]] bool Has(TierFaults faults) const { return conditions_.faults == faults; }
  [[nodiscard]] bool MayHoldInMemory() const { return !conditions_.durable || !conditions_.may_crash(); }
  // Whether no operation is slow, and each span reaches the first tier with the next scheduled export.
  [[nodiscard]] bool IsPunctual() const {
    return Has(TierFaults::kNone) && traces_.source().empty() && traces_.generated().slow().empty() &&
           traces_.generated().slow_traces().empty() && traces_.exporter().like().empty() &&
           traces_.exporter().max_batch() == 0;
  }
  std::string Time(core::Duration low, core::Duration high) { return core::FormatDuration(draw_.Length(low, high)); }
  std::uint32_t Size(std::uint32_t low, std::uint32_t high) {
    return static_cast<std::uint32_t>(draw_.Magnitude(low, high));
  }

  RequestBound DrawLoad() {
    constexpr std::uint32_t kDefaultBatch = 512;
    constexpr std::uint32_t kSpanWithResource = 200, kRichDetails = 400;  // bytes
    if (!traces_.source().empty() || !traces_.exporter().like().empty()) return {};
    faultline::scenarios::Generated& generated = *traces_.mutable_generated();
    // Only samplers that never stop get policies that read a span's details.
    if (draw_.Chance(50) && !conditions_.may_stop()) generated.set_rich(true);
    if (draw_.Chance(20)) generated.set_early_reports(true);
    if (draw_.Chance(10)) generated.set_shared_ids(true);
    if (generated.failed_traces().empty()) generated.set_failed_traces("30%");
    // A persistent queue shortens its journal only after a megabyte.
    if (draw_.Chance(8) && conditions_.durable && conditions_.may_crash() && generated.span_size() == 0)
      generated.set_span_size(16'000);
    if (!Has(TierFaults::kNone)) {
      if (draw_.Chance(75) && generated.slow().empty()) generated.set_slow("30%");
      // Some traces outlast the storm, which may destroy all others.
      if (generated.slow_traces().empty()) generated.set_slow_traces("30%");
      if (generated.slow_work().empty()) generated.set_slow_work("500ms..5s");
      if (traces_.exporter().max_batch() == 0) traces_.mutable_exporter()->set_max_batch(Size(8, 16));
    }
    const std::uint32_t batch = traces_.exporter().max_batch();
    return {batch > 0 ? batch : kDefaultBatch,
            generated.span_size() + kSpanWithResource + (generated.rich() ? kRichDetails : 0)};
  }

  Tier& AddTier(const char* name) {
    constexpr std::uint32_t kRootSpanSize = 60;  // a generated span with a parent is larger
    Tier& tier = *traces_.add_tiers();
    tier.set_name(name);
    tier.set_nodes(draw_.OneOf(std::array{1U, 1U, 2U, 2U, 2U, 3U, 3U, 4U}));
    tier.set_durable(conditions_.durable);
    if (draw_.Chance(10) && traces_.source().empty() && traces_.generated().span_size() == 0)
      tier.set_max_span_size(traces_.generated().rich() ? 3 * kRootSpanSize : kRootSpanSize);
    return tier;
  }

  Tier& AddArchive() {
    Tier& tier = AddTier("archive");
    tier.mutable_store();
    if (!Has(TierFaults::kDiskLoss) && !draw_.Chance(65)) return tier;
    tier.set_regional(regions_ > 1 && regions_ <= 4 && draw_.Chance(40));
    tier.set_nodes(tier.regional() ? 2 * regions_ : draw_.OneOf(std::array{2U, 3U, 3U, 3U, 4U, 5U}));
    tier.set_disk_faults(!conditions_.durable);
    Tier::Replicate& replicate = *tier.mutable_store()->mutable_replicate();
    replicate.set_acks(draw_.OneOf(std::array{"node", "region", "remote"}));
    replicate.set_interval(Time(200ms, 2s));
    replicate.set_max_batch(Size(2, 64));
    if (!Has(TierFaults::kDiskLoss)) return tier;
    tier.set_durable(true);
    tier.set_disk_faults(true);
    replicate.set_acks(regions_ > 1 ? "remote" : "region");
    return tier;
  }

  // No `memory_mib` is drawn: a collector may be killed again after each restart.
  void DrawLimiter(Tier& tier) {
    Tier::MemoryLimiter& limiter = *tier.mutable_memory_limiter();
    limiter.set_limit_mib(1);
    limiter.set_span_bytes(Size(8'000, 45'000));
    limiter.set_check_interval(Time(10ms, 500ms));
    if (draw_.Chance(60)) limiter.set_retry_after(Time(10ms, 1s));
    if (!conditions_.durable && draw_.Chance(20)) limiter.set_status(500);
  }

  void DrawBatch(Tier& tier, RequestBound& bound) {
    Tier::Batch& batch = *tier.mutable_batch();
    const std::uint32_t size = Size(2, 64);
    batch.set_send_batch_size(size);
    if (draw_.Chance(60)) batch.set_send_batch_max_size(size + static_cast<std::uint32_t>(draw_(3)));
    batch.set_timeout(draw_.Chance(10) ? "0s" : Time(50ms, 1s));
    bound.spans = batch.send_batch_max_size() > 0 ? batch.send_batch_max_size() : bound.spans + size;
    if (draw_.Chance(30)) tier.set_releases_per_second(1000);
    if (!conditions_.durable) tier.set_exporters_stop_first(draw_.Chance(10));
  }

  // Returns whether the tier decides about traces.
  bool DrawDecider(Tier& tier, int place) {
    // An assembler releases many traces in one request, which must stay below the size limit.
    if (draw_.Chance(!MayHoldInMemory() || IsPunctual() ? 45 : 15) && traces_.generated().span_size() == 0) {
      DrawAssembler(tier);
      return true;
    }
    if (!MayHoldInMemory()) return false;
    // This processor has no flush.
    if (draw_.Chance(35) && !(conditions_.durable && conditions_.may_stop())) {
      tier.mutable_groupbytrace()->set_num_traces(conditions_.durable ? kEveryTrace : Size(2, 32));
      tier.mutable_groupbytrace()->set_wait_duration(Time(100ms, 1s));
    }
    if (draw_.Chance(75)) DrawSampler(tier, place);
    return tier.has_groupbytrace() || tier.has_tail_sampling();
  }

  void DrawSampler(Tier& tier, int place) {
    Tier::TailSampling& sampling = *tier.mutable_tail_sampling();
    sampling.set_decision_wait(draw_.OneOf(std::array{"1s", "1s", "2s"}));
    if (draw_.Chance(25)) sampling.set_decision_wait_after_root_received("500ms");
    sampling.set_hand_over(tier.nodes() > 1 && draw_.Chance(Has(TierFaults::kRestarts) ? 75 : 45));
    if (sampling.hand_over() && conditions_.may_crash()) tier.set_disk_faults(true);
    if (!conditions_.durable) sampling.set_drop_pending_traces_on_shutdown(draw_.Chance(10));
    if (draw_.Chance(15)) sampling.set_sampling_strategy("span-ingest");
    if (!sampling.hand_over() && !tier.has_groupbytrace() && !(conditions_.durable && conditions_.may_stop()))
      sampling.set_block_on_overflow(draw_.Chance(30));
    if (!HasOneSamplerPerTrace(tier, place) || !draw_.Chance(80)) {
      DrawPoliciesById(draw_, sampling);
      return DrawMemory(sampling);
    }
    if (Has(TierFaults::kRestarts) && draw_.Chance(30)) {
      sampling.mutable_policies()->set_latency(Time(2ms, 50ms));
    } else {
      traces_.generated().rich() ? DrawPoliciesByDetail(draw_, sampling) : DrawPoliciesByContent(draw_, sampling);
    }
    if (!conditions_.durable && draw_.Chance(30)) sampling.set_maximum_trace_size_bytes(Size(200, 1000));
    DrawLastingMemory(sampling);
  }

  [[nodiscard]] bool HasOneSamplerPerTrace(const Tier& tier, int place) const {
    if (tier.tail_sampling().hand_over()) return !conditions_.may_crash();
    if (conditions_.may_stop()) return false;
    if (tier.nodes() == 1 || place == 0) return tier.nodes() == 1;
    const Tier::Exporter& sender = traces_.tiers(place - 1).exporters(0);
    return sender.resolver().type() == "static" && sender.routing_key().empty() && !tier.has_scale_out();
  }

  void DrawMemory(Tier::TailSampling& sampling) {
    // Blocked senders time out and retry. If their traces were decided anew each time, the overload would never end.
    if (sampling.block_on_overflow()) return DrawLastingMemory(sampling);
    sampling.set_num_traces(conditions_.durable ? kEveryTrace : Size(2, 50));
    if (draw_.Chance(60)) sampling.mutable_decision_cache()->set_sampled_cache_size(Size(2, 500));
    if (draw_.Chance(60)) sampling.mutable_decision_cache()->set_non_sampled_cache_size(Size(2, 500));
  }

  // No decision is evicted. With `span-ingest`, only a cache remembers a trace that has expired.
  void DrawLastingMemory(Tier::TailSampling& sampling) {
    const bool blocks = sampling.block_on_overflow();
    const bool both = draw_.Chance(30) || blocks || !sampling.sampling_strategy().empty();
    if (both || draw_.Chance(30)) sampling.mutable_decision_cache()->set_sampled_cache_size(kEveryTrace);
    if (both || draw_.Chance(30)) sampling.mutable_decision_cache()->set_non_sampled_cache_size(kEveryTrace);
    sampling.set_num_traces(blocks || (both && !conditions_.durable) ? Size(6, 16) : kEveryTrace);
  }

  // Faults can delay a span indefinitely. So either the assembler expects late spans, or it ends every trace by timeout
  // and never by a quiet period.
  void DrawAssembler(Tier& tier) {
    if (!has_log_) {
      tier.set_nodes(1);
      tier.clear_scale_out();
    }
    Tier::Assemble& assemble = *tier.mutable_assemble();
    if (IsPunctual()) {
      const core::Duration schedule = core::ParseDuration(traces_.exporter().schedule_delay()).value_or(5s);
      const core::Duration work = core::ParseBetween(traces_.generated().work()).value_or(core::Between{}).max;
      const core::Duration quiet = work + schedule + 2 * conditions_.timeout + 100ms;  // a timer may be that late
      assemble.set_quiet(core::FormatDuration(quiet));
      assemble.set_timeout(core::FormatDuration(3 * quiet));
    } else {
      const core::Duration timeout = draw_.Length(200ms, 2s);
      assemble.set_timeout(core::FormatDuration(timeout));
      assemble.set_late_spans(draw_.Chance(80));
      assemble.set_quiet(assemble.late_spans() ? Time(timeout / 10, timeout) : "24h");
    }
    assemble.set_max_clock_skew("1m");  // a swarm offsets the applications' clocks by seconds
    assemble.set_adjust_clocks(draw_.Chance(50));
    assemble.set_fetch_timeout(core::FormatDuration(conditions_.timeout));
    assemble.mutable_policies()->set_latency(Time(2ms, 100ms));
    if (draw_.Chance(50)) assemble.mutable_policies()->set_status_code("ERROR");
  }

  Stream& draw_;
  TierConditions conditions_;
  bool has_log_;
  std::uint32_t regions_;
  faultline::scenarios::Traces& traces_;
};

// A timeout includes the time to drain the tiers, so ten of them would often be minutes of heartbeats. The margin is
// for reconnections, slow spans and a backlog.
std::string SettleFor(const faultline::scenarios::Scenario& scenario) {
  constexpr core::Duration kMargin = 50s;
  const Locations nowhere;
  FieldReader reader(nowhere, "");
  sim::Plan plan;
  plan.nodes = scenario.cluster().nodes();
  const core::Duration drain = TimeToDrain(*ReadTiers(scenario.traces(), reader, plan));
  return std::to_string(3 + kMargin / (drain + 2s)) + " timeouts";
}

}  // namespace

TierConditions DrawTiers(Stream draw, core::Duration timeout, bool has_log, faultline::scenarios::Scenario& scenario) {
  const TierConditions conditions = DrawTierConditions(draw, timeout, scenario);
  TierDrawer(draw, conditions, has_log, scenario).Draw();
  DrawTierFaults(draw, conditions, scenario);
  if (scenario.run().core().empty() && !CanBypassSilentBackend(scenario.traces()))
    scenario.mutable_run()->set_core("all");
  if (scenario.run().settle().empty()) scenario.mutable_run()->set_settle(SettleFor(scenario));
  return conditions;
}

}  // namespace scenarios
