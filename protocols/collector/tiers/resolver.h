// Resolver: a balancer's list of ready members. The list can be stale, and can differ between balancers.
//
// It models DNS backed by readiness probes. Once per `interval`, the balancer probes every member up to three times.
// The members that answer within `timeout` form the new list. If none answers, the old list is kept, as after a failed
// lookup.
#pragma once

#include <cstdint>

#include "protocols/collector/tiers/context.h"

namespace collector::inline shipped::tiers {

struct Resolver {
  static constexpr std::uint32_t kProbes = 3;  // Kubernetes' failureThreshold

  Members listed{};
  Members answered{};
  std::uint64_t round{};
  std::uint32_t probes{};  // sent in this round
  core::LocalTime due = kNever;

  void Start(Nodes members, const ResolverConfig& config, const Context& context) {
    listed = AllOf(members);
    if (!config.fixed) due = context.now + context.DrawUpTo(config.interval);
  }

  void On(core::NodeId from, const Ready& m, Nodes members) {
    if (m.round == round && members.Contains(from)) answered |= Only(members.MemberOf(from));
  }

  void Tick(Nodes members, const ResolverConfig& config, const Context& context) {
    if (probes == kProbes) {
      *this = {.listed = answered != 0 ? answered : listed, .due = context.now + config.interval - config.timeout};
      return;
    }
    if (probes++ == 0) round = context.NewNumber();
    for (std::uint32_t member = 0; member < members.count; ++member) {
      if ((answered & Only(member)) == 0) context.Send(members[member], {Probe{round}});
    }
    due = context.now + config.timeout / kProbes;
  }
};

}  // namespace collector::inline shipped::tiers
