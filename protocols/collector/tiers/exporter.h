// The exporters `otlp` and `loadbalancing` (opentelemetry-collector-contrib, exporter/loadbalancingexporter).
//
// `otlp` has one queue for all its receivers. `loadbalancing` has one queue per receiver, and may have an outer queue
// before them. The outer one retries a whole request if any member fails, so it reroutes and sends duplicates. It sees
// no failure of a request that a member's queue has taken (contrib #35378).
#pragma once

#include <bit>
#include <cstdint>

#include "protocols/collector/tiers/resolver.h"
#include "protocols/collector/tiers/routing.h"
#include "protocols/collector/tiers/sending_queue.h"

namespace collector::inline shipped::tiers {

struct Exporter {
  std::uint32_t place{};  // index into Tier::exporters
  Nodes receivers;
  core::List<SendingQueue> queues;  // an outer queue is the last
  Resolver resolver;

  void Start(std::uint32_t own_place, const Context& context) {
    place = own_place;
    const ExporterConfig& config = ConfigIn(context);
    receivers = config.receivers.InRegionOf(context.env.self(), config.regions);
    queues.resize(config.resolver ? receivers.count + (config.outer ? 1 : 0) : 1);
    if (config.resolver) resolver.Start(receivers, *config.resolver, context);
  }

  Route RouteOf(std::uint32_t queue, const Context& context) const {
    const ExporterConfig& config = ConfigIn(context);
    if (!config.resolver) return {config.queue, receivers, config.destinations, {place, queue}};
    if (queue == receivers.count) return {*config.outer, {}, config.destinations, {place, queue}};
    Route route{config.queue, {core::Number(receivers[queue]), 1}, config.destinations, {place, queue}};
    if (config.resolver->new_address) route.incarnation = resolver.addresses[queue];
    return route;
  }

  // Whether Offer would succeed at once.
  bool HasRoom(const Spans& spans, const Context& context) const {
    if (spans.empty()) return true;
    const auto fits = [&](std::uint32_t queue, const Spans& share) {
      return share.empty() || queues[queue].HasRoom(share, RouteOf(queue, context), context);
    };
    if (!RoutesFirst(context)) return fits(entrance(), spans);
    const core::List<Spans> shares = Shares(spans, context);
    bool room = !LacksExporter(shares, context);
    for (std::uint32_t member = 0; member < shares.size(); ++member) room = room && fits(member, shares[member]);
    return room;
  }
  void Offer(const Spans& spans, const Context& context, Ticket ticket = {}) {
    if (spans.empty()) return;
    if (RoutesFirst(context)) return OfferToMembers(spans, ticket, context);
    queues.back().Offer(context.Join(spans), RouteOf(entrance(), context), context, ticket);
    Relay(context);
  }

  // Lets the outer queue work. It stops before the members' queues do.
  void Relay(const Context& context) {
    if (!ConfigIn(context).outer) return;
    SendingQueue& outer = queues.back();
    outer.Relay(RouteOf(entrance(), context), context, [&](const tracing::Batch& batch, Ticket ticket) {
      OfferToMembers(tracing::Split(batch), ticket, context);
    });
    if (outer.closed && !outer.IsSending()) CloseFrom(0, context);
  }
  void Close(const Context& context) {
    CloseFrom(ConfigIn(context).outer ? entrance() : 0, context);
    Relay(context);
  }

  void Tick(const Context& context) {
    if (resolver.due > context.now) return;
    const Members before = resolver.listed;
    const core::List<std::uint32_t> addresses = resolver.addresses;
    resolver.Tick(receivers, *ConfigIn(context).resolver, context);
    for (std::uint32_t member = 0; member < receivers.count; ++member) {
      const bool moved = addresses[member] != resolver.addresses[member];
      if (moved && !ConfigIn(context).resolver->reroute)
        queues[member].DiscardAll(DiscardReason::kEndpointRemoved, RouteOf(member, context), context);
      if (moved || (resolver.listed & ~before & Only(member)) != 0) queues[member].Reopen();
    }
    for (std::uint32_t member = 0; member < receivers.count; ++member) {
      if ((resolver.listed & Only(member)) == 0) Remove(member, context);
    }
  }

