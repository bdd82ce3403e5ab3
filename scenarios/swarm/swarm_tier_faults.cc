#include "scenarios/swarm/swarm_tier_faults.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "sim/faults/fault.h"

namespace scenarios {
namespace swarm_tier_faults {
namespace {

using namespace std::chrono_literals;
using core::Duration;
using faultline::scenarios::Fault;
using faultline::scenarios::Scenario;
using faultline::scenarios::Tier;
using Parameters = std::vector<core::Parameter>;

bool Allows(const Scenario& scenario, std::string_view kind) {
  return std::ranges::count(scenario.swarm().without(), kind) == 0;
}

std::uint32_t NodesOf(const Tier& tier) { return std::max(tier.nodes(), 1U); }  // one by default

// Whether the scenario has no faults of its own, and the tiers' links lose nothing.
bool IsCalm(const Scenario& scenario) {
  const faultline::scenarios::Link& link = scenario.cluster().network();
  return scenario.faults().empty() && !scenario.cluster().has_exports() && link.loss().empty() &&
         !link.has_loss_burst() && link.corrupt().empty() && link.bandwidth().empty();
}

TierFaults DrawLimit(Stream& draw, const Scenario& scenario) {
  const faultline::scenarios::Disk& disk = scenario.cluster().disk();
  if (!IsCalm(scenario) || disk.no_sync() || !disk.write_back().empty()) return TierFaults::kAny;
  const int regions = scenario.cluster().regions_size();
  if (draw.Chance(regions > 1 ? 30 : 4) && regions <= 3) return TierFaults::kDiskLoss;
  const std::uint64_t percent = draw(100);
  if (percent < 5) return TierFaults::kNone;
  if (percent < 22) return TierFaults::kDelays;
  return percent < 52 ? TierFaults::kRestarts : TierFaults::kAny;
}

// Such a tier cannot tell the sender if its queue fails to write a span.
bool QueuesAfterAnswering(const Tier& tier) {
  return tier.has_assemble() ||
         std::ranges::any_of(tier.exporters(), [](const Tier::Exporter& each) { return each.resolver().reroute(); });
}

class Storm {
 public:
  Storm(Stream& draw, const TierConditions& conditions, Scenario& scenario)
      : draw_(draw),
        conditions_(conditions),
        storm_(core::ParseDuration(scenario.run().duration()).value_or(0s)),
        scenario_(scenario) {}

  void Draw() {
    // At an application, these could exceed any `max_clock_skew`.
    if (std::ranges::any_of(tiers(), &Tier::has_assemble)) {
      for (const char* kind : {"clock_step", "clock_strobe"}) scenario_.mutable_swarm()->add_without(kind);
    }
    switch (conditions_.faults) {
      case TierFaults::kNone:
        break;
      case TierFaults::kDelays:
        DrawDelays();
        if (!draw_.Chance(50)) break;
        return ExcludeAllBut({"partition", "pause", "clog", "disk_stall", "packet_delay", "packet_duplication",
                              "packet_loss", "packet_reordering", "clock_step"});
      case TierFaults::kRestarts:
        DrawRestarts();
        break;
      case TierFaults::kDiskLoss:
        DrawDiskLoss();
        break;
      case TierFaults::kAny:
        if (conditions_.durable && std::ranges::any_of(tiers(), QueuesAfterAnswering))
          scenario_.mutable_swarm()->add_without("disk_full");
        DrawDelays();
        for (const Tier& tier : tiers()) DrawStops(tier);
        const bool allows_others = draw_.Chance(50);
        for (Tier& tier : *scenario_.mutable_traces()->mutable_tiers()) DrawFailingDrain(tier);
        if (allows_others) return;
    }
    ExcludeAllBut({});
  }

 private:
  [[nodiscard]] const google::protobuf::RepeatedPtrField<Tier>& tiers() const { return scenario_.traces().tiers(); }

