#include "scenarios/swarm/swarm_rare_settings.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "scenarios/format/transport.h"
#include "scenarios/swarm/swarm_stream.h"

namespace scenarios {
namespace swarm_rare_settings {
namespace {

using namespace std::chrono_literals;
using faultline::scenarios::Link;
using faultline::scenarios::Scenario;
using faultline::scenarios::Tier;

// Each flaw is so slight that the drawn timers need not allow for it.
void DrawFlaws(Stream& draw, core::Duration delay, Link& link) {
  if (draw.Chance(40)) link.set_loss(draw.OneOf(std::array{"0.1%", "1%"}));
  if (draw.Chance(15)) link.set_corrupt("0.1%");
  if (draw.Chance(15)) {
    link.mutable_loss_burst()->set_begins("0.1%");
    link.mutable_loss_burst()->set_ends("50%");
    link.mutable_loss_burst()->set_loss("70%");
  }
  if (draw.Chance(30)) link.set_duplicate("2%");
  if (draw.Chance(30) && !link.fifo()) {
    link.set_reorder("2%");
    link.set_reorder_delay(core::FormatDuration(delay));
  }
  if (!draw.Chance(30)) return;
  link.set_bandwidth(draw.OneOf(std::array{"100MB/s", "1GB/s"}));
  if (!draw.Chance(50)) return;
  link.set_queue(64);
  link.set_overflow(draw.OneOf(std::array{"tail", "random", "backpressure"}));
}

// Requests then enter at every service. The number of spans is drawn, so a long storm costs little more.
void DrawRate(Stream& draw, Scenario& scenario) {
  const core::Duration storm = core::ParseDuration(scenario.run().duration()).value_or(1s);
  const std::int64_t rate = std::chrono::seconds(draw.Magnitude(50, 300)) / storm;
  faultline::scenarios::Generated& generated = *scenario.mutable_traces()->mutable_generated();
  generated.clear_every();
  generated.set_spans_per_second(static_cast<std::uint32_t>(std::max<std::int64_t>(rate, 1)));
}

bool Balances(const Tier::Exporter& exporter) { return exporter.has_resolver(); }

// In percent. Lost messages cause more retries and duplicates, and so reach more code.
constexpr int kShareOfTcp = 25;

class TierSettings {
 public:
  TierSettings(core::Chooser& chooser, const TierConditions& conditions, Scenario& scenario)
      : chooser_(chooser), conditions_(conditions), scenario_(scenario), traces_(*scenario.mutable_traces()) {}

  void Draw() {
    DrawTransport();
    DrawApplications();
    for (Tier& tier : *traces_.mutable_tiers()) {
      if (Of("service", tier).Chance(3)) tier.set_service(true);
      if (tier.exporters().empty()) continue;
      DrawSampling(tier);
      DrawLimits(tier);
      DrawRoutes(tier);
      DrawLikeness(tier);
    }
  }

 private:
  Stream Of(std::string_view part, const Tier& tier) { return {chooser_, std::string(part) + " of " + tier.name()}; }
  static std::uint32_t Size(Stream& draw, std::uint32_t low, std::uint32_t high) {
    return static_cast<std::uint32_t>(draw.Magnitude(low, high));
  }

  // A connection that backs off could miss the deadline of a graceful restart.
  void DrawTransport() {
    Stream draw(chooser_, "transport of tiers");
    if (!draw.Chance(kShareOfTcp) || conditions_.faults == TierFaults::kRestarts || !traces_.transport().empty())
      return;
    traces_.set_transport(std::string(kOverTcp));
    if (draw.Chance(50)) traces_.mutable_tiers(0)->set_max_recv_msg_size_mib(20);  // the applications then use gRPC
  }

  void DrawApplications() {
    if (Stream(chooser_, "applications like an SDK").Chance(3)) {
      traces_.mutable_exporter()->set_like("sdk");
      traces_.mutable_exporter()->set_deadline("never");  // the drawn timeout may be longer than an SDK's deadline
    }
    const int regions = scenario_.cluster().regions_size();
    const bool serves_each = regions > 1 && std::cmp_greater_equal(traces_.tiers(0).nodes(), regions);
    if (serves_each && Stream(chooser_, "regional applications").Chance(20))
      traces_.mutable_exporter()->set_regional(true);
  }

  void DrawSampling(Tier& tier) {
    if (!tier.tail_sampling().policies().probabilistic().empty() && Of("policy", tier).Chance(10))
      tier.mutable_tail_sampling()->mutable_policies()->set_always_sample(true);
    Stream draw = Of("head sampler", tier);
    if (!draw.Chance(4)) return;
    Tier::ProbabilisticSampler& sampler = *tier.add_probabilistic_sampler();
    sampler.set_sampling_percentage(draw.OneOf(std::array{"50", "90"}));
    sampler.set_hash_seed(static_cast<std::uint32_t>(draw(100)));
    sampler.set_after(draw.OneOf(std::array{"", "tail_sampling", "batch"}));
  }

