// End-to-end delivery: the share of spans lost on the way to each destination is at most the scenario's limit.
//
// Losses in applications and in all tiers count together. A span that is sampled out is not lost.
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"
#include "protocols/core/facts/tier_facts.h"
#include "protocols/core/params.h"

namespace invariants::end_to_end_delivery {
namespace {

struct EndToEndDelivery {
  static constexpr Traits kTraits = kOfHealedCore | kOfLosses;
  std::uint32_t allowed{};  // parts per billion

  static Ruling On(core::NodeId, const facts::CollectorStarted&) { return Ruling::Noted(); }
  Ruling On(core::NodeId, const facts::LossesAllowed& f) {
    allowed = f.parts_per_billion;
    return Ruling::Noted();
  }
  std::vector<Ruling> AtEnd(const LogViews& logs) const {
    const SpanLedger& ledger = logs.ledger();
    std::vector<Ruling> rulings;
    ForEachDestination(ledger.all,
                       [&](facts::Destinations destination) { rulings.push_back(Judge(ledger, destination)); });
    return rulings;
  }

 private:
  Ruling Judge(const SpanLedger& ledger, facts::Destinations destination) const {
    const auto emitted = static_cast<std::uint32_t>(ledger.spans.size());
    std::uint64_t lost = 0, in_flight = 0;
    ledger.spans.ForEachRecord([&](const SpanLedger::Span& span, std::uint64_t count) {
      const SpanLedger::Fate fate = span.FateAt(destination);
      if (fate == SpanLedger::Fate::kInFlight) in_flight += count;
      if (fate == SpanLedger::Fate::kLost) lost += count;
    });
    const std::uint64_t most = std::uint64_t{allowed} * emitted / 1'000'000'000;
    if (lost + in_flight <= most) return Ruling::Fine(emitted);
    if (lost <= most) return JudgeInFlight(in_flight, emitted);
    const auto [content, span] = FirstLost(ledger, destination);
    return Ruling::Broken(core::Texts(lost, " of ", emitted, " spans were lost, and the scenario allows ",
                                      core::FormatPartsPerBillion(allowed), "; ",
                                      span.DescribeLoss(content, destination)))
        .With({.span = content});
  }
  static std::pair<core::Fingerprint, SpanLedger::Span> FirstLost(const SpanLedger& ledger,
                                                                  facts::Destinations destination) {
    for (const auto& entry : ledger.spans) {
      if (entry.second.FateAt(destination) == SpanLedger::Fate::kLost) return entry;
    }
    return {};
  }
};

void Tell(Story& story, facts::DiscardReason reason) {
  story(0, facts::LossesAllowed{10'000'000});
  story(3, facts::CollectorStarted{0, facts::kBackend});
  story(4, facts::SpanEmitted{{1, 1}, {0, 1}, 1, 0});
  story(3, facts::SpanAccepted{{1, 1}, facts::kBackend, true});
  story(4, facts::SpanConfirmed{{1, 1}});
  story(3, facts::SpanDiscarded{{1, 1}, facts::kBackend, reason});
  story.AtEnd();
}
void Accepted(Story& story) { Tell(story, facts::DiscardReason::kSampledOut); }
void Rejected(Story& story) { Tell(story, facts::DiscardReason::kGaveUp); }
REGISTER_INVARIANT("end-to-end-delivery", EndToEndDelivery,
                   "the share of spans lost in applications and tiers together is at most the scenario's limit",
                   "OTLP specification, failures (dropped data is counted), with the scenario's own limit",
                   facts::CollectorStarted, facts::LossesAllowed);

}  // namespace
}  // namespace invariants::end_to_end_delivery
