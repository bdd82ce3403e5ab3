#include "scenarios/swarm/swarm_tiers.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/core/params.h"
#include "sim/fault.h"

namespace scenarios {
namespace {

using namespace std::chrono_literals;

class TierDrawer {
 public:
  using Tier = faultline::scenarios::Tier;

  TierDrawer(Stream& draw, core::Duration timeout, bool has_log, std::uint32_t regions)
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
  static constexpr std::uint32_t kEveryDecision = 10'000;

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
    if (durable_ || draw_.Chance(30)) {
      queue.set_storage("file_storage");
      queue.set_fsync(durable_ || draw_.Chance(50));
    }
    if (draw_.Chance(20)) queue.mutable_batch()->set_min_size(Size(4, 64));
    if (queue.has_batch() && draw_.Chance(50)) queue.mutable_batch()->set_max_size(queue.batch().min_size());
    if (draw_.Chance(20)) {
      queue.set_sizer("items");
      queue.set_queue_size(queue.queue_size() + 512);  // an export that can never fit would stall its application
    }
    if (draw_.Chance(20)) queue.set_block_on_overflow(true);
    if (queue.storage().empty() && draw_.Chance(20))
      draw_.Chance(50) ? queue.set_wait_for_result(true) : queue.set_enabled(false);
    // A sampler would wait for one flush after each trace, and never catch up with the retries of its senders.
    if (queue.wait_for_result() && queue.has_batch()) queue.mutable_batch()->set_flush_timeout("5ms");
    if (draw_.Chance(30)) exporter.set_type("otlp_http");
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
    if (draw_.Chance(60)) return exporter.mutable_resolver()->set_reroute(durable_ || draw_.Chance(50));
    // The queue and the retries become the outer level.
    exporter.mutable_retry_on_failure()->set_enabled(true);
    Tier::Otlp& member = *exporter.mutable_protocol()->mutable_otlp();
    member.set_timeout(timeout_);
    member.mutable_sending_queue()->set_enabled(!durable_ && draw_.Chance(40));
    member.mutable_retry_on_failure()->set_enabled(false);
  }

  void DrawDecider(Tier& tier) {
    if (draw_.Chance(40)) return DrawAssembler(tier);
    if (durable_) return;
    if (draw_.Chance(30)) tier.mutable_groupbytrace()->set_num_traces(Size(8, 256));
    if (!draw_.Chance(70)) return;
    Tier::TailSampling& sampling = *tier.mutable_tail_sampling();
    sampling.set_decision_wait(draw_.OneOf(std::array{"1s", "2s"}));
    if (draw_.Chance(20)) sampling.set_decision_wait_after_root_received("1s");
    sampling.set_num_traces(Size(8, 256));
    sampling.set_hand_over(draw_.Chance(50));
    sampling.mutable_policies()->set_probabilistic("50%");  // the only policy that decides the same after a crash
    if (!draw_.Chance(60)) return;
    sampling.mutable_decision_cache()->set_sampled_cache_size(Size(8, 1000));
    sampling.mutable_decision_cache()->set_non_sampled_cache_size(Size(8, 1000));
    if (!sampling.hand_over() && !tier.has_groupbytrace()) sampling.set_block_on_overflow(draw_.Chance(30));
    if (!sampling.block_on_overflow()) return;
    // Blocked senders time out and retry. If their traces were decided anew each time, the overload would never end.
    sampling.mutable_decision_cache()->set_sampled_cache_size(kEveryDecision);
    sampling.mutable_decision_cache()->set_non_sampled_cache_size(kEveryDecision);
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

  Stream& draw_;
  std::string timeout_;
  bool has_log_;
  std::uint32_t regions_;
  bool durable_;  // applies to all tiers
};

// Draws settings that matter only together with one kind of fault, and adds that fault.
//
// Some promises hold only under limited faults: whole traces through graceful restarts, and acknowledged spans through
// the loss of one region. A seed that tests one of them draws no other fault.
class TierTrials {
 public:
  using Tier = faultline::scenarios::Tier;

  TierTrials(Stream draw, core::Duration timeout, faultline::scenarios::Scenario& scenario)
      : draw_(draw),
        timeout_(timeout),
        storm_(core::ParseDuration(scenario.run().duration()).value_or(0s)),
        scenario_(scenario) {}

