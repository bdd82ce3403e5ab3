#include "tools/tallies/span_tally.h"

#include <algorithm>
#include <utility>

#include "invariants/span_ledger.h"

namespace tools {
namespace {

invariants::SpanSet UnionOf(const auto& stores) {
  invariants::SpanSet all;
  for (const invariants::SpanSet& store : stores) all.Add(store);
  return all;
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
  counts_.duplicates += !emitted_.Mark(logs.ledger().span());
  counts_.traces += traces_.Mark(logs.ledger().index().trace());
}
void SpanTally::On(core::NodeId node, const facts::SpanConfirmed&, const Logs& logs) {
  --held_[node];
  waiting_[node].Remove(logs.ledger().span());
}
void SpanTally::On(core::NodeId, const facts::SpanAcknowledged&, const Logs& logs) {
  counts_.acknowledged += acknowledged_.Mark(logs.ledger().span());
}
void SpanTally::On(core::NodeId node, const facts::SpanStored&, const Logs& logs) {
  stored_[logs.StoreOf(node)].Mark(logs.ledger().span());
}
void SpanTally::On(core::NodeId node, const facts::InCore&, const Logs& logs) { core_.insert(logs.StoreOf(node)); }

void SpanTally::On(core::NodeId node, const facts::SpanDropped& f, const Logs& logs) {
  ++dropped_[static_cast<std::size_t>(f.reason)];
  --held_[node];
  waiting_[node].Remove(logs.ledger().span());
}

// After a crash, a node stores its spans again from its journal. The spans that an application held are lost.
void SpanTally::On(core::NodeId node, const facts::Crashed&, const Logs& logs) {
  if (!logs.store_is_shared()) stored_[node] = {};
  dropped_[static_cast<std::size_t>(facts::DiscardReason::kCrash)] += std::exchange(held_[node], 0);
  waiting_[node] = {};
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

sim::SpanCounts SpanTally::Counts(const Logs& logs) const {
  const invariants::SpanLedger& ledger = logs.ledger();
  sim::SpanCounts counts = Counts();
  if (core_.empty()) {  // the run ended before the healing chose a core
    invariants::SpanSet kept = UnionOf(stored_.values);
    kept.Intersect(acknowledged_);
    counts.stored = kept.Count();
  }
  invariants::SpanSet incomplete;
  const invariants::SpanSet lost = LostSpans(ledger);
  if (!ledger.has_tiers) counts.fates = FatesOfTraces(lost, ledger);
  lost.ForEach([&](std::uint32_t span) {
    ++counts.lost;
    counts.incomplete_traces += incomplete.Mark(ledger.index().TraceOf(span)) ? 1 : 0;
  });
  counts.children = ledger.stamps.counts.children;
  counts.early_children = ledger.stamps.counts.early;
  counts.most_early = ledger.stamps.counts.most_early;
  return counts;
}

sim::TraceCounts SpanTally::FatesOfTraces(const invariants::SpanSet& lost, const invariants::SpanLedger& ledger) const {
  invariants::SpanSet arrived = UnionOf(stored_.values);
  arrived.Add(acknowledged_);
  invariants::SpanSet with_lost, with_arrived, in_flight;  // traces
  emitted_.ForEach([&](std::uint32_t span) {
    invariants::SpanSet& absent = lost.Has(span) ? with_lost : in_flight;
    (arrived.Has(span) ? with_arrived : absent).Mark(ledger.index().TraceOf(span));
  });
  sim::TraceCounts counts;
  traces_.ForEach([&](std::uint32_t trace) {
    std::uint64_t& incomplete = with_arrived.Has(trace) ? counts.partial : counts.lost;
    std::uint64_t& ended = with_lost.Has(trace) ? incomplete : counts.whole;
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
