// Acknowledged is delivered: a span that a durable tier has acknowledged reaches every destination downstream of that
// tier.
//
// The span may instead be sampled out, or rejected in a partial success. The check runs at the end, since a crashed
// collector may still find the span on its disk. tiers-drain checks the spans that are in flight at the end.
#include "invariants/invariant.h"
#include "invariants/node_set.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::acknowledged_is_delivered {
namespace {

struct AcknowledgedIsDelivered {
  NodeSet durable;
  Column promised;  // destinations, by span

  Ruling On(core::NodeId node, const facts::DeliveryPromised&) {
    durable.Insert(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanAccepted& f, const LogViews& logs) {
    if (logs.ledger().last_was_possible && f.acknowledged && durable.Contains(node))
      promised.Set(logs.ledger().span(), promised[logs.ledger().span()] | f.destinations);
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) const {
    std::uint32_t kept = 0, broken = 0, in_flight = 0;
    std::string first;
    promised.ForEach([&](std::uint32_t number, std::uint64_t destinations) {
      const SpanLedger::Span& span = *logs.ledger().spans.Peek(number);
      ForEachDestination(static_cast<facts::Destinations>(destinations), [&](facts::Destinations destination) {
        const SpanLedger::Fate fate = span.FateAt(destination);
        kept += fate == SpanLedger::Fate::kStored || fate == SpanLedger::Fate::kSampledOut;
        in_flight += fate == SpanLedger::Fate::kInFlight;
        if (fate != SpanLedger::Fate::kLost || span.LastLoss(destination).reason == facts::DiscardReason::kRejected)
          return;
        if (broken++ == 0) first = logs.ledger().spans.DescribeLoss(number, destination);
      });
    });
    std::vector<Ruling> rulings;
    rulings.push_back(broken == 0 ? Ruling::Fine(kept)
                                  : Ruling::Broken(core::Texts("a durable tier acknowledged ", broken,
                                                               " spans that never arrived; ", first)));
    if (in_flight > 0) rulings.push_back(JudgeInFlight(in_flight, kept + broken + in_flight));
    return rulings;
  }
};

void Tell(Story& story, bool stored) {
  story(3, facts::DeliveryPromised{});
  story(3, facts::CollectorStarted{0, facts::kBackend});
  story(4, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(3, facts::SpanAccepted{{1, 1}, facts::kBackend, true});
  story(4, facts::SpanConfirmed{{1, 1}});
  if (stored) story(0, facts::SpanStored{{1, 1}, {0, 1}, 1, 0});
  story(3, facts::Crashed{});
  story(3, facts::CollectorStarted{0, facts::kBackend});
  story.AtEnd();
}
void Accepted(Story& story) { Tell(story, true); }
void Rejected(Story& story) { Tell(story, false); }
REGISTER_INVARIANT("acknowledged-is-delivered", AcknowledgedIsDelivered,
                   "a span that a durable tier acknowledged reaches every destination, unless it is sampled out",
                   "OpenTelemetry Collector, exporterhelper (persistent queue), issues 7460 and 12443",
                   facts::DeliveryPromised, facts::SpanAccepted);

}  // namespace
}  // namespace invariants::acknowledged_is_delivered
