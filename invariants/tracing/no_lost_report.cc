// No lost report: a replica's record of a trace includes every report that the replica has merged into it.
//
// Last-writer-wins replicas also agree, but on a trace that lacks the concurrent reports.
#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/span_ledger.h"

namespace invariants::no_lost_report {
namespace {

struct NoLostReport {
  ByNode<core::FingerprintMap<std::uint64_t>> merged;  // by trace

  Ruling On(core::NodeId node, const facts::ReplicaStarted&) {
    merged[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::ReportMerged& f, const LogViews& logs) {
    const facts::TraceId trace = logs.ledger().TraceOf(f.content);
    const std::uint64_t reports = ++merged[node][core::FingerprintOf(trace)];
    if (f.reports == reports) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " has merged ", reports, " reports of ", TraceText(trace),
                                      ", but its record includes ", f.reports));
  }
};

void Tell(Story& story, std::uint64_t reports) {
  story(3, facts::ReplicaStarted{});
  story(3, facts::ReportMerged{.content = {1, 1}, .stamp = 1, .reports = 1});
  story(3, facts::ReportMerged{.content = {2, 2}, .stamp = 2, .reports = reports});
}
void Accepted(Story& story) { Tell(story, 2); }
void Rejected(Story& story) { Tell(story, 1); }
REGISTER_INVARIANT("no-lost-report", NoLostReport,
                   "a replica's record of a trace includes every report that it has merged",
                   "Shapiro et al., Conflict-free Replicated Data Types (merge is an upper bound)",
                   facts::ReplicaStarted, facts::ReportMerged);

}  // namespace
}  // namespace invariants::no_lost_report
