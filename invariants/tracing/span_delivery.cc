// Span delivery: the share of spans that applications drop, and that never arrive, is at most the scenario's limit.
//
// An application drops a span if its queue is full, if it gives up an export, or if it crashes. The span is no loss if
// an attempt has reached the next hop, even after its sender stopped waiting. If lost disks then destroy it, the
// account of the run tells so afterwards.
//
// If the limit is zero, a span that was never sent ends the run at once. All else is checked at the end, since an
// export may still be on its way. A large share of the early spans may also be a small share of all.
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/invariant.h"
#include "invariants/settle_time.h"
#include "invariants/span_ledger.h"
#include "invariants/span_set.h"
#include "protocols/core/facts/account_facts.h"
#include "protocols/core/params.h"
#include "protocols/core/pool.h"
#include "protocols/core/text.h"

namespace invariants::span_delivery {
namespace {

std::string_view ReasonOf(facts::DropReason reason) {
  constexpr std::array<std::string_view, 5> kReasons{"its queue was full", "it had tried for too long",
                                                     "the span was rejected", "it had to stop",
                                                     "the export was refused for good"};
  return kReasons[static_cast<std::size_t>(reason)];
}

constexpr std::uint32_t kAll = 1'000'000'000;

struct SpanDelivery {
  static constexpr Traits kTraits = kOfHealedCore | kOfLosses;
  using OptionalFacts = std::variant<facts::SpanAccepted, facts::SpanAcknowledged, facts::SpanStored,
                                     facts::StoreEmptied, facts::LossesCounted>;

  struct Drop {
    core::Fingerprint content;
    std::uint32_t span{};
    core::NodeId application{};
    std::optional<facts::DropReason> reason;  // none: a crash
  };

  facts::LossesAllowed limit{kAll};
  SpanSet emitted;
  SpanSet taken;           // acknowledged by the cluster, or accepted by a tier
  ByNode<SpanSet> stores;  // a node may hold a span that it never acknowledged
  ByNode<SpanSet> held;    // by application
  SpanSet dropped;
  core::List<Drop> unsettled;  // with a limit of zero: drops of spans that had not arrived yet

  Ruling On(core::NodeId, const facts::LossesAllowed& f) {
    limit = f;
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanEmitted&, const LogViews& logs) {
    emitted.Mark(logs.ledger().span());
    return Mark(held[node], logs);
  }
  Ruling On(core::NodeId /*node*/, const facts::SpanAccepted& /*f*/, const LogViews& logs) { return Mark(taken, logs); }
  Ruling On(core::NodeId /*node*/, const facts::SpanAcknowledged& /*f*/, const LogViews& logs) {
    return Mark(taken, logs);
  }
  Ruling On(core::NodeId node, const facts::SpanStored& /*f*/, const LogViews& logs) {
    return Mark(stores[logs.StoreOf(node)], logs);
  }
  std::optional<std::uint32_t> TakeWhole(core::NodeId node, const StoredRun& run, const LogViews& logs) {
    stores[logs.StoreOf(node)].MarkAll(run.words);
    return 0;
  }
  Ruling On(core::NodeId node, const facts::StoreEmptied& /*f*/) {
    stores[node] = {};
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::SpanConfirmed&, const LogViews& logs) {
    held[node].Remove(logs.ledger().span());
    taken.Mark(logs.ledger().span());
    return Ruling::Fine();
  }
  Ruling On(core::NodeId node, const facts::SpanDropped& f, const LogViews& logs) {
    const Drop drop{f.content, logs.ledger().span(), node, f.reason};
    held[node].Remove(drop.span);
    dropped.Mark(drop.span);
    if (limit.parts_per_billion > 0 || HasArrived(drop.span)) return Ruling::Noted();
    const bool is_final = f.reason == facts::DropReason::kQueueFull || f.reason == facts::DropReason::kRejected;
    if (is_final || !limit.awaits_late_spans) return NoLossAllowed(drop, 1);
    unsettled.push_back(drop);
    return Ruling::Noted();
  }
  Ruling On(core::NodeId node, const facts::Crashed&, const LogViews& logs) {
    if (!logs.store_is_shared()) stores[node] = {};
    const SpanSet lost = std::exchange(held[node], {});
    dropped.Add(lost);
    if (limit.parts_per_billion > 0) return Ruling::Noted();
    const std::size_t before = unsettled.size();
    lost.ForEach([&](std::uint32_t span) {
      if (!HasArrived(span)) unsettled.push_back({logs.ledger().index().ContentOf(span), span, node, std::nullopt});
    });
    if (limit.awaits_late_spans || unsettled.size() == before) return Ruling::Noted();
    return NoLossAllowed(unsettled[before], unsettled.size() - before);
  }
  static Ruling On(core::NodeId /*nobody*/, const facts::LossesCounted& f) {
    const std::uint64_t most = f.allowed_per_billion * f.emitted / kAll;
    if (f.lost + f.unknown + f.in_flight <= most) return Ruling::Fine();
    if (f.lost <= most && f.unknown == 0) return JudgeInFlight(f.in_flight, f.emitted);
    if (f.lost <= most)
      return Ruling::Undecided(core::Texts(f.unknown, " of ", f.emitted, " spans were not audited, and may be lost"));
    return Ruling::Broken(core::Texts(f.lost, " of ", f.emitted,
                                      " spans were lost, counting the cluster's own losses; the scenario allows ",
                                      core::FormatPartsPerBillion(f.allowed_per_billion)));
  }
  std::vector<Ruling> AtEnd() const {
    std::vector<Ruling> rulings;
    if (emitted.Count() > 0) rulings.push_back(JudgeShare());
    return rulings;
  }

