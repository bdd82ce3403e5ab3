#include "protocols/collector/reading.h"

#include <utility>

#include "protocols/tracing/decision.h"

namespace collector::inline shipped {

void TraceIndex::Add(const tracing::Batch& batch) {
  if (tracing::HasDecisions(batch)) return;
  for (const tracing::SpanSummary& span : batch.spans()) {
    if (span.valid && known_.TryEmplace(span.content).second) traces_[core::FingerprintOf(span.trace)].push_back(span);
  }
}

core::List<tracing::SpanSummary> TraceIndex::SpansOf(tracing::TraceId trace, const machines::SpanStore* store) const {
  const core::List<tracing::SpanSummary>* const arrived = traces_.Find(core::FingerprintOf(trace));
  core::List<tracing::SpanSummary> spans;
  if (arrived == nullptr) return spans;
  if (store == nullptr) return *arrived;
  for (const tracing::SpanSummary& span : *arrived) {
    if (const machines::SpanStore::Place* place = store->spans.Find(span.content))
      spans.push_back(store->batches[place->batch].spans()[place->span]);
  }
  return spans;
}

std::uint64_t TimesOf(const tracing::SpanSummary& span) {
  return core::FingerprintOf(std::pair(span.start_nanos, span.end_nanos)).high | 1U;
}

}  // namespace collector::inline shipped
