// Store: a destination on one collector's own disk, such as an archive beside the backend. It keeps each span once.
#pragma once

#include <utility>

#include "protocols/collector/tiers/context.h"
#include "protocols/core/fingerprint_map.h"

namespace collector::inline shipped::tiers {

struct Store {
  core::List<tracing::Batch> batches;
  core::FingerprintMap<core::None> index;

  void Replay(const Filed& record) { batches.push_back(record.batch); }

  void Start(const Context& context) {
    for (const tracing::Batch& batch : batches) {
      for (const tracing::SpanSummary& span : batch.spans()) {
        context.env.Announce(facts::SpanAccepted{span.content, context.tier.store->destination, false});
        Index(span, context);
      }
    }
  }

  void Add(Spans spans, const Context& context) {
    core::EraseIf(spans, [&](const tracing::SpanRef& span) { return !Index(span.summary(), context); });
    if (spans.empty()) return;
    const Filed record{tracing::Join(spans)};
    Replay(record);
    context.Write({record});
  }

 private:
  // Returns false if the store already has the span.
  bool Index(const tracing::SpanSummary& span, const Context& context) {
    const StoreConfig& config = *context.tier.store;
    const core::Fingerprint key =
        config.by_span_id ? core::FingerprintOf(std::pair(span.trace, span.id)) : span.content;
    const bool fresh = index.TryEmplace(key).second;
    context.env.Announce(facts::SpanFiled{span.content, config.destination, !fresh});
    return fresh;
  }
};

}  // namespace collector::inline shipped::tiers