  void Draw() {
    bool behind_durable = false;
    int first = 0;  // the tier's first node, counted from the first tier
    for (Tier& tier : *scenario_.mutable_traces()->mutable_tiers()) {
      // A generated root span is just below this size, and a span with a parent is above it.
      if (behind_durable && draw_.Chance(15)) tier.set_max_span_size(kRootSpanSize);
      behind_durable = tier.durable();
      if (tier.tail_sampling().hand_over() && tier.nodes() > 1 && Allows("shutdown")) DrawRestarts(tier);
      if (tier.store().has_replicate() && scenario_.cluster().regions_size() > 1) DrawRegions(tier, first);
      first += static_cast<int>(tier.nodes());
    }
  }

 private:
  static constexpr std::uint32_t kRootSpanSize = 60;

  bool Allows(std::string_view kind) const { return std::ranges::count(scenario_.swarm().without(), kind) == 0; }

  // Whether the scenario has no faults yet, and the tiers' links lose nothing.
  bool IsCalm() const {
    const faultline::scenarios::Link& link = scenario_.cluster().network();
    return scenario_.faults().empty() && !scenario_.cluster().has_exports() && link.loss().empty() &&
           !link.has_loss_burst() && link.corrupt().empty() && link.bandwidth().empty();
  }
  void ExcludeOtherFaults() {
    for (const sim::FaultKind* kind : sim::FaultKinds())
      scenario_.mutable_swarm()->add_without(std::string(kind->name));
  }
  // Omits a window that would outlast the storm.
  void AddWindow(const char* kind, core::Duration at, core::Duration lasts, const std::string& target,
                 const std::vector<core::Parameter>& parameters = {}) {
    if (at + lasts > storm_) return;
    faultline::scenarios::Fault& fault = *scenario_.add_faults();
    fault.set_kind(kind);
    fault.set_at(core::FormatDuration(at));
    fault.set_lasts(core::FormatDuration(lasts));
    fault.add_targets(target);
    for (const core::Parameter& parameter : parameters) {
      faultline::scenarios::Parameter& added = *fault.add_params();
      added.set_key(parameter.key);
      added.set_value(parameter.value);
    }
  }

  // Each sampler shuts down just as the previous one restarts.
  void DrawRestarts(Tier& tier) {
    if (!draw_.Chance(70)) return;
    const bool graceful = draw_.Chance(50) && IsCalm();
    const core::Duration lasts = graceful ? 1500ms + timeout_ : draw_.Length(500ms, 2s);
    tier.set_disk_faults(!graceful);
    for (std::uint32_t turn = 0; turn < 6; ++turn) {
      const std::string target = "tier:" + tier.name() + "/" + std::to_string(turn % tier.nodes());
      if (!graceful && Allows("wipe") && draw_.Chance(40)) {
        AddWindow("wipe", 1s + turn * lasts, lasts, target);
      } else {
        AddWindow("shutdown", 1s + turn * lasts, lasts, target, {{"deadline", core::FormatDuration(lasts)}});
      }
    }
    if (!graceful) return;
    ExcludeOtherFaults();
    // Two parts of a trace can get different decisions from this policy, so no decision may be evicted.
    tier.mutable_tail_sampling()->mutable_policies()->set_latency(core::FormatDuration(draw_.Length(2ms, 50ms)));
    tier.mutable_tail_sampling()->set_num_traces(100'000'000);
  }

  // The region of the first node has the most nodes. It is cut off and then loses its disks.
  void DrawRegions(Tier& tier, int first) {
    if (draw_.Chance(60)) {
      tier.set_regional(false);
      tier.set_nodes(draw_.OneOf(std::array{3U, 5U}));
    }
    const auto& regions = scenario_.cluster().regions();
    if (!draw_.Chance(50) || !IsCalm() || !Allows("partition") || !Allows("wipe") || regions.size() > 3) return;
    if (scenario_.cluster().disk().no_sync()) return;
    tier.set_durable(true);
    tier.set_disk_faults(true);
    tier.mutable_store()->mutable_replicate()->set_acks("remote");
    const std::string& region = regions[first % regions.size()].name();
    AddWindow("partition", 1s, 6s, "zone:" + region, {{"own_clients", "true"}});
    AddWindow("wipe", draw_.Length(3s, 6s), 1s, "tier:" + tier.name() + "/" + region);
    ExcludeOtherFaults();
  }

  Stream draw_;
  core::Duration timeout_;
  core::Duration storm_;
  faultline::scenarios::Scenario& scenario_;
};

}  // namespace

void DrawTiers(Stream draw, core::Duration timeout, bool has_log, faultline::scenarios::Scenario& scenario) {
  const int regions = std::max(scenario.cluster().regions_size(), 1);
  TierDrawer(draw, timeout, has_log, static_cast<std::uint32_t>(regions)).Draw(*scenario.mutable_traces());
  TierTrials(draw, timeout, scenario).Draw();
}

}  // namespace scenarios
