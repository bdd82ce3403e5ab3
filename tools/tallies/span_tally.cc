#include "tools/tallies/span_tally.h"

#include <algorithm>
#include <utility>

#include "invariants/span_ledger.h"

namespace tools {

SpanTally::SpanTally() = default;
SpanTally::SpanTally(const SpanTally&) = default;
SpanTally& SpanTally::operator=(const SpanTally&) = default;
SpanTally::~SpanTally() = default;

void SpanTally::On(core::NodeId node, const facts::SpanEmitted&, const Logs& logs) {
  ++counts_.emitted;
  ++held_[node];
  counts_.duplicates += !emitted_.Mark(logs.ledger().span());
  counts_.traces += traces_.Mark(logs.ledger().index().trace());
}
void SpanTally::On(core::NodeId node, const facts::SpanConfirmed&, const Logs&) { --held_[node]; }
void SpanTally::On(core::NodeId, const facts::SpanAcknowledged&, const Logs& logs) {
  counts_.acknowledged += acknowledged_.Mark(logs.ledger().span());
}
void SpanTally::On(core::NodeId node, const facts::SpanStored&, const Logs& logs) {
  stored_[logs.StoreOf(node)].Mark(logs.ledger().span());
}
void SpanTally::On(core::NodeId node, const facts::InCore&, const Logs& logs) { core_.insert(logs.StoreOf(node)); }

void SpanTally::On(core::NodeId node, const facts::SpanDropped& f, const Logs&) {
  ++dropped_[static_cast<std::size_t>(f.reason)];
  --held_[node];
}

// After a crash, a node stores its spans again from its journal. The spans that an application held are lost.
void SpanTally::On(core::NodeId node, const facts::Crashed&, const Logs& logs) {
  if (!logs.store_is_shared()) stored_[node] = {};
  dropped_[static_cast<std::size_t>(facts::DiscardReason::kCrash)] += std::exchange(held_[node], 0);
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
  stores[core::Number(*owed.begin())].ForEach([&](std::uint32_t span, std::uint64_t) {
    counts.stored += std::ranges::all_of(owed, [&](core::NodeId node) { return stores[core::Number(node)].Has(span); });
  });
  return counts;
}

}  // namespace tools
