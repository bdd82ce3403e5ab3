// Trace affinity: balancers with the same list of members send a trace to the same member of that list.
// atomic-decision notices a split trace only if the samplers disagree about it. Different lists promise nothing.
//
// Memory is bounded: a route is forgotten when another takes its slot. The spans of a trace arrive close together.
#include <cstddef>
#include <cstdint>
#include <utility>

#include "invariants/invariant.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::trace_affinity {
namespace {

struct TraceAffinity {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no balancer routed a trace by its id";
  static constexpr std::size_t kSlots = 4096;

  struct Route {
    core::Fingerprint key;  // of the trace and the list
    core::NodeId balancer{};
    std::uint32_t member{};
  };
  core::List<Route> routes;

  Ruling On(core::NodeId node, const facts::TraceRouted& f) {
    if ((f.listed >> f.member & 1) == 0)
      return Ruling::Broken(node, " routes the trace ", f.trace, " to member ", f.member, ", which is not on its list");
    routes.resize(kSlots);
    const core::Fingerprint key = core::FingerprintOf(std::pair(f.trace, std::pair(f.listed, f.addresses)));
    const Route before = std::exchange(routes[key.low % kSlots], {key, node, f.member});
    if (before.key != key || before.member == f.member) return Ruling::Fine();
    return Ruling::Broken(node, " routes the trace ", f.trace, " to member ", f.member, ", but ", before.balancer,
                          " routed it to member ", before.member, " of the same list");
  }
};

void RouteElsewhere(Story& story, std::uint64_t listed) {
  story(3, facts::TraceRouted{{0, 1}, 0b011, 0, 0});
  story(4, facts::TraceRouted{{0, 1}, listed, 0, 1});
}
void Accepted(Story& story) { RouteElsewhere(story, 0b110); }
void Rejected(Story& story) { RouteElsewhere(story, 0b011); }
REGISTER_INVARIANT("trace-affinity", TraceAffinity,
                   "balancers with the same list of members route a trace to the same member of that list",
                   "OpenTelemetry Collector contrib, load-balancing exporter (routing_key)", facts::TraceRouted);

}  // namespace
}  // namespace invariants::trace_affinity
