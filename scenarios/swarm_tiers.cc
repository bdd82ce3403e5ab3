#include "scenarios/swarm_tiers.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>

#include "protocols/core/params.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;

class TierDrawer {
 public:
  using Tier = faultline::scenarios::Tier;

  TierDrawer(Stream draw, core::Duration timeout, bool has_log, std::uint32_t regions)
      : draw_(draw),
        timeout_(core::FormatDuration(timeout)),
        has_log_(has_log),
        regions_(regions),
        durable_(draw_.Chance(40)) {}

  void Draw(faultline::scenarios::Traces& traces) {
    constexpr std::array kNames{"agent", "balancer", "gateway", "backend"};
    constexpr std::size_t kLast = 2;
    for (std::size_t place = draw_(kLast + 1); place <= kLast; ++place) {
      Tier& tier = *traces.add_tiers();
      tier.set_name(kNames[place]);
      tier.set_nodes(static_cast<std::uint32_t>(1 + draw_(4)));
      tier.set_durable(durable_);
      DrawProcessors(tier);
      Tier::Exporter& exporter = AddExporter(kNames[place + 1], tier);
      place == kLast ? DrawDecider(tier) : DrawBalancing(exporter);
    }
    if (!draw_.Chance(40)) return;
    AddExporter("archive", *traces.mutable_tiers(0));
    Tier& archive = *traces.add_tiers();
    archive.set_name("archive");
    archive.mutable_store();
    if (draw_.Chance(60)) DrawReplicas(archive, traces);
  }

 private:
  std::string Time(core::Duration low, core::Duration high) { return core::FormatDuration(draw_.Length(low, high)); }
  std::uint32_t Size(std::uint32_t low, std::uint32_t high) {
    return static_cast<std::uint32_t>(draw_.Magnitude(low, high));
  }

  void DrawProcessors(Tier& tier) {
    if (draw_.Chance(25)) {
      Tier::MemoryLimiter& limiter = *tier.mutable_memory_limiter();
      limiter.set_limit_mib(1);
      limiter.set_span_bytes(Size(1000, 4000));
      limiter.set_check_interval(Time(10ms, 500ms));
      limiter.set_retry_after(Time(10ms, 1s));
    }
    if (durable_ || !draw_.Chance(50)) return;
    tier.mutable_batch()->set_send_batch_size(Size(16, 256));
    if (draw_.Chance(50)) tier.mutable_batch()->set_send_batch_max_size(tier.batch().send_batch_size());
  }

  Tier::Exporter& AddExporter(const char* endpoint, Tier& tier) {
    Tier::Exporter& exporter = *tier.add_exporters();
    exporter.set_endpoint(endpoint);
    exporter.set_timeout(timeout_);
    Tier::SendingQueue& queue = *exporter.mutable_sending_queue();
    queue.set_queue_size(durable_ ? 1'000'000 : Size(10, 1000));
    if (durable_ || draw_.Chance(30)) queue.set_storage("file_storage");
    Tier::Retry& retry = *exporter.mutable_retry_on_failure();
    retry.set_initial_interval(Time(50ms, 300ms));
    retry.set_max_interval(Time(300ms, 1s));
    retry.set_max_elapsed_time(durable_ ? "0s" : Time(1s, 60s));
    return exporter;
  }

  void DrawReplicas(Tier& tier, faultline::scenarios::Traces& traces) {
    tier.set_regional(regions_ > 1 && regions_ <= 4);
    tier.set_nodes(tier.regional() ? 2 * regions_ : Size(2, 4));
    tier.set_disk_faults(!durable_);
    Tier::Replicate& replicate = *tier.mutable_store()->mutable_replicate();
    replicate.set_acks(draw_.OneOf(std::array{"node", "region", "remote"}));
    replicate.set_interval(Time(200ms, 2s));
    replicate.set_max_batch(Size(16, 256));
    if (traces.has_generated() && draw_.Chance(50)) traces.mutable_generated()->set_early_reports(true);
  }

  void DrawBalancing(Tier::Exporter& exporter) {
    if (!draw_.Chance(60)) return;
    exporter.set_type("loadbalancing");
    exporter.mutable_resolver()->set_interval(Time(1s, 3s));
    exporter.mutable_resolver()->set_reroute(durable_ || draw_.Chance(50));
  }

  void DrawDecider(Tier& tier) {
    if (draw_.Chance(40)) return DrawAssembler(tier);
    if (durable_) return;
    if (draw_.Chance(30)) tier.mutable_groupbytrace()->set_num_traces(Size(8, 256));
    if (!draw_.Chance(70)) return;
    Tier::TailSampling& sampling = *tier.mutable_tail_sampling();
    sampling.set_decision_wait(Time(200ms, 2s));
    sampling.set_num_traces(Size(8, 256));
    sampling.set_hand_over(draw_.Chance(50));
    sampling.mutable_policies()->set_probabilistic("50%");  // the only policy that decides the same after a crash
    if (!draw_.Chance(60)) return;
    sampling.mutable_decision_cache()->set_sampled_cache_size(Size(8, 1000));
    sampling.mutable_decision_cache()->set_non_sampled_cache_size(Size(8, 1000));
  }

  // Faults can delay a span indefinitely. So either the assembler expects late spans, or it ends every trace by timeout
  // and never by a quiet period.
  void DrawAssembler(Tier& tier) {
    if (!has_log_) tier.set_nodes(1);
    Tier::Assemble& assemble = *tier.mutable_assemble();
    const core::Duration timeout = draw_.Length(200ms, 2s);
    assemble.set_timeout(core::FormatDuration(timeout));
    assemble.set_late_spans(draw_.Chance(70));
    assemble.set_quiet(assemble.late_spans() ? Time(timeout / 10, timeout) : "24h");
    assemble.set_max_clock_skew("1m");  // a swarm offsets the applications' clocks by seconds
    assemble.set_adjust_clocks(draw_.Chance(50));
    assemble.set_fetch_timeout(timeout_);
    assemble.mutable_policies()->set_latency(Time(2ms, 100ms));
  }

  Stream draw_;
  std::string timeout_;
  bool has_log_;
  std::uint32_t regions_;
  bool durable_;  // applies to all tiers
};

}  // namespace

void DrawTiers(Stream draw, core::Duration timeout, bool has_log, faultline::scenarios::Scenario& scenario) {
  const int regions = std::max(scenario.cluster().regions_size(), 1);
  TierDrawer(draw, timeout, has_log, static_cast<std::uint32_t>(regions)).Draw(*scenario.mutable_traces());
}

}  // namespace scenarios
