#include "invariants/span_ledger.h"

#include "protocols/core/text.h"

namespace invariants {

std::string TraceText(const facts::TraceId& trace) { return "the trace " + core::Text(trace); }

SpanLedger::Fate SpanLedger::Span::FateAt(facts::Destinations destination) const {
  if (destination == facts::kBackend && in_backend) return Fate::kStored;
  Fate fate = (sampled_out & destination) != 0 ? Fate::kSampledOut : Fate::kLost;
  for (const Copy& copy : copies) {
    if ((copy.destinations & destination) == 0) continue;
    if (copy.filed) return Fate::kStored;
    fate = Fate::kInFlight;
  }
  return fate;
}

SpanLedger::Loss SpanLedger::Span::LastLoss(facts::Destinations destination) const {
  Loss last{facts::kNobody, destination, facts::DiscardReason::kCrash};
  for (const Loss& loss : losses) {
    if ((loss.destinations & destination) == 0) continue;
    if (loss.reason == facts::DiscardReason::kRejected) return loss;
    last = loss;
  }
  return last;
}

std::string SpanLedger::Span::DescribeLoss(const core::Fingerprint& content, facts::Destinations destination) const {
  const Loss loss = LastLoss(destination);
  return core::Texts("the span ", content, " of ", TraceText(trace), " was lost at ", loss.at, " (",
                     facts::kDiscardReasonNames[static_cast<std::size_t>(loss.reason)], ")");
}

SpanLedger::Spans::Iterator::value_type SpanLedger::Spans::Iterator::operator*() const {
  const Span* const span = spans->Peek(number);
  value_type entry{spans->index.ContentOf(number), span != nullptr ? *span : Span{}};
  entry.second.trace = spans->index.IdOf(spans->index.TraceOf(number));
  return entry;
}

SpanLedger::Spans::Iterator SpanLedger::Spans::From(std::uint32_t number) const {
  while (number < index.size() && Peek(number) == nullptr) ++number;
  return {this, number};
}

const SpanLedger::Span* SpanLedger::Spans::Find(const core::Fingerprint& content) const {
  const std::uint32_t number = index.Find(content);
  Span* const span = Open(number);
  if (span != nullptr) span->trace = index.IdOf(index.TraceOf(number));
  return span;
}

std::string SpanLedger::Spans::DescribeLoss(std::uint32_t number, facts::Destinations destination) const {
  const Iterator::value_type entry = *Iterator{this, number};
  return entry.second.DescribeLoss(entry.first, destination);
}

core::Fingerprint SpanLedger::Spans::fingerprint() const {
  core::Fingerprint all = index.fingerprint();
  for (const auto& entry : *this) core::Absorb(all, entry);
  return all;
}

SpanLedger::Span* SpanLedger::Spans::Open(std::uint32_t number) const {
  if (const std::uint64_t place = open_[number]; place != 0) return &records_[place - 1];
  if (!settled_.Has(number)) return nullptr;
  Outcome& outcome = outcomes_.begin()[static_cast<std::ptrdiff_t>(settled_.Set(number, 0) - 1)].second;
  --outcome.spans;
  return &(NewRecord(number) = outcome.span);
}

SpanLedger::Span& SpanLedger::Spans::NewRecord(std::uint32_t number) const {
  if (free_.empty()) {
    open_.Set(number, records_.size() + 1);
    return records_.emplace_back();
  }
  open_.Set(number, free_.back());
  Span& span = records_[free_.back() - 1];
  free_.pop_back();
  span.losses.clear();
  span.sampled_out = 0;
  span.in_backend = false;
  return span;
}

void SpanLedger::Spans::Settle(std::uint32_t number, const Span& span) {
  core::Fingerprint key;
  core::Absorb(key, span.losses);
  core::Absorb(key, std::pair(span.sampled_out, span.in_backend));
  Outcome* outcome = outcomes_.Find(key);
  if (outcome == nullptr) outcome = outcomes_.TryEmplace(key, {span, outcomes_.size() + 1}).first;
  ++outcome->spans;
  settled_.Set(number, outcome->place);
  free_.push_back(static_cast<std::uint32_t>(open_.Set(number, 0)));
}

// `change` returns whether the fact is possible.
template <class Change>
bool SpanLedger::Update(const core::Fingerprint& content, Change change) {
  spans.index.Select(content);
  Span* const record = spans.Open(span());
  if (record == nullptr) return false;
  const bool possible = change(*record);
  if (record->copies.empty()) spans.Settle(span(), *record);
  return possible;
}

// After a restart, the collector announces again the spans that it finds on its disk.
bool SpanLedger::Enter(core::NodeId node, const facts::CollectorStarted& f) {
  if (!collectors.Insert(node)) LoseCopiesAt(node);
  all |= f.destinations;
  has_tiers = true;
  return true;
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanEmitted& f) {
  spans.index.Select(f.content);
  spans.index.SetTrace(f.trace);
  if (Span* const known = spans.Open(span())) return Hold(node, *known, all);
  ++spans.size_;
  return Hold(node, spans.NewRecord(span()), all);
}
bool SpanLedger::Enter(core::NodeId node, const facts::SpanConfirmed& f) {
  return Enter(node, facts::SpanForwarded{f.content, all});
}
bool SpanLedger::Enter(core::NodeId node, const facts::SpanDropped& f) {
  return Enter(node, facts::SpanDiscarded{f.content, all, static_cast<facts::DiscardReason>(f.reason)});
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanAccepted& f) {
  return Update(f.content, [&](Span& span) { return Hold(node, span, f.destinations); });
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanForwarded& f) {
  return Update(f.content, [&](Span& span) { return Remove(node, span, f.destinations); });
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanDiscarded& f) {
  return Update(f.content, [&](Span& span) {
    if (!Remove(node, span, f.destinations)) return false;
    if (f.reason == facts::DiscardReason::kSampledOut) {
      span.sampled_out |= f.destinations;
    } else {
      span.losses.push_back({node, f.destinations, f.reason});
    }
    return true;
  });
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanFiled& f) {
  if (f.repeat) return Enter(node, facts::SpanDiscarded{f.content, f.destinations, facts::DiscardReason::kDuplicate});
  return Update(f.content, [&](Span& span) {
    if (!Remove(node, span, f.destinations)) return false;
    span.copies.push_back({node, f.destinations, true});
    return true;
  });
}

bool SpanLedger::Enter(core::NodeId node, const facts::ReportMerged& f) {
  return Update(f.content, [&](Span& span) {
    span.copies.push_back({node, f.destination, true});
    return true;
  });
}

// trace-completeness checks that the backend keeps the span.
bool SpanLedger::Enter(core::NodeId, const facts::SpanStored& f) {
  return Update(f.content, [](Span& span) {
    span.in_backend = true;
    return true;
  });
}

// A collector's losses are known only when it restarts.
bool SpanLedger::Enter(core::NodeId node, const facts::Crashed&) {
  if (!collectors.Contains(node)) LoseCopiesAt(node);
  return true;
}

std::uint64_t& SpanLedger::Owed(core::NodeId node) {
  if (core::Number(node) >= owed.size()) owed.resize(core::Number(node) + 1);
  return owed[core::Number(node)];
}

void SpanLedger::LoseCopiesAt(core::NodeId node) {
  Owed(node) = 0;
  spans.open_.ForEach([&](std::uint32_t number, std::uint64_t place) {
    Span& span = spans.records_[place - 1];
    core::EraseIf(span.copies, [&](const Copy& copy) {
      const auto reason = copy.filed ? facts::DiscardReason::kDiskLost : facts::DiscardReason::kCrash;
      if (copy.at == node) span.losses.push_back({node, copy.destinations, reason});
      return copy.at == node;
    });
    if (span.copies.empty()) spans.Settle(number, span);
  });
}

bool SpanLedger::Hold(core::NodeId node, Span& span, facts::Destinations destinations) {
  span.copies.push_back({node, destinations});
  ForEachDestination(destinations, [&](facts::Destinations) { ++Owed(node); });
  return true;
}

bool SpanLedger::Remove(core::NodeId node, Span& span, facts::Destinations destinations) {
  core::EraseIf(span.copies, [&](Copy& copy) {
    if (copy.at != node || copy.filed) return false;
    const facts::Destinations common = copy.destinations & destinations;
    copy.destinations ^= common;
    destinations ^= common;
    ForEachDestination(common, [&](facts::Destinations) { --Owed(node); });
    return copy.destinations == 0;
  });
  return destinations == 0;
}

}  // namespace invariants