 private:
  const ExporterConfig& ConfigIn(const Context& context) const { return context.tier.exporters[place]; }
  bool RoutesFirst(const Context& context) const { return ConfigIn(context).resolver && !ConfigIn(context).outer; }
  std::uint32_t entrance() const { return static_cast<std::uint32_t>(queues.size() - 1); }

  core::List<Spans> Shares(const Spans& spans, const Context& context) const {
    const RoutingKey key = ConfigIn(context).resolver->routing_key;
    if (key == RoutingKey::kShard) return RouteSpans(spans, resolver.listed);
    core::List<Spans> shares(receivers.count);
    for (const tracing::SpanRef& span : spans) {
      const std::uint32_t member = key == RoutingKey::kTrace ? resolver.ring.MemberOfTrace(span.summary().trace)
                                                             : resolver.ring.MemberOfService(span.service());
      shares[member].push_back(span);
    }
    return shares;
  }
  // The members' exporters share one id, so only the first can lock the queue's file. A span for any other fails the
  // whole request (trace_exporter.go, consumeTracesByID).
  bool LacksExporter(const core::List<Spans>& shares, const Context& context) const {
    return ConfigIn(context).members_share_file &&
           std::any_of(shares.begin() + 1, shares.end(), [](const Spans& share) { return !share.empty(); });
  }
  void OfferToMembers(const Spans& spans, Ticket ticket, const Context& context) {
    const core::List<Spans> shares = Shares(spans, context);
    if (LacksExporter(shares, context)) {
      context.Discard(tracing::Join(spans), ConfigIn(context).destinations, DiscardReason::kRefused);
      context.BeginPart(ticket);
      return context.EndPart(ticket, {DiscardReason::kRefused});
    }
    for (std::uint32_t member = 0; member < shares.size(); ++member) {
      if (shares[member].empty()) continue;
      AnnounceRoutes(shares[member], member, context);
      queues[member].Offer(context.Join(shares[member]), RouteOf(member, context), context, ticket);
    }
  }
  void AnnounceRoutes(const Spans& share, std::uint32_t member, const Context& context) const {
    if (ConfigIn(context).resolver->routing_key == RoutingKey::kService) return;
    core::Fingerprint addresses;
    for (const std::uint32_t part : {context.tier.nodes.first, place, receivers.first}) core::Absorb(addresses, part);
    core::Absorb(addresses, resolver.addresses);
    const std::uint64_t hash = addresses.Finished().low;
    for (std::size_t i = 0; i < share.size(); ++i) {
      const TraceId trace = share[i].summary().trace;
      if (i == 0 || trace != share[i - 1].summary().trace)
        context.env.Announce(facts::TraceRouted{ToFact(trace), resolver.listed, hash, member});
    }
  }

  void CloseFrom(std::uint32_t first, const Context& context) {
    for (std::uint32_t queue = first; queue < queues.size(); ++queue)
      queues[queue].Close(RouteOf(queue, context), context);
  }

  // The member's exporter shuts down once no caller waits for it (loadbalancer.go, removeExtraExporters).
  void Remove(std::uint32_t member, const Context& context) {
    const Route route = RouteOf(member, context);
    SendingQueue& queue = queues[member];
    if (ConfigIn(context).resolver->reroute) {
      queue.Evacuate(route, context,
                     [&](const tracing::Batch& batch) { OfferToMembers(tracing::Split(batch), {}, context); });
    } else if (route.config.persistent) {
      queue.DiscardAll(DiscardReason::kEndpointRemoved, route, context);
    } else if (!route.config.caller_waits() && queue.blocked.empty()) {
      queue.Close(route, context, DiscardReason::kEndpointRemoved);
    }
  }
};

}  // namespace collector::inline shipped::tiers
