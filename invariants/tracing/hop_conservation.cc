// Hop conservation: every span that entered a collector is still there, was acknowledged by the next hop, or was
// discarded with a reason. A crash loses the spans that were only in memory.
//
// A collector accepts only spans that an application emitted and a delivered message brought. After each step it
// announces how many spans it holds, and the invariant compares that with its own count.
#include "invariants/invariant.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::hop_conservation {
namespace {

struct HopConservation {
  ByNode<Column> acknowledged_by;
  Column acknowledged;  // by any collector of a tier

  template <class F>
  Ruling On(core::NodeId node, const F& f, const LogViews& logs) {
    return JudgeEntry(node, f, logs);
  }
  static Ruling On(core::NodeId, const facts::SpanCarried&, const LogViews&) { return Ruling::Noted(); }
  Ruling On(core::NodeId node, const facts::SpanAcknowledged&, const LogViews& logs) {
    acknowledged_by[node].Mark(logs.ledger().span());
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanAccepted& f, const LogViews& logs) {
    const SpanIndex& index = logs.ledger().index();
    if (!index.WasCarriedTo(node)) return Ruling::Broken(node, " holds a span that no message brought it");
    if (f.acknowledged) {
      acknowledged_by[node].Mark(index.span());
      acknowledged.Mark(index.span());
    }
    return JudgeEntry(node, f, logs);
  }
  Ruling On(core::NodeId node, const facts::SpanForwarded& f, const LogViews& logs) {
    if (core::Number(f.to) < acknowledged_by.values.size() && acknowledged_by[f.to].Has(logs.ledger().span()))
      return JudgeEntry(node, f, logs);
    return Ruling::Broken(core::Texts(node, " gave up its copy of a span that ", f.to, " has not acknowledged"));
  }
  Ruling On(core::NodeId node, const facts::SpanConfirmed& f, const LogViews& logs) {
    if (acknowledged.Has(logs.ledger().span())) return JudgeEntry(node, f, logs);
    return Ruling::Broken(core::Texts(node, " gave up its copy of a span that no collector has acknowledged"));
  }
  static Ruling On(core::NodeId node, const facts::CollectorLevel& f, const LogViews& logs) {
    const std::uint64_t owed = logs.ledger().OwedBy(node);
    if (owed == f.owed) return Ruling::Fine();
    return Ruling::Broken(core::Texts(node, " holds ", f.owed, " spans, but has accepted ", owed,
                                      " that it has neither forwarded nor discarded"));
  }

 private:
  template <class F>
  static Ruling JudgeEntry(core::NodeId node, const F&, const LogViews& logs) {
    if (logs.ledger().last_was_possible) return Ruling::Noted();
    return Ruling::Broken(core::Texts(node, " announces ", core::TypeName<F>(),
                                      " of a span that it does not hold, or that no application emitted"));
  }
};

void Tell(Story& story, std::uint64_t owed) {
  story(3, facts::SpanCarried{{1, 1}});
  story(3, facts::CollectorStarted{0, facts::kBackend});
  story(4, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(3, facts::SpanAccepted{{1, 1}, facts::kBackend, true});
  story(3, facts::CollectorLevel{.owed = owed});
}
void Accepted(Story& story) { Tell(story, 1); }
void Rejected(Story& story) { Tell(story, 0); }
REGISTER_INVARIANT("hop-conservation", HopConservation,
                   "each span at a collector is held, acknowledged by the next hop, or discarded with a reason",
                   "OTLP specification, protocol details (acknowledgement per hop) and failures",
                   facts::CollectorStarted, facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped,
                   facts::SpanAccepted, facts::SpanForwarded, facts::SpanDiscarded, facts::SpanFiled,
                   facts::ReportMerged, facts::Crashed, facts::SpanCarried, facts::SpanAcknowledged,
                   facts::CollectorLevel);

}  // namespace
}  // namespace invariants::hop_conservation
