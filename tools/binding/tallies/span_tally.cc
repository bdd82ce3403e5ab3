#include "tools/binding/tallies/span_tally.h"

#include <algorithm>
#include <utility>

#include "invariants/answer_view.h"
#include "invariants/span_ledger.h"

namespace tools {
namespace {

invariants::SpanSet UnionOf(const auto& stores) {
  invariants::SpanSet all;
  for (const invariants::SpanSet& store : stores) all.Add(store);
  return all;
}

std::optional<core::Fingerprint> MissingPartOfTrace(const invariants::SpanSet& lost, const invariants::SpanSet& arrived,
                                                    const invariants::SpanIndex& index) {
  invariants::SpanSet traces;
  arrived.ForEach([&](std::uint32_t span) {
    if (!lost.Has(span) && index.TraceOf(span) != invariants::Numbering::kNone) traces.Mark(index.TraceOf(span));
  });
  std::optional<core::Fingerprint> first;
  lost.ForEach([&](std::uint32_t span) {
    if (!first && traces.Has(index.TraceOf(span))) first = index.ContentOf(span);
  });
  return first;
}

}  // namespace

SpanTally::SpanTally() = default;
SpanTally::SpanTally(const SpanTally&) = default;
SpanTally& SpanTally::operator=(const SpanTally&) = default;
SpanTally::~SpanTally() = default;

void SpanTally::On(core::NodeId node, const facts::SpanEmitted&, const Logs& logs) {
  ++counts_.emitted;
  ++held_[node];
  waiting_[node].Mark(logs.ledger().span());
  if (!emitted_.Mark(logs.ledger().span())) {
    ++counts_.duplicates;
    repeats_.Increment(logs.ledger().span());
  }
  counts_.traces += traces_.Mark(logs.ledger().index().trace());
}
void SpanTally::On(core::NodeId node, const facts::SpanConfirmed&, const Logs& logs) {
  confirmed_.Mark(logs.ledger().span());
  --held_[node];
  waiting_[node].Remove(logs.ledger().span());
}
void SpanTally::On(core::NodeId, const facts::SpanAcknowledged&, const Logs& logs) {
  const std::uint32_t span = logs.ledger().span();
  if (acknowledged_.Mark(span)) {
    ++counts_.acknowledged;
  } else if (const std::uint64_t repeats = repeats_[span]; repeats > 0) {
    repeats_.Set(span, repeats - 1);
  } else {
    duplicated_.Mark(span);
    ++extra_copies_;
  }
}
void SpanTally::On(core::NodeId node, const facts::SpanStored&, const Logs& logs) {
  stored_[logs.StoreOf(node)].Mark(logs.ledger().span());
}
void SpanTally::On(core::NodeId node, const facts::InCore&, const Logs& logs) { core_.insert(logs.StoreOf(node)); }

void SpanTally::On(core::NodeId node, const facts::SpanDropped& f, const Logs& logs) {
  ++dropped_[static_cast<std::size_t>(f.reason)];
  given_up_[static_cast<std::size_t>(f.reason)].Mark(logs.ledger().span());
  --held_[node];
  waiting_[node].Remove(logs.ledger().span());
}

// After a crash, a node stores its spans again from its journal. The spans that an application held are lost.
void SpanTally::On(core::NodeId node, const facts::Crashed&, const Logs& logs) {
  if (!logs.store_is_shared()) stored_[node] = {};
  dropped_[static_cast<std::size_t>(facts::DiscardReason::kCrash)] += std::exchange(held_[node], 0);
  given_up_[static_cast<std::size_t>(facts::DiscardReason::kCrash)].Add(std::exchange(waiting_[node], {}));
}

void SpanTally::On(core::NodeId node, const facts::StoreEmptied&, const Logs&) { stored_[node] = {}; }

sim::SpanCounts SpanTally::Counts() const {
  sim::SpanCounts counts = counts_;
  for (std::size_t reason = 0; reason < dropped_.size(); ++reason) {
    if (dropped_[reason] > 0) counts.dropped[std::string(facts::kDiscardReasonNames[reason])] = dropped_[reason];
  }
  for (const std::uint64_t spans : held_.values) counts.in_flight += spans;
  std::set<core::NodeId> owed = core_;  // a removed node receives no more spans
  if (members_) std::erase_if(owed, [&](core::NodeId node) { return !members_->membership.Contains(node); });
  const auto& stores = stored_.values;
  if (owed.empty() || core::Number(*owed.rbegin()) >= stores.size()) return counts;
  invariants::SpanSet everywhere = stores[core::Number(*owed.begin())];
  for (const core::NodeId node : owed) everywhere.Intersect(stores[core::Number(node)]);
  counts.stored = everywhere.Count();
  return counts;
}

std::optional<sim::SpanCounts> SpanTally::CountsIfUnheldAreLost(const Logs& logs) const {
  invariants::SpanSet unheld = acknowledged_;
  for (const invariants::SpanSet& store : stored_.values) unheld.Subtract(store);
  if (unheld.Count() == 0) return std::nullopt;
  return CountsWith(unheld, {}, logs);
}

sim::SpanCounts SpanTally::CountsByAnswers(const Logs& logs) const {
  const invariants::SpanSet unreturned = logs.answers()->NeverReturned(), unknown = logs.answers()->Unknown();
  sim::SpanCounts counts = CountsWith(unreturned, unknown, logs);
  counts.stored -= std::min(counts.stored, unreturned.Count() + unknown.Count());
  counts.account->unknown = unknown.Count();
  counts.account->stored -= std::min(counts.account->stored, unknown.Count());
  if (auto loss = counts.account->lost.extract({"cluster", "disk_lost"}))
    counts.account->lost[{"cluster", "not_returned"}] = loss.mapped();
  return counts;
}

// `vanished`: the spans that the cluster has acknowledged, and lost.
sim::SpanCounts SpanTally::CountsWith(const invariants::SpanSet& vanished, const invariants::SpanSet& unknown,
                                      const Logs& logs) const {
  const invariants::SpanLedger& ledger = logs.ledger();
  sim::SpanCounts counts = Counts();
  if (core_.empty()) {  // the run ended before the healing chose a core
    invariants::SpanSet kept = UnionOf(stored_.values);
    kept.Intersect(acknowledged_);
    counts.stored = kept.Count();
  }
  invariants::SpanSet incomplete;
  invariants::SpanSet lost = LostSpans(ledger);
  lost.Add(vanished);
  counts.account = AccountOf(lost, vanished, ledger);
  if (!ledger.has_tiers) counts.fates = FatesOfTraces(lost, unknown, ledger);
  lost.ForEach([&](std::uint32_t span) {
    ++counts.lost;
    counts.incomplete_traces += incomplete.Mark(ledger.index().TraceOf(span)) ? 1 : 0;
  });
  counts.children = ledger.stamps.counts.children;
  counts.early_children = ledger.stamps.counts.early;
  counts.most_early = ledger.stamps.counts.most_early;
  return counts;
}

// With tiers, TierTally has the other fates.
sim::SpanAccount SpanTally::AccountOf(const invariants::SpanSet& lost, const invariants::SpanSet& vanished,
                                      const invariants::SpanLedger& ledger) const {
  sim::SpanAccount account{.duplicated = duplicated_.Count(), .extra_copies = extra_copies_};
  invariants::SpanSet promised = confirmed_;
  promised.Add(vanished);
  promised.Intersect(lost);
  account.acknowledged_lost = promised.Count();
  if (vanished.Count() > 0) account.lost[{"cluster", "disk_lost"}] = vanished.Count();
  duplicated_.ForEach([&](std::uint32_t span) {
    if (!account.a_duplicate) account.a_duplicate = ledger.index().ContentOf(span);
  });
  if (lost.Count() > 0) account.a_missing_part = MissingPartOfTrace(lost, acknowledged_, ledger.index());
  if (ledger.has_tiers) return account;
  invariants::SpanSet unexplained = lost;
  unexplained.Subtract(vanished);
  for (std::size_t reason = 0; reason < given_up_.size(); ++reason) {
    const std::uint64_t before = unexplained.Count();
    unexplained.Subtract(given_up_[reason]);
    if (const std::uint64_t spans = before - unexplained.Count(); spans > 0)
      account.lost[{"application", std::string(facts::kDiscardReasonNames[reason])}] = spans;
  }
  if (unexplained.Count() > 0) account.lost[{"cluster", "confirmed_without_storing"}] = unexplained.Count();
  invariants::SpanSet stored = UnionOf(stored_.values);
  stored.Add(acknowledged_);
  stored.Intersect(emitted_);
  stored.Subtract(lost);
  account.stored = stored.Count();
  account.in_flight = emitted_.Count() - account.stored - lost.Count();
  return account;
}

sim::TraceCounts SpanTally::FatesOfTraces(const invariants::SpanSet& lost, const invariants::SpanSet& unknown,
                                          const invariants::SpanLedger& ledger) const {
  invariants::SpanSet arrived = UnionOf(stored_.values);
  arrived.Add(acknowledged_);
  arrived.Subtract(lost);
  invariants::SpanSet with_lost, with_arrived, in_flight;  // traces
  emitted_.ForEach([&](std::uint32_t span) {
    invariants::SpanSet& absent = lost.Has(span) ? with_lost : in_flight;
    (arrived.Has(span) ? with_arrived : absent).Mark(ledger.index().TraceOf(span));
  });
  invariants::SpanSet with_unknown;
  unknown.ForEach([&](std::uint32_t span) { with_unknown.Mark(ledger.index().TraceOf(span)); });
  sim::TraceCounts counts;
  traces_.ForEach([&](std::uint32_t trace) {
    std::uint64_t& incomplete = with_arrived.Has(trace) ? counts.partial : counts.lost;
    std::uint64_t& ended = with_lost.Has(trace) ? incomplete : with_unknown.Has(trace) ? counts.unknown : counts.whole;
    ++(in_flight.Has(trace) ? counts.in_flight : ended);
  });
  return counts;
}

// A span that its application gave up is not lost if an earlier attempt stored it.
invariants::SpanSet SpanTally::LostSpans(const invariants::SpanLedger& ledger) const {
  invariants::SpanSet lost;
  if (ledger.has_tiers) {
    emitted_.ForEach([&](std::uint32_t span) {
      invariants::ForEachDestination(ledger.all, [&](facts::Destinations destination) {
        if (ledger.spans.Peek(span)->FateAt(destination) == invariants::SpanLedger::Fate::kLost) lost.Mark(span);
      });
    });
    return lost;
  }
  lost = emitted_;
  lost.Subtract(acknowledged_);
  for (const invariants::SpanSet& store : stored_.values) lost.Subtract(store);
  for (const invariants::SpanSet& waiting : waiting_.values) lost.Subtract(waiting);
  return lost;
}

}  // namespace tools
