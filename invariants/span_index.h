// SpanIndex: consecutive numbers for the spans and traces of a run, so that invariants can keep their state in columns.
//
// A duplicate of a span may arrive at any time, so no span can be forgotten entirely. An old span keeps its number and
// the first 64 bits of its fingerprint. Two of six million spans share those bits in about one of a million runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "invariants/by_node.h"
#include "invariants/column.h"
#include "invariants/span_set.h"
#include "invariants/stored_run.h"
#include "protocols/core/facts.h"

namespace invariants {

// Numbers keys from 0, in the order of their first appearance.
class Numbering {
 public:
  static constexpr std::uint32_t kNone = UINT32_MAX;

  // Only the newest `whole` keys are sure to keep their low half. The high half must be a hash.
  explicit Numbering(std::uint32_t whole = kNone) : whole_(whole) {}

  std::uint32_t size() const { return size_; }
  std::uint32_t Find(const core::Fingerprint& key) const;
  std::uint32_t Add(const core::Fingerprint& key);      // a known key keeps its number
  core::Fingerprint KeyOf(std::uint32_t number) const;  // zero for an unknown number
  core::Fingerprint fingerprint() const;

  // Like Add, for a key that is probably new. Add will expect it after the number `earlier`.
  std::uint32_t AddAfter(std::uint32_t earlier, const core::Fingerprint& key);
  // The number that Add expects after this one. It may be unknown.
  [[nodiscard]] std::uint32_t FollowerOf(std::uint32_t number) const { return followers_[number % kGuesses]; }
  // These start to load the key's slot, and the key that this slot names.
  void Prefetch(const core::Fingerprint& key) const;
  void PrefetchFound(const core::Fingerprint& key) const;

 private:
  static constexpr std::uint32_t kBlock = 1 << 13;  // values
  static constexpr std::uint32_t kGuesses = 1 << 16;

  std::uint32_t SlotAt(std::uint32_t slot) const { return slots_[slot / kBlock][slot % kBlock]; }
  std::uint32_t& SlotAt(std::uint32_t slot) { return slots_[slot / kBlock][slot % kBlock]; }
  std::uint64_t HighOf(std::uint32_t number) const { return highs_[number / kBlock][number % kBlock]; }
  std::uint32_t AddToSlots(const core::Fingerprint& key);
  bool Is(std::uint32_t number, const core::Fingerprint& key) const;
  std::uint32_t SlotOf(const core::Fingerprint& key) const;
  void Grow();

  std::uint32_t whole_;
  std::uint32_t size_ = 0;
  std::uint32_t halved_ = 0;  // the keys below this number have lost their low half
  core::List<core::List<std::uint64_t>> highs_, lows_;
  std::uint32_t mask_ = 0, room_ = 0;            // the table grows when it has `room_` keys
  core::List<core::List<std::uint32_t>> slots_;  // as in core::FingerprintMap, but in the pool, which has huge pages
  // Slots are scattered in memory, so two small tables guess first. Each hop names the spans of a request in the order
  // in which their application emitted them, and so does each replay of a journal. Only a long run has `recent_`.
  std::uint32_t last_ = 0;
  core::List<std::uint32_t> followers_;  // by number: the one that came next
  core::List<std::uint32_t> recent_;     // by hash
};

class SpanIndex {
 public:
  static constexpr std::uint32_t kWholeFingerprints = 16'384;

  // The number of the span that the current fact names.
  std::uint32_t span() const { return span_; }
  // A guess at the span that the next fact will name. Some fact must have named one.
  [[nodiscard]] std::uint32_t LikelyNext() const { return spans_.FollowerOf(span_); }
  // The number of the trace, if the current fact is SpanEmitted, TraceDecided or TraceFinalized.
  std::uint32_t trace() const { return trace_; }
  std::uint32_t size() const { return spans_.size(); }
  std::uint32_t Find(const core::Fingerprint& content) const { return spans_.Find(content); }
  std::uint32_t Find(const facts::TraceId& trace) const;
  // The low half is zero for an old span.
  core::Fingerprint ContentOf(std::uint32_t span) const { return spans_.KeyOf(span); }
  // Numbering::kNone for a span that no application emitted. That trace has the id zero.
  std::uint32_t TraceOf(std::uint32_t span) const;
  facts::TraceId IdOf(std::uint32_t trace) const;
  // Whether a delivered message has brought the current span to this node.
  bool WasCarriedTo(core::NodeId node) const {
    return core::Number(node) < carried_.values.size() && carried_.values[core::Number(node)].Has(span_);
  }
  // The spans that delivered messages have brought to each node.
  [[nodiscard]] const core::List<SpanSet>& carried() const { return carried_.values; }
  core::Fingerprint fingerprint() const;

  void Select(const core::Fingerprint& content) { span_ = spans_.Add(content); }
  void Select(const facts::TraceId& trace);
  void Select(core::NodeId application, const facts::SpanEmitted& f);  // the span and its trace
  void Number(StoredRun& run);
  // These start to load the slots that Select will read.
  template <class Span>
  void Prefetch(std::span<const Span> spans) const {
    if (spans_.size() < kWholeFingerprints) return;  // the tables are still in a cache
    for (const Span& span : spans) spans_.Prefetch(span.content);
    for (const Span& span : spans) spans_.PrefetchFound(span.content);
  }
  void Prefetch(const core::Fingerprint& content) const { spans_.Prefetch(content); }
  void Prefetch(const facts::TraceId& trace) const;
  // These two describe the selected span.
  void SetTrace(const facts::TraceId& trace);
  void CarryTo(core::NodeId node) { carried_[node].Mark(span_); }

 private:
  Numbering spans_{kWholeFingerprints};
  Numbering traces_;
  core::List<std::uint32_t> bounds_;  // by page of spans: a number just above those of its traces
  Column below_bound_;                // by span: its trace, as a distance that needs few bits
  ByNode<SpanSet> carried_;
  ByNode<std::uint32_t> last_emitted_;
  core::List<std::uint64_t> in_run_;  // a bit for each span
  std::uint32_t span_ = 0, trace_ = 0;
};

}  // namespace invariants