 private:
  static Ruling Mark(SpanSet& spans, const LogViews& logs) {
    spans.Mark(logs.ledger().span());
    return Ruling::Noted();
  }
  [[nodiscard]] bool HasArrived(std::uint32_t span) const {
    return taken.Has(span) ||
           std::ranges::any_of(stores.values, [span](const SpanSet& store) { return store.Has(span); });
  }
  [[nodiscard]] std::uint64_t CountAbsent(SpanSet spans) const {
    spans.Subtract(taken);
    for (const SpanSet& store : stores.values) spans.Subtract(store);
    return spans.Count();
  }
  // `spans`: those that a crash has lost.
  static Ruling NoLossAllowed(const Drop& drop, std::uint64_t spans) {
    const std::string what = drop.reason ? " dropped a span, since " + std::string(ReasonOf(*drop.reason))
                                         : " crashed with " + std::to_string(spans) + " spans that were not stored yet";
    return Ruling::Broken(core::Text(drop.application) + what + "; the scenario allows no loss");
  }
  [[nodiscard]] Ruling JudgeShare() const {
    const auto is_lost = [this](const Drop& drop) { return !HasArrived(drop.span); };
    if (const auto first = std::ranges::find_if(unsettled, is_lost); first != unsettled.end()) {
      const auto spans = std::count_if(first, unsettled.end(), [&](const Drop& drop) {
        return drop.application == first->application && !drop.reason && is_lost(drop);
      });
      return NoLossAllowed(*first, static_cast<std::uint64_t>(spans)).With({.span = first->content});
    }
    const std::uint64_t all = emitted.Count(), lost = CountAbsent(dropped);
    if (lost * kAll > limit.parts_per_billion * all) {
      return Ruling::Broken(std::to_string(lost) + " of " + std::to_string(all) +
                            " spans were dropped; the scenario allows " +
                            core::FormatPartsPerBillion(limit.parts_per_billion));
    }
    std::uint64_t in_flight = 0;
    for (const SpanSet& spans : held.values) in_flight += CountAbsent(spans);
    return (lost + in_flight) * kAll > limit.parts_per_billion * all ? JudgeInFlight(in_flight, all) : Ruling::Fine();
  }
};

void TellDropped(Story& story, std::uint64_t emitted, std::uint64_t dropped) {
  story(0, facts::LossesAllowed{500'000'000});
  for (std::uint64_t i = 1; i <= emitted; ++i) {
    story(6, facts::SpanEmitted{{i, i}, {0, 1}, i, 0});
    if (i <= dropped) story(6, facts::SpanDropped{{i, i}, facts::DropReason::kQueueFull});
    if (i > dropped) story(6, facts::SpanConfirmed{{i, i}});
  }
  story.AtEnd();
}
void Accepted(Story& story) { TellDropped(story, 4, 2); }
void Rejected(Story& story) { TellDropped(story, 4, 3); }
REGISTER_INVARIANT("span-delivery", SpanDelivery,
                   "the share of spans that applications drop or lost disks destroy is at most the scenario's limit",
                   "OTLP specification, failures (dropped data is counted), with the scenario's own limit",
                   facts::LossesAllowed, facts::SpanEmitted, facts::SpanConfirmed, facts::SpanDropped, facts::Crashed);

}  // namespace
}  // namespace invariants::span_delivery
