// Finds the spans that must exist and that the backend lacks, with the fate of each.
//
// Four things show that a span exists:
//
//   an export has it                      its last holder is the last node that acknowledged it
//   a sampled context names it            the first sender of that header has made it
//   a sampled call was answered           its receiver has made one, if that traces the route
//   another span names it as its parent
//
// The third needs all traces at once, so span_audit.h adds it.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "tools/programs/services/excuses.h"

namespace tools::programs::services {

using sim::programs::MissingSpan;

class MissingSpanFinder {
 public:
  MissingSpanFinder(const TraceIndex& index, const Circumstances& circumstances);

  [[nodiscard]] std::vector<MissingSpan> InTrace(const facts::TraceId& id, const Trace& trace) const;
  // For an answered call without a span in its receiver.
  [[nodiscard]] MissingSpan OfReceiver(std::uint32_t call) const;

 private:
  [[nodiscard]] MissingSpan OfExported(std::uint32_t place, const Trace& trace) const;
  [[nodiscard]] MissingSpan::Fate FateInCollector(const WireSpan& span, const sim::programs::WireExport& accepted,
                                                  const Trace& trace) const;
  void AddNamed(std::uint32_t place, const Trace& trace, std::vector<MissingSpan>& missing) const;
  void AddParent(std::uint32_t place, const Trace& trace, std::vector<MissingSpan>& missing) const;
  [[nodiscard]] bool IsAtWork(std::uint32_t node, const Trace& trace) const;
  [[nodiscard]] core::Duration BeganAt(std::uint32_t node, const Trace& trace, core::Duration seen) const;

  const TraceIndex& index_;
  const WireLog& log_;
  const Circumstances& circumstances_;
  Excuses excuses_;
  std::vector<bool> reads_unseen_;    // by node: it serves connections that are unreadable
  bool has_unseen_load_ = false;      // a client has made some of them
  std::vector<bool> serves_unnamed_;  // by node: it is still at work on a call without a context
  // For each process of a Collector, when it last accepted a span that has arrived.
  std::map<const sim::programs::WireLife*, core::Duration> delivered_until_;
};

// The subject names a call only if that call proves the span.
inline sim::programs::TraceSubject SubjectOf(const MissingSpan& span) {
  const bool is_by_call = span.proof == MissingSpan::Proof::kNamed || span.proof == MissingSpan::Proof::kServed;
  return {span.trace, span.id, is_by_call ? std::optional(span.witness) : std::nullopt, span.holder};
}

inline bool IsViolation(MissingSpan::Fate fate) { return fate <= MissingSpan::Fate::kLostInShutdown; }
inline bool IsLoss(MissingSpan::Fate fate) { return fate < MissingSpan::Fate::kSampledOut; }

}  // namespace tools::programs::services
