// Stamped once: a replica stamps a span at most once for each export that brought it.
//
// A span from another replica therefore keeps its stamp. With a new stamp it would look new to its sender, and would
// bounce between the regions forever.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/node_set.h"
#include "protocols/core/fingerprint_map.h"

namespace invariants::stamped_once {
namespace {

struct StampedOnce {
  NodeSet replicas;
  ByNode<core::FingerprintMap<std::uint64_t>> unstamped;  // arrivals, by span
  core::FingerprintMap<core::None> stamps;

  Ruling On(core::NodeId node, const facts::ReplicaStarted&) {
    replicas.Insert(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanCarried& f) {
    if (replicas.Contains(node)) ++unstamped[node][f.content];
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ReportMerged& f) {
    const bool fresh = stamps.TryEmplace(core::FingerprintOf(f.stamp)).second;
    if (!fresh || unstamped[f.stamped_by][f.content]-- > 0) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " has the span ", f.content, " under a new stamp of ", f.stamped_by,
                                      ", without a new export to that node"))
        .With({.span = f.content});
  }
};

void Tell(Story& story, std::uint32_t second) {
  story(3, facts::ReplicaStarted{});
  story(3, facts::SpanCarried{{1, 1}});
  story(3, facts::ReportMerged{{1, 1}, 3, core::NodeId{3}});
  story(4, facts::ReportMerged{{1, 1}, second, core::NodeId{second}});
}
void Accepted(Story& story) { Tell(story, 3); }
void Rejected(Story& story) { Tell(story, 4); }
REGISTER_INVARIANT("stamped-once", StampedOnce,
                   "only an export creates a new stamp, so replication between regions terminates",
                   "Petersen et al., Flexible Update Propagation for Weakly Consistent Replication (accept-stamps)",
                   facts::ReplicaStarted, facts::ReportMerged, facts::SpanCarried);

}  // namespace
}  // namespace invariants::stamped_once
