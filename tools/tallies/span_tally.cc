#include "tools/tallies/span_tally.h"

#include <algorithm>

namespace tools {

SpanTally::SpanTally() = default;
SpanTally::SpanTally(const SpanTally&) = default;
SpanTally& SpanTally::operator=(const SpanTally&) = default;
SpanTally::~SpanTally() = default;

void SpanTally::On(core::NodeId node, const facts::SpanEmitted& f) {
  ++counts_.emitted;
  ++held_[node];
  counts_.duplicates += !spans_.TryEmplace(f.content).second;
  traces_.insert(f.trace);
}
void SpanTally::On(core::NodeId node, const facts::SpanConfirmed&) { --held_[node]; }
void SpanTally::On(core::NodeId, const facts::SpanAcknowledged& f) { spans_[f.content].acknowledged = true; }
void SpanTally::On(core::NodeId node, const facts::SpanStored& f) { spans_[f.content].stored.Insert(node); }
void SpanTally::On(core::NodeId node, const facts::InCore&) { core_.insert(node); }

void SpanTally::On(core::NodeId node, const facts::SpanDropped& f) {
  ++counts_.dropped[std::string(facts::kDiscardReasonNames[static_cast<std::size_t>(f.reason)])];
  --held_[node];
}

// After a crash, a node stores its spans again from its journal. The spans that an application held are lost.
void SpanTally::On(core::NodeId node, const facts::Crashed&) {
  for (auto& [content, track] : spans_) track.stored.Remove(node);
  const auto held = held_.find(node);
  if (held == held_.end()) return;
  if (held->second > 0) counts_.dropped["crash"] += held->second;
  held_.erase(held);
}

void SpanTally::On(core::NodeId node, const facts::StoreEmptied&) {
  for (auto& [content, track] : spans_) track.stored.Remove(node);
}

sim::SpanCounts SpanTally::Counts() const {
  sim::SpanCounts counts = counts_;
  counts.traces = traces_.size();
  for (const auto& [node, spans] : held_) counts.in_flight += spans;
  std::set<core::NodeId> owed = core_;  // a removed node receives no more spans
  if (members_) std::erase_if(owed, [&](core::NodeId node) { return !members_->membership.Contains(node); });
  for (const auto& [content, track] : spans_) {
    counts.acknowledged += track.acknowledged;
    const invariants::NodeSet& stored = track.stored;
    const bool everywhere = std::ranges::all_of(owed, [&](const core::NodeId node) { return stored.Contains(node); });
    counts.stored += !owed.empty() && everywhere;
  }
  return counts;
}

}  // namespace tools
