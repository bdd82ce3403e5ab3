// Acknowledged is delivered: a span that a durable tier has acknowledged reaches every destination downstream of that
// tier.
//
// The span may instead be sampled out, or rejected in a partial success. tiers-drain checks the spans that are in
// flight at the end.
//
// The violation is the event that ends the last copy. A crashed collector keeps its copies until it restarts without
// them. A span that no collector holds may still arrive: a packet may carry it, or a backend may commit an export that
// its sender has given up. Such a span stays a suspect until that is ruled out.
#include <algorithm>
#include <chrono>

#include "invariants/invariant.h"
#include "invariants/node_set.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"

namespace invariants::acknowledged_is_delivered {
namespace {

constexpr ViolationKind kLost;

struct AcknowledgedIsDelivered {
  static constexpr Traits kTraits = kOfHealedCore;
  using OptionalFacts = std::variant<facts::SpanDiscarded, facts::SpanForwarded, facts::SpanDropped,
                                     facts::SpanConfirmed, facts::CollectorStarted, facts::Crashed>;

  NodeSet durable;
  Column promised;                                    // destinations, by span
  core::Map<std::uint32_t, core::TrueTime> suspects;  // spans without a copy, and since when
  core::TrueTime alarm = core::TrueTime::max();

  Ruling On(core::NodeId node, const facts::DeliveryPromised&) {
    durable.Insert(node);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanAccepted& f, const LogViews& logs) {
    if (logs.ledger().last_was_possible && f.acknowledged && durable.Contains(node))
      promised.Set(logs.ledger().span(), promised[logs.ledger().span()] | f.destinations);
    return Ruling::Noted();
  }
  // A copy ends.
  template <class F>
  requires requires(const F& f) { f.content; }
  Ruling On(core::NodeId /*node*/, const F& /*f*/, const LogViews& logs,
            core::TrueTime now) requires(!std::is_same_v<F, facts::SpanAccepted>) {
    Suspect(logs.ledger().span(), logs.ledger(), now);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId /*node*/, const facts::CollectorStarted& /*f*/, const LogViews& logs, core::TrueTime now) {
    return SuspectAll(logs.ledger(), now);
  }
  Ruling On(core::NodeId node, const facts::Crashed& /*f*/, const LogViews& logs, core::TrueTime now) {
    return logs.ledger().collectors.Contains(node) ? Ruling::Noted() : SuspectAll(logs.ledger(), now);
  }

  Ruling On(core::NodeId /*nobody*/, const facts::Health& health, const LogViews& logs, core::TrueTime now) {
    constexpr std::chrono::milliseconds kBetweenLooks{100};
    const SpanLedger& ledger = logs.ledger();
    core::EraseIf(suspects, [&](const auto& suspect) { return LostFor(suspect.first, ledger) == 0; });
    alarm = suspects.empty() ? core::TrueTime::max() : now + kBetweenLooks;
    if (suspects.empty()) return Ruling::Noted();
    SpanSet in_flight;
    health.for_each_span_in_flight([&](const core::Fingerprint& content) {
      if (const std::uint32_t span = ledger.index().Find(content); span != Numbering::kNone) in_flight.Mark(span);
    });
    std::uint64_t lost = 0;
    Loss first;
    for (const auto& [span, since] : suspects) {
      const bool has_waited = health.is_calm && health.spread_within > core::Duration{} &&
                              now >= std::max(since, health.since) + health.spread_within;
      if (in_flight.Has(span) || MayReappear(span, has_waited, health, logs)) continue;
      if (lost++ == 0) first = {span, LostFor(span, ledger)};
    }
    return lost == 0 ? Ruling::Noted() : Lost(lost, first, ledger);
  }

  std::vector<Ruling> AtEnd(const LogViews& logs) const {
    std::uint32_t kept = 0, broken = 0, in_flight = 0;
    Loss first;
    promised.ForEach([&](std::uint32_t number, std::uint64_t destinations) {
      const SpanLedger::Span& span = *logs.ledger().spans.Peek(number);
      ForEachDestination(static_cast<facts::Destinations>(destinations), [&](facts::Destinations destination) {
        const SpanLedger::Fate fate = span.FateAt(destination);
        kept += fate == SpanLedger::Fate::kStored || fate == SpanLedger::Fate::kSampledOut;
        in_flight += fate == SpanLedger::Fate::kInFlight;
        if (IsLost(span, destination) && broken++ == 0) first = {number, destination};
      });
    });
    std::vector<Ruling> rulings;
    rulings.push_back(broken == 0 ? Ruling::Fine(kept) : Lost(broken, first, logs.ledger()));
    if (in_flight > 0) rulings.push_back(JudgeInFlight(in_flight, kept + broken + in_flight));
    return rulings;
  }

 private:
  struct Loss {
    std::uint32_t span{};
    facts::Destinations destination{};
  };

  static Ruling Lost(std::uint64_t spans, Loss first, const SpanLedger& ledger) {
    return Ruling::Broken(
               core::Texts("a durable tier acknowledged ", spans, spans == 1 ? " span" : " spans",
                           " that never arrived; ", ledger.spans.DescribeLoss(first.span, first.destination)),
               kLost)
        .With({.span = ledger.index().ContentOf(first.span)});
  }
  static bool IsLost(const SpanLedger::Span& span, facts::Destinations destination) {
    return span.FateAt(destination) == SpanLedger::Fate::kLost &&
           span.LastLoss(destination).reason != facts::DiscardReason::kRejected;
  }
  // A promised destination for which the span has no copy; 0: none.
  [[nodiscard]] facts::Destinations LostFor(std::uint32_t span, const SpanLedger& ledger) const {
    const SpanLedger::Span* const entry = ledger.spans.Peek(span);
    facts::Destinations lost = 0;
    ForEachDestination(static_cast<facts::Destinations>(promised[span]), [&](facts::Destinations destination) {
      if (lost == 0 && entry != nullptr && IsLost(*entry, destination)) lost = destination;
    });
    return lost;
  }
  void Suspect(std::uint32_t span, const SpanLedger& ledger, core::TrueTime now) {
    if (LostFor(span, ledger) == 0) return;
    suspects[span] = now;
    alarm = now;
  }
  // A collector announces the spans on its disk in the same event.
  Ruling SuspectAll(const SpanLedger& ledger, core::TrueTime now) {
    promised.ForEach([&](std::uint32_t span, std::uint64_t /*destinations*/) {
      if (!suspects.contains(span)) Suspect(span, ledger, now);
    });
    return Ruling::Noted();
  }

  // Whether a node that has received the span may still announce it. Replicas of a store also exchange spans unseen.
  [[nodiscard]] bool MayReappear(std::uint32_t span, bool has_waited, const facts::Health& health,
                                 const LogViews& logs) const {
    const SpanLedger& ledger = logs.ledger();
    const facts::Destinations destination = LostFor(span, ledger);
    if (ledger.spans.Peek(span)->LastLoss(destination).reason == facts::DiscardReason::kDiskLost && !has_waited)
      return true;
    const core::List<SpanSet>& carried = ledger.index().carried();
    for (std::uint32_t node = 0; node < carried.size(); ++node) {
      if (!carried[node].Has(span)) continue;
      const bool may_commit = node < health.members && destination == facts::kBackend && !logs.store_is_shared();
      if (may_commit ? !has_waited : health.may_hide_spans(core::NodeId{node})) return true;
    }
    return false;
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