  // Most bugs of a queue need a backlog.
  void DrawDelays() {
    if (draw_.Chance(40)) DrawRefusals("all");
    for (const Tier& tier : tiers()) {
      if (draw_.Chance(25)) DrawRefusals(DrawTarget(tier));
      if (draw_.Chance(25)) DrawRecurring("partition", DrawTarget(tier));
      if (draw_.Chance(35)) DrawRecurring("pause", DrawTarget(tier));
    }
  }

  void DrawRefusals(const std::string& target) {
    const bool permanent = draw_.Chance(40) && !conditions_.durable;
    Parameters parameters{{"chance", draw_.OneOf(std::array{"30%", "70%", "100%"})}};
    const Duration wait = draw_.Chance(60) ? draw_.Length(50ms, 2s) : 0s;
    parameters.push_back({"retry_after", core::FormatDuration(wait)});
    if (permanent) parameters.push_back({"answer", "permanent"});
    DrawRecurring("export_refusal", target, parameters);
  }

  void DrawStops(const Tier& tier) {
    const std::string deadline = core::FormatDuration(draw_.Length(10ms, 3s));
    if (draw_.Chance(40)) DrawRecurring("shutdown", DrawTarget(tier), {{"deadline", deadline}});
    if (draw_.Chance(40)) DrawRecurring("crash", DrawTarget(tier));
    if (draw_.Chance(25)) DrawRecurring("crash_at_storage_op", DrawTarget(tier));
    if (draw_.Chance(20)) DrawRecurring("disk_full", DrawTarget(tier));
    if (draw_.Chance(50) && tier.disk_faults()) DrawRecurring("wipe", DrawTarget(tier));
    if (draw_.Chance(40) && tier.tail_sampling().hand_over()) Roll(tier, draw_.Length(500ms, 2s));
  }

  // Independent faults seldom let a tier drain while its exports fail. The fate of a request then depends on the kind
  // of its queue, and on whether it may be retried.
  void DrawFailingDrain(Tier& tier) {
    if (tier.exporters().empty() || !draw_.Chance(20)) return;
    if (draw_.Chance(50) && !conditions_.durable)
      tier.mutable_exporters(0)->mutable_retry_on_failure()->set_enabled(false);
    const std::string target = "tier:" + tier.name();
    const Duration at = draw_.Length(1s, 4s);
    const Duration backlog = draw_.Length(200ms, 1s);
    const Duration drain = 2 * conditions_.timeout;
    AddWindow("partition", at, backlog + drain, target);
    AddWindow("shutdown", at + backlog, drain, target, {{"deadline", core::FormatDuration(drain)}});
  }

  void DrawRestarts() {
    const Duration lasts = 1500ms + conditions_.timeout;
    const auto sampler =
        std::ranges::find_if(tiers(), [](const Tier& tier) { return tier.tail_sampling().hand_over(); });
    if (sampler != tiers().end()) return DrawHandOvers(*sampler, lasts);
    if (draw_.Chance(30)) DrawRefusals("all");
    for (const Tier& tier : tiers()) {
      if (draw_.Chance(70) || tiers().size() == 1) Roll(tier, lasts);
    }
  }

  // Transfers may be repeated late, or lost while the deadline still leaves time for another attempt.
  void DrawHandOvers(const Tier& tier, Duration lasts) {
    const std::string target = "tier:" + tier.name();
    const bool loses = draw_.Chance(50);
    const bool repeats = draw_.Chance(70) && !scenario_.cluster().network().fifo();  // a late copy would block the link
    for (const Duration at : Roll(tier, loses ? lasts + 1500ms : lasts)) {
      if (loses) AddWindow("packet_loss", at, 200ms, target, {{"chance", "90%"}});
      if (repeats)
        AddWindow("packet_duplication", at, 100ms, target,
                  {{"chance", "100%"}, {"after", RangeText(lasts, 3 * lasts)}});
    }
  }

