#include "invariants/span_ledger.h"

#include <algorithm>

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
  if (Peek(number) == nullptr) return nullptr;
  const auto [at, fresh] = found_.try_emplace(number);
  if (fresh) at->second = (*Iterator{this, number}).second;
  return &at->second;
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

std::uint32_t SpanLedger::Spans::PlaceOf(const Span& span) {
  std::uint32_t& place = known_[core::FingerprintOf(span)];
  if (place != 0) return place;
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(records_.size()));
    records_.emplace_back();
  }
  place = free_.back();
  free_.pop_back();
  records_[place].span = span;
  return place;
}

inline void SpanLedger::Spans::Move(std::uint32_t number, std::uint32_t to) {
  const std::uint64_t from = places_.Set(number, to);
  from == 0 ? ++size_ : --records_[from].spans;
  ++records_[to].spans;
  if (!found_.empty()) found_.clear();
}

void SpanLedger::Spans::DropUnusedRecords() {
  constexpr std::size_t kSpare = 1024;
  core::EraseIf(known_, [&](const auto& known) {
    if (records_[known.second].spans > 0) return false;
    free_.push_back(known.second);
    return true;
  });
  drop_at_ = 2 * known_.size() + kSpare;
  cache_.assign(kSpare, {});
}

// The effect of one fact on a span.
struct SpanLedger::Change {
  enum Kind : std::uint8_t { kHold = 1, kForward, kDiscard, kFile, kMerge, kStore, kLoseAll };
  Kind kind{};
  facts::DiscardReason reason{};
  facts::Destinations destinations{};
  core::NodeId node{};

  // Returns whether the fact is possible.
  bool ApplyTo(Span& span) const {
    if ((kind == kForward || kind == kDiscard || kind == kFile) && !Remove(span)) return false;
    if (kind == kHold || kind == kFile || kind == kMerge) span.copies.push_back({node, destinations, kind != kHold});
    if (kind == kStore) span.in_backend = true;
    if (kind == kLoseAll) LoseAll(span);
    if (kind != kDiscard) return true;
    if (reason == facts::DiscardReason::kSampledOut) {
      span.sampled_out |= destinations;
    } else {
      Note({node, destinations, reason}, span);
    }
    return true;
  }
  // A repeated loss replaces the earlier one. Otherwise a record would grow with each retry at a full queue.
  static void Note(const Loss& loss, Span& span) {
    core::EraseIf(span.losses, [&](const Loss& old) {
      return old.at == loss.at && old.destinations == loss.destinations && old.reason == loss.reason;
    });
    span.losses.push_back(loss);
  }
  bool Remove(Span& span) const {
    facts::Destinations left = destinations;
    core::EraseIf(span.copies, [&](Copy& copy) {
      if (copy.at != node || copy.filed) return false;
      const facts::Destinations common = copy.destinations & left;
      copy.destinations ^= common;
      left ^= common;
      return copy.destinations == 0;
    });
    return left == 0;
  }
  void LoseAll(Span& span) const {
    core::EraseIf(span.copies, [&](const Copy& copy) {
      const auto why = copy.filed ? facts::DiscardReason::kDiskLost : facts::DiscardReason::kCrash;
      if (copy.at == node) Note({node, copy.destinations, why}, span);
      return copy.at == node;
    });
  }
  std::int32_t OwedFor(const Span& span) const {
    std::int32_t count = 0;
    for (const Copy& copy : span.copies) count += copy.at == node && !copy.filed ? std::popcount(copy.destinations) : 0;
    return count;
  }
  [[gnu::noinline]] Spans::Transition From(std::uint32_t from, Spans& in) const {
    Span span = in.records_[from].span;
    const std::int32_t before = OwedFor(span);
    const bool possible = ApplyTo(span);
    return {std::bit_cast<std::uint64_t>(*this), from, in.PlaceOf(span), OwedFor(span) - before, possible};
  }
};

bool SpanLedger::Apply(std::uint32_t number, std::uint32_t from, Change change) {
  if (core::Rarely(spans.known_.size() >= spans.drop_at_)) spans.DropUnusedRecords();
  const auto key = std::bit_cast<std::uint64_t>(change);
  const std::uint64_t hash = (key + from * 0xC2B2AE3D27D4EB4F) * 0x9E3779B97F4A7C15;
  Spans::Transition& step = spans.cache_[core::Multiply(hash, spans.cache_.size()).high];
  if (core::Rarely(step.change != key || step.from != from)) step = change.From(from, spans);
  spans.Move(number, step.to);
  if (step.owed != 0) Owed(change.node) += static_cast<std::uint64_t>(step.owed);
  return step.possible;
}

bool SpanLedger::Update(const core::Fingerprint& content, Change change) {
  spans.index.Select(content);
  const auto from = static_cast<std::uint32_t>(spans.places_[span()]);
  return from != 0 && Apply(span(), from, change);
}

// After a restart, the collector announces again the spans that it finds on its disk.
bool SpanLedger::Enter(core::NodeId node, const facts::CollectorStarted& f) {
  if (!collectors.Insert(node)) LoseCopiesAt(node);
  all |= f.destinations;
  has_tiers = true;
  return true;
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanEmitted& f) {
  spans.index.Select(node, f);
  return Apply(span(), static_cast<std::uint32_t>(spans.places_[span()]), {Change::kHold, {}, all, node});
}
bool SpanLedger::Enter(core::NodeId node, const facts::SpanConfirmed& f) {
  return Enter(node, facts::SpanForwarded{f.content, all});
}
bool SpanLedger::Enter(core::NodeId node, const facts::SpanDropped& f) {
  return Enter(node, facts::SpanDiscarded{f.content, all, static_cast<facts::DiscardReason>(f.reason)});
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanAccepted& f) {
  return Update(f.content, {Change::kHold, {}, f.destinations, node});
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanForwarded& f) {
  return Update(f.content, {Change::kForward, {}, f.destinations, node});
}

// The end of a spare copy explains no loss.
bool SpanLedger::Enter(core::NodeId node, const facts::SpanDiscarded& f) {
  if (f.reason == facts::DiscardReason::kDuplicate) return Enter(node, facts::SpanForwarded{f.content, f.destinations});
  return Update(f.content, {Change::kDiscard, f.reason, f.destinations, node});
}

bool SpanLedger::Enter(core::NodeId node, const facts::SpanFiled& f) {
  if (f.repeat) return Update(f.content, {Change::kDiscard, facts::DiscardReason::kDuplicate, f.destinations, node});
  return Update(f.content, {Change::kFile, {}, f.destinations, node});
}

bool SpanLedger::Enter(core::NodeId node, const facts::ReportMerged& f) {
  return Update(f.content, {Change::kMerge, {}, f.destination, node});
}

// trace-completeness checks that the backend keeps the span.
bool SpanLedger::Enter(core::NodeId, const facts::SpanStored& f) { return Update(f.content, {Change::kStore}); }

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
  core::List<std::uint8_t> affected;  // by record
  for (const Spans::Record& record : spans.records_)
    affected.push_back(record.spans > 0 && std::ranges::count(record.span.copies, node, &Copy::at) > 0);
  if (std::ranges::count(affected, 1) == 0) return;
  spans.places_.ForEach([&](std::uint32_t number, std::uint64_t from) {
    if (affected[from] != 0) Apply(number, static_cast<std::uint32_t>(from), {Change::kLoseAll, {}, {}, node});
  });
}

}  // namespace invariants
