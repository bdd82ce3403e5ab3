// SpanIndex: consecutive numbers for the spans and traces of a run, so that invariants can keep their state in columns.
//
// A duplicate of a span may arrive at any time, so no span can be forgotten entirely. An old span keeps its number and
// the first 64 bits of its fingerprint. Two of six million spans share those bits in about one of a million runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "invariants/by_node.h"
#include "invariants/column.h"
#include "protocols/core/facts/span_facts.h"

namespace invariants {

// Numbers keys from 0, in the order of their first appearance.
class Numbering {
 public:
  static constexpr std::uint32_t kNone = UINT32_MAX;

  // Only the newest `whole` keys keep their low half. The high half must be a hash.
  explicit Numbering(std::uint32_t whole = kNone) : whole_(whole) {}

  std::uint32_t size() const { return size_; }
  std::uint32_t Find(const core::Fingerprint& key) const;
  std::uint32_t Add(const core::Fingerprint& key);  // a known key keeps its number
  core::Fingerprint KeyOf(std::uint32_t number) const { return {highs_[number], lows_[number]}; }
  core::Fingerprint fingerprint() const;

 private:
  std::uint32_t Mask() const { return static_cast<std::uint32_t>(slots_.size() - 1); }
  bool Is(std::uint32_t number, const core::Fingerprint& key) const;
  std::uint32_t SlotOf(const core::Fingerprint& key) const;
  void Grow();

  std::uint32_t whole_;
  std::uint32_t size_ = 0;
  Column highs_, lows_;
  std::vector<std::uint32_t> slots_;  // as in core::FingerprintMap
};

class SpanIndex {
 public:
  static constexpr std::uint32_t kWholeFingerprints = 16'384;

  // The number of the span that the current fact names.
  std::uint32_t span() const { return span_; }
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
  core::Fingerprint fingerprint() const;

  void Select(const core::Fingerprint& content) { span_ = spans_.Add(content); }
  void Select(const facts::TraceId& trace);
  // These two describe the selected span.
  void SetTrace(const facts::TraceId& trace);
  void CarryTo(core::NodeId node) { carried_[node].Mark(span_); }

 private:
  Numbering spans_{kWholeFingerprints};
  Numbering traces_;
  core::List<std::uint32_t> bounds_;  // by page of spans: a number just above those of its traces
  Column below_bound_;                // by span: its trace, as a distance that needs few bits
  ByNode<Column> carried_;
  std::uint32_t span_ = 0, trace_ = 0;
};

}  // namespace invariants
