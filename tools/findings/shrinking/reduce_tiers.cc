#include "tools/findings/shrinking/reduce_tiers.h"

#include <algorithm>
#include <string>
#include <utility>

namespace scenarios {
namespace reduce_tiers {
namespace {

using faultline::scenarios::Tier;

const auto& TiersOf(const SeedFile& file) { return file.scenario().traces().tiers(); }
auto& MutableTiers(SeedFile& file) { return *file.mutable_scenario()->mutable_traces()->mutable_tiers(); }
std::uint32_t NodesOf(const Tier& tier) { return std::max(tier.nodes(), 1U); }

// The tiers' nodes follow the cluster's, and the applications follow the last tier.
std::uint32_t FirstNodeOf(const SeedFile& file, int place) {
  std::uint32_t first = file.scenario().cluster().nodes();
  for (int before = 0; before < place; ++before) first += NodesOf(TiersOf(file)[before]);
  return first;
}

// Whether the tier brings the spans of a trace together for a later tier with several nodes.
bool RoutesTraces(const SeedFile& file, const Tier& tier) {
  return std::ranges::any_of(tier.exporters(), [&](const Tier::Exporter& exporter) {
    return exporter.type() == "loadbalancing" && std::ranges::any_of(TiersOf(file), [&](const Tier& next) {
             return next.name() == exporter.endpoint() && NodesOf(next) > 1 && next.has_tail_sampling();
           });
  });
}

// A tier without processors reports a full queue to its sender. Behind the sender's processor, that queue would drop
// spans.
bool PushesBack(const SeedFile& file, const Tier& tier) {
  const auto leads_here = [&](const Tier::Exporter& exporter) { return exporter.endpoint() == tier.name(); };
  return !HasProcessor(tier) && !tier.exporters().empty() &&
         std::ranges::any_of(TiersOf(file), [&](const Tier& sender) {
           return sender.durable() && HasProcessor(sender) && std::ranges::any_of(sender.exporters(), leads_here);
         });
}

// The tier's senders get its exporters instead.
SeedFile WithoutTier(SeedFile file, int place) {
  const Tier gone = TiersOf(file)[place];
  ForgetNodes(file, FirstNodeOf(file, place), NodesOf(gone));
  MutableTiers(file).DeleteSubrange(place, 1);
  for (Tier& sender : MutableTiers(file)) {
    for (int i = sender.exporters_size(); i-- > 0;) {
      if (sender.exporters(i).endpoint() != gone.name()) continue;
      sender.mutable_exporters()->DeleteSubrange(i, 1);
      sender.mutable_exporters()->MergeFrom(gone.exporters());
    }
  }
  return file;
}

// The tier's senders keep their queues and retries, and export to the backend.
SeedFile WithoutLastHop(SeedFile file, int place) {
  for (Tier& sender : MutableTiers(file)) {
    for (Tier::Exporter& exporter : *sender.mutable_exporters()) {
      if (exporter.endpoint() != TiersOf(file)[place].name()) continue;
      exporter.set_endpoint("backend");
      if (exporter.type() == "loadbalancing") exporter.clear_type();
      exporter.clear_resolver();
      exporter.clear_routing_key();
      exporter.clear_protocol();
      exporter.clear_balancer_name();
    }
  }
  return WithoutTier(std::move(file), place);
}

// Replication and hand-over keep their promises only with peers.
std::uint32_t FewestNodes(const Tier& tier) {
  if (tier.durable() && tier.disk_faults()) return NodesOf(tier);
  return tier.store().has_replicate() || tier.tail_sampling().hand_over() ? 2 : 1;
}

SeedFile WithTierOfSize(SeedFile file, int place, std::uint32_t nodes) {
  Tier& tier = MutableTiers(file)[place];
  ForgetNodes(file, FirstNodeOf(file, place) + nodes, NodesOf(tier) - nodes);
  tier.set_nodes(nodes);
  tier.clear_regional();
  return file;
}

// Each version lacks one node other than the last, since the faults of the last one may matter.
void AddWithoutANode(const SeedFile& file, int place, std::vector<SeedFile>& versions) {
  const Tier& tier = TiersOf(file)[place];
  if (file.windows().empty() || NodesOf(tier) <= FewestNodes(tier)) return;
  const std::uint32_t first = FirstNodeOf(file, place), kept = NodesOf(tier) - 1;
  for (std::uint32_t node = 0; node < std::min(kept, 3U); ++node) {
    SeedFile exchanged = file;
    ExchangeNodes(exchanged, first + node, first + kept);
    versions.push_back(WithTierOfSize(std::move(exchanged), place, kept));
  }
}

void StoreUnreplicated(Tier& tier) {
  if (tier.has_store() && !tier.disk_faults()) tier.mutable_store()->clear_replicate();
}

// The settle time grows with these waits. A swarm may draw these values too.
void WaitLess(Tier& tier) {
  const auto shorten = [](std::string* wait, const char* least) {
    if (core::ParseDuration(*wait).value_or(core::Duration{}) > *core::ParseDuration(least)) *wait = least;
  };
  for (Tier::Exporter& exporter : *tier.mutable_exporters()) {
    if (exporter.has_resolver()) shorten(exporter.mutable_resolver()->mutable_interval(), "1s");
    if (!exporter.has_retry_on_failure()) continue;
    shorten(exporter.mutable_retry_on_failure()->mutable_initial_interval(), "50ms");
    shorten(exporter.mutable_retry_on_failure()->mutable_max_interval(), "300ms");
  }
  if (tier.store().has_replicate()) shorten(tier.mutable_store()->mutable_replicate()->mutable_interval(), "200ms");
}

void SendUnbatched(Tier& tier) {
  for (Tier::Exporter& exporter : *tier.mutable_exporters()) {
    if (exporter.has_sending_queue()) exporter.mutable_sending_queue()->clear_batch();
  }
}

// A protocol's heartbeats are most of the events while tiers drain. Several assemblers need its log, however.
void AddWithPlainBackend(const SeedFile& file, std::vector<SeedFile>& versions) {
  const auto needs_log = [](const Tier& tier) { return tier.has_assemble() && NodesOf(tier) > 1; };
  const auto& cluster = file.scenario().cluster();
  if (TiersOf(file).empty() || cluster.nodes() != 1 || cluster.protocol().empty() ||
      std::ranges::any_of(TiersOf(file), needs_log))
    return;
  auto& plain = *versions.emplace_back(file).mutable_scenario()->mutable_cluster();
  plain.clear_protocol();
  plain.clear_config();
}

void AddSimplerVersions(const SeedFile& file, int place, std::vector<SeedFile>& versions) {
  const Tier& tier = TiersOf(file)[place];
  if (!RoutesTraces(file, tier) && !PushesBack(file, tier)) versions.push_back(WithoutTier(file, place));
  if (place > 0 && tier.exporters_size() == 1 && tier.exporters(0).endpoint() == "backend")
    versions.push_back(WithoutLastHop(file, place));
  for (std::uint32_t nodes = FewestNodes(tier); nodes < NodesOf(tier); nodes += (nodes + 1) / 2)
    versions.push_back(WithTierOfSize(file, place, nodes));
  AddWithoutANode(file, place, versions);
  const std::string before = tier.SerializeAsString();
  const auto add = [&](absl::FunctionRef<void(Tier&)> change) {
    Tier changed = tier;
    change(changed);
    if (changed.SerializeAsString() != before) MutableTiers(versions.emplace_back(file))[place] = std::move(changed);
  };
  for (const auto clear :
       {&Tier::clear_assemble, &Tier::clear_tail_sampling, &Tier::clear_groupbytrace, &Tier::clear_batch,
        &Tier::clear_memory_limiter, &Tier::clear_scale_out, &Tier::clear_new_address, &Tier::clear_max_span_size,
        &Tier::clear_max_request_body_size, &Tier::clear_releases_per_second, &Tier::clear_exporters_stop_first})
    add([clear](Tier& changed) { (changed.*clear)(); });
  const int policies = tier.tail_sampling().policy_size();
  for (int i = 0; policies > 1 && i < policies; ++i)
    add([i](Tier& changed) { changed.mutable_tail_sampling()->mutable_policy()->DeleteSubrange(i, 1); });
  add(StoreUnreplicated);
  add(SendUnbatched);
  add(WaitLess);
}

}  // namespace
}  // namespace reduce_tiers

bool HasProcessor(const faultline::scenarios::Tier& tier) {
  return tier.has_batch() || tier.has_groupbytrace() || tier.has_tail_sampling() || tier.has_assemble();
}

std::size_t CountTierParts(const SeedFile& file) {
  std::size_t count = file.scenario().traces().generated().services();
  for (const auto& tier : reduce_tiers::TiersOf(file)) {
    count += reduce_tiers::NodesOf(tier) + tier.exporters_size() + tier.has_assemble() + tier.has_tail_sampling() +
             tier.has_groupbytrace() + tier.has_batch() + tier.has_memory_limiter() +
             tier.tail_sampling().policy_size();
  }
  return count;
}

std::vector<SeedFile> WithSimplerTiers(const SeedFile& file) {
  std::vector<SeedFile> versions;
  reduce_tiers::AddWithPlainBackend(file, versions);
  for (int place = reduce_tiers::TiersOf(file).size(); place-- > 0;)
    reduce_tiers::AddSimplerVersions(file, place, versions);
  return versions;
}

std::vector<SeedFile> WithFewerSpans(const SeedFile& file) {
  std::vector<SeedFile> versions;
  const faultline::scenarios::Generated& generated = file.scenario().traces().generated();
  const auto add = [&] {
    return versions.emplace_back(file).mutable_scenario()->mutable_traces()->mutable_generated();
  };
  for (const std::uint32_t few : {1U, 2U}) {
    if (generated.services() > few) add()->set_services(few);
    if (generated.depth() > few) add()->set_depth(few);
    if (generated.fan_out() > few) add()->set_fan_out(few);
  }
  return versions;
}

}  // namespace scenarios
