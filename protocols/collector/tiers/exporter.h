// The exporters `otlp` and `loadbalancing` (opentelemetry-collector-contrib, exporter/loadbalancingexporter).
//
// `otlp` has one queue for all its receivers. `loadbalancing` has one queue per receiver, and picks it by trace id.
// When a member leaves the resolver's list, the spans in its queue are dropped (contrib #35378), unless `reroute` is
// set.
#pragma once

#include <cstdint>

#include "protocols/collector/tiers/resolver.h"
#include "protocols/collector/tiers/routing.h"
#include "protocols/collector/tiers/sending_queue.h"

namespace collector::inline shipped::tiers {

struct Exporter {
  std::uint32_t place{};  // index into Tier::exporters
  Nodes receivers;
  core::List<SendingQueue> queues;
  Resolver resolver;

  void Start(std::uint32_t own_place, const Context& context) {
    place = own_place;
    const ExporterConfig& config = ConfigIn(context);
    receivers = config.receivers.InRegionOf(context.env.self(), config.regions);
    queues.resize(config.resolver ? receivers.count : 1);
    if (config.resolver) resolver.Start(receivers, *config.resolver, context);
  }

  Route RouteOf(std::uint32_t queue, const Context& context) const {
    const ExporterConfig& config = ConfigIn(context);
    const Nodes to = config.resolver ? Nodes{core::Number(receivers[queue]), 1} : receivers;
    return {config.queue, to, config.destinations, {place, queue}};
  }

  bool HasRoom(const Spans& spans, const Context& context) const {
    bool room = true;
    ForEachShare(spans, context, [&](std::uint32_t queue, const Spans&) {
      room = room && queues[queue].HasRoom(RouteOf(queue, context));
    });
    return room;
  }
  void Offer(const Spans& spans, const Context& context) {
    ForEachShare(spans, context, [&](std::uint32_t queue, const Spans& share) {
      queues[queue].Offer(tracing::Join(share), RouteOf(queue, context), context);
    });
  }

  void On(core::NodeId from, const Ready& m) { resolver.On(from, m, receivers); }

  void Tick(const Context& context) {
    if (resolver.due > context.now) return;
    const ExporterConfig& config = ConfigIn(context);
    resolver.Tick(receivers, *config.resolver, context);
    for (std::uint32_t member = 0; member < queues.size(); ++member) {
      if ((resolver.listed & Only(member)) == 0) Remove(member, context);
    }
  }

 private:
  const ExporterConfig& ConfigIn(const Context& context) const { return context.tier.exporters[place]; }

  template <class F>
  void ForEachShare(const Spans& spans, const Context& context, F f) const {
    if (spans.empty()) return;
    if (!ConfigIn(context).resolver) return f(0, spans);
    const core::List<Spans> shares = RouteSpans(spans, resolver.listed);
    for (std::uint32_t member = 0; member < shares.size(); ++member) {
      if (!shares[member].empty()) f(member, shares[member]);
    }
  }

  void Remove(std::uint32_t member, const Context& context) {
    const Route route = RouteOf(member, context);
    if (!ConfigIn(context).resolver->reroute)
      return queues[member].DiscardAll(DiscardReason::kEndpointRemoved, route, context);
    queues[member].Evacuate(route, context,
                            [&](const tracing::Batch& batch) { Offer(tracing::Split(batch), context); });
  }
};

}  // namespace collector::inline shipped::tiers
