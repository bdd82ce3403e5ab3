// Resolver: a balancer's list of ready members (opentelemetry-collector-contrib,
// loadbalancingexporter/resolver_dns.go).
//
// It asks the name service once per `interval`, so the list can be stale, and can differ between balancers. A partition
// between a balancer and a member removes nobody. If no member is ready, the lookup fails and the old list is kept.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "protocols/collector/tiers/context.h"
#include "protocols/collector/tiers/hash_ring.h"

namespace collector::inline shipped::tiers {

struct Resolver {
  Members listed{};
  core::LocalTime due = kNever;
  core::List<std::uint32_t> addresses{};  // by member: the incarnation that got the listed address
  HashRing ring{};

  void Start(Nodes members, const ResolverConfig& config, const Context& context) {
    addresses.resize(members.count);
    Tick(members, config, context);
    if (listed == 0) Adopt(AllOf(members), members, config);
    if (!config.fixed) due = context.now + context.DrawUpTo(config.interval);
  }

  void Tick(Nodes members, const ResolverConfig& config, const Context& context) {
    const core::LocalTime joins{config.scale_out_at};
    due = context.now + config.interval;
    if (config.fixed) due = context.now < joins ? joins : kNever;
    Members ready{};
    bool moved = false;
    for (std::uint32_t member = 0; member < members.count; ++member) {
      const core::Peer peer = config.fixed ? core::Peer{} : context.PeerAt(members[member]);
      if (!peer.ready || (context.now < joins && core::Number(members[member]) >= config.first_added)) continue;
      ready |= Only(member);
      if (config.new_address) moved |= std::exchange(addresses[member], peer.incarnation) != peer.incarnation;
    }
    if (ready != 0 && (ready != listed || moved)) Adopt(ready, members, config);
  }

 private:
  void Adopt(Members ready, Nodes members, const ResolverConfig& config) {
    listed = ready;
    core::Map<std::string, std::uint32_t> names;
    for (std::uint32_t member = 0; member < members.count; ++member) {
      if ((listed & Only(member)) == 0) continue;
      const bool named = member < config.hostnames.size();
      names[named ? config.hostnames[member] : core::Texts("10.0.", addresses[member], ".", member + 1)] = member;
    }
    ring = HashRing::Of(names);
  }
};

}  // namespace collector::inline shipped::tiers