  // Both limits drop requests that the tier may have acknowledged.
  void DrawLimits(Tier& tier) {
    if (conditions_.durable) return;
    Tier::Exporter& exporter = *tier.mutable_exporters(0);
    if (Stream draw = Of("message size", tier); draw.Chance(4)) exporter.set_max_message_bytes(Size(draw, 500, 5000));
    if (Stream draw = Of("storage size", tier); !exporter.sending_queue().storage().empty() && draw.Chance(15))
      exporter.mutable_sending_queue()->set_max_size(Size(draw, 2000, 50'000));
  }

  void DrawRoutes(Tier& tier) {
    Tier::Exporter& exporter = *tier.mutable_exporters(0);
    if (Stream draw = Of("latency", tier); draw.Chance(2))
      exporter.set_latency(core::FormatDuration(draw.Length(1ms, 10ms)));
    if (exporter.resolver().type() == "static" && Of("host names", tier).Chance(15)) {
      const Tier& receiver = *std::ranges::find(traces_.tiers(), exporter.endpoint(), &Tier::name);
      for (std::uint32_t member = 0; member < receiver.nodes(); ++member)
        exporter.mutable_resolver()->add_hostnames(receiver.name() + "-" + std::to_string(member) + ":4317");
    }
    if (tier.exporters_size() > 1 || exporter.endpoint() != "backend" || !Of("turns", tier).Chance(6)) return;
    *tier.add_exporters() = exporter;
    tier.mutable_exporters(1)->set_alternates(true);
  }

  // The Collector drops a span that exceeds a batch, and reads a balancer's settings differently. It also refuses
  // a batch that exceeds its queue, and a limit on retries below their interval.
  void DrawLikeness(Tier& tier) {
    const auto may_be_refused = [](const Tier::Exporter& exporter) {
      const Tier::SendingQueue& queue = exporter.sending_queue();
      return queue.batch().min_size() > queue.queue_size() ||
             core::ParseDuration(exporter.retry_on_failure().max_elapsed_time()).value_or(0s) < 1s;
    };
    if (conditions_.durable || std::ranges::any_of(tier.exporters(), Balances)) return;
    if (std::ranges::any_of(tier.exporters(), may_be_refused)) return;
    const bool batches_bytes = tier.exporters(0).sending_queue().batch().sizer() == "bytes";
    if (Of("like", tier).Chance(batches_bytes ? 40 : 3)) tier.set_like("collector");
  }

  core::Chooser& chooser_;
  const TierConditions& conditions_;
  Scenario& scenario_;
  faultline::scenarios::Traces& traces_;
};

}  // namespace
}  // namespace swarm_rare_settings

void DrawRareLinks(core::Chooser& chooser, core::Duration delay, faultline::scenarios::Scenario& scenario) {
  faultline::scenarios::Cluster& cluster = *scenario.mutable_cluster();
  if (Stream draw(chooser, "flaws of links"); draw.Chance(4))
    swarm_rare_settings::DrawFlaws(draw, delay, *cluster.mutable_network());
  // Near callers see states that the members have not yet exchanged.
  if (Stream(chooser, "near callers").Chance(3))
    (scenario.has_traces() ? cluster.mutable_exports() : cluster.mutable_clients())->set_latency("50us..100us");
}

void DrawRareSettings(core::Chooser& chooser, const faultline::scenarios::Scenario& given,
                      faultline::scenarios::Scenario& scenario) {
  faultline::scenarios::Cluster& cluster = *scenario.mutable_cluster();
  if (Stream draw(chooser, "survivors"); draw.Chance(5) && cluster.disk().persist().empty())
    cluster.mutable_disk()->set_persist(draw.OneOf(std::array{"20%", "90%"}));
  if (Stream(chooser, "uncertainty").Chance(5) && cluster.clock().uncertainty().empty())
    cluster.mutable_clock()->set_uncertainty("1ms");
  if (scenario.has_workload() && !scenario.workload().roaming() && Stream(chooser, "sticky clients").Chance(2))
    scenario.mutable_workload()->set_sticky(true);
  if (!scenario.has_traces() || !scenario.traces().tiers().empty()) return;
  const bool is_open =
      given.traces().ByteSizeLong() == 0 && !given.cluster().has_network() && !given.cluster().has_exports();
  if (Stream draw(chooser, "rate of spans"); is_open && draw.Chance(5)) swarm_rare_settings::DrawRate(draw, scenario);
}

// A scenario that imitates real software, or has limits, was written for TCP. Drawn tiers have made their own choice.
void DrawTransport(core::Chooser& chooser, const faultline::scenarios::Scenario& given,
                   faultline::scenarios::Scenario& scenario) {
  const faultline::scenarios::Traces& typed = given.traces();
  const auto is_like = [](const faultline::scenarios::Tier& tier) { return !tier.like().empty(); };
  if (!scenario.traces().transport().empty() || !typed.exporter().like().empty() ||
      std::ranges::any_of(typed.tiers(), is_like))
    return;
  const faultline::scenarios::Expect& expect = given.expect();
  const bool has_limit = !(expect.max_delay() + expect.max_dropped() + expect.max_duplicated() +
                           expect.max_partial_traces() + expect.availability() + expect.downstream_availability())
                              .empty();
  const bool has_drawn_tiers = scenario.traces().tiers_size() > typed.tiers_size();
  const bool is_tcp =
      !has_drawn_tiers && (has_limit || Stream(chooser, "transport").Chance(swarm_rare_settings::kShareOfTcp));
  scenario.mutable_traces()->set_transport(std::string(is_tcp ? kOverTcp : kAsMessages));
}

void DrawRareTierSettings(core::Chooser& chooser, const TierConditions& conditions,
                          faultline::scenarios::Scenario& scenario) {
  swarm_rare_settings::TierSettings(chooser, conditions, scenario).Draw();
}

}  // namespace scenarios
