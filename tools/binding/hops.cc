#include "tools/binding/hops.h"

#include <algorithm>
#include <cstdint>

#include "protocols/collector/tiers/topology.h"
#include "protocols/core/check.h"
#include "protocols/core/quorum.h"

namespace tools {
namespace hops {
namespace {

namespace tiers = collector::tiers;

core::NeededNodes QuorumOf(const tiers::Tier& tier) {
  using Acks = tiers::ReplicateConfig::Acks;
  const Acks acks =
      tier.store.value_or(tiers::StoreConfig{}).replicate.value_or(tiers::ReplicateConfig{Acks::kNode}).acks;
  if (acks == Acks::kNode) return {};
  const bool needs_remote = acks == Acks::kRemote && tier.regions > 1;
  return {.nodes = core::Majority(tier.nodes.count / tier.regions) + (needs_remote ? 1 : 0)};
}

// A balancer has a queue for each receiver in its region, and any outer queue comes after those.
void AddSenders(const tiers::Tier& tier, std::vector<sim::HopPlan>& hops) {
  for (std::uint32_t place = 0; place < tier.exporters.size(); ++place) {
    const tiers::ExporterConfig& exporter = tier.exporters[place];
    const auto hop = std::ranges::find(hops, exporter.receivers.first, &sim::HopPlan::first);
    CHECK(hop != hops.end());
    const std::uint32_t queues = exporter.resolver ? exporter.receivers.count / exporter.regions : 1;
    hop->senders.push_back({tier.nodes.first, tier.nodes.count, place, queues, exporter.resolver.has_value()});
    hop->pins_callers |= exporter.resolver.has_value();
  }
}

}  // namespace
}  // namespace hops

std::vector<sim::HopPlan> HopsOf(const collector::Traffic& traffic, const sim::Plan& plan) {
  const sim::HopPlan backend{"backend", 0, plan.nodes, plan.needs.write_quorum};
  std::vector<sim::HopPlan> hops;
  if (const auto& topology = traffic.tiers.topology) {
    for (const collector::tiers::Tier& tier : topology->tiers)
      hops.push_back({tier.name, tier.nodes.first, tier.nodes.count, hops::QuorumOf(tier), tier.regions > 1});
    hops.push_back(backend);
    for (const collector::tiers::Tier& tier : topology->tiers) hops::AddSenders(tier, hops);
    hops.front().pins_callers = traffic.exporter.one_endpoint && !traffic.tiers.has_service;
    if (hops.back().senders.empty()) hops.pop_back();
  } else {
    hops.push_back(backend);
  }
  hops.front().is_regional |= traffic.exporter.regional;
  return hops;
}

SpanTimer::Backend TimedBackendOf(const collector::Traffic& traffic, const sim::Plan& plan) {
  if (const auto& topology = traffic.tiers.topology) {
    for (const collector::tiers::Tier& tier : topology->tiers) {
      if (tier.store && tier.store->destination == topology->MainDestination())
        return {tier.store->destination, tier.nodes.first, tier.nodes.count, tier.replicates() && tier.nodes.count > 1};
    }
  }
  return {facts::kBackend, 0, plan.nodes, plan.nodes > 1};
}

}  // namespace tools