  // Each member shuts down after the previous one has restarted, and often at once. Returns the times.
  std::vector<Duration> Roll(const Tier& tier, Duration lasts) {
    constexpr std::uint32_t kMostTurns = 8;
    const Duration gap = draw_.Chance(50) && tier.nodes() > 1 ? 0s : draw_.Length(200ms, 2s);
    const Duration first = draw_.Length(500ms, 3s);
    std::vector<Duration> times;
    for (std::uint32_t turn = 0; turn < kMostTurns; ++turn) {
      times.push_back(first + turn * (lasts + gap));
      const std::string target = "tier:" + tier.name() + "/" + std::to_string(turn % NodesOf(tier));
      AddWindow("shutdown", times.back(), lasts, target, {{"deadline", core::FormatDuration(lasts)}});
    }
    return times;
  }

  // The victims cannot replicate for a while before they lose their disks. The first replica's region is the largest.
  void DrawDiskLoss() {
    const Tier& store = *tiers().rbegin();
    if (scenario_.cluster().regions_size() < 2) {
      const std::string member = "tier:" + store.name() + "/";
      for (std::uint32_t peer = 1; peer < store.nodes(); ++peer)
        AddWindow("crash", 2s, 5s, member + std::to_string(peer));
      return AddWindow("wipe", draw_.Length(3s, 6s), 1s, member + "0");
    }
    int first = 0;
    for (const Tier& tier : tiers()) first += &tier == &store ? 0 : static_cast<int>(NodesOf(tier));
    const std::string& region = scenario_.cluster().regions(first % scenario_.cluster().regions_size()).name();
    AddWindow("partition", 1s, 6s, "zone:" + region, {{"own_clients", "true"}});
    AddWindow("wipe", draw_.Length(3s, 6s), 1s, "tier:" + store.name() + "/" + region);
  }

  std::string DrawTarget(const Tier& tier) { return "tier:" + tier.name() + (draw_.Chance(20) ? "" : "/any"); }

  void DrawRecurring(const char* kind, const std::string& target, const Parameters& parameters = {}) {
    const Duration every = draw_.Length(1s, 5s);
    const Duration lasts = draw_.Length(every / 10, every);
    if (!Allows(scenario_, kind)) return;
    Fault& fault = Add(kind, target, parameters);
    fault.set_every(RangeText(every / 2, 2 * every));
    fault.set_lasts(RangeText(lasts / 2, lasts));
  }

  // Omits a window that would outlast the storm.
  void AddWindow(const char* kind, Duration at, Duration lasts, const std::string& target,
                 const Parameters& parameters = {}) {
    if (at + lasts > storm_ || !Allows(scenario_, kind)) return;
    Fault& fault = Add(kind, target, parameters);
    fault.set_at(core::FormatDuration(at));
    fault.set_lasts(core::FormatDuration(lasts));
  }

  Fault& Add(const char* kind, const std::string& target, const Parameters& parameters) {
    Fault& fault = *scenario_.add_faults();
    fault.set_kind(kind);
    fault.add_targets(target);
    for (const core::Parameter& parameter : parameters) {
      faultline::scenarios::Parameter& added = *fault.add_params();
      added.set_key(parameter.key);
      added.set_value(parameter.value);
    }
    return fault;
  }

  void ExcludeAllBut(std::initializer_list<std::string_view> kept) {
    for (const sim::FaultKind* kind : sim::FaultKinds()) {
      if (std::ranges::count(kept, kind->name) == 0) scenario_.mutable_swarm()->add_without(std::string(kind->name));
    }
  }

  Stream& draw_;
  TierConditions conditions_;
  Duration storm_;
  Scenario& scenario_;
};

}  // namespace
}  // namespace swarm_tier_faults

TierConditions DrawTierConditions(Stream& draw, core::Duration timeout,
                                  const faultline::scenarios::Scenario& scenario) {
  const TierFaults faults = swarm_tier_faults::DrawLimit(draw, scenario);
  return {faults, draw.Chance(faults == TierFaults::kDelays ? 75 : 55), timeout};
}

void DrawTierFaults(Stream& draw, const TierConditions& conditions, faultline::scenarios::Scenario& scenario) {
  swarm_tier_faults::Storm(draw, conditions, scenario).Draw();
}

}  // namespace scenarios
