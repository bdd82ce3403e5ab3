// Fresh routing: a balancer's list follows the ready members within its resolver's interval. trace-affinity compares
// routes only with the balancer's own list.
#include <chrono>

#include "invariants/invariant.h"
#include "protocols/core/facts/witness_facts.h"

namespace invariants::fresh_routing {
namespace {

struct FreshRouting {
  static constexpr Traits kTraits = kBackstop;
  static constexpr std::string_view kNoOccasion = "no balancer routed a span";

  static Ruling On(core::NodeId node, const facts::RouteSeen& f) {
    if (f.stale <= f.interval) return Ruling::Fine();
    return Ruling::Broken(node, f.listed ? " routes spans to " : " leaves out ", f.member,
                          f.listed ? ", which has not been ready for " : ", which has been ready for ", f.stale,
                          "; its resolver's interval is ", f.interval);
  }
};

void RouteAfter(Story& story, int seconds) {
  story(3, facts::RouteSeen{core::NodeId{4}, true, std::chrono::seconds(seconds), std::chrono::seconds(5)});
}
void Accepted(Story& story) { RouteAfter(story, 5); }
void Rejected(Story& story) { RouteAfter(story, 6); }

REGISTER_INVARIANT("fresh-routing", FreshRouting,
                   "a balancer's list follows the ready members within its resolver's interval",
                   "OpenTelemetry Collector contrib, load-balancing exporter (resolver)", facts::RouteSeen);

}  // namespace
}  // namespace invariants::fresh_routing
