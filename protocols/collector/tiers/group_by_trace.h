// The groupbytrace processor (opentelemetry-collector-contrib, processor/groupbytraceprocessor).
//
// It releases a trace `wait_duration` after its first span and then forgets it. A later span reopens the trace.
#pragma once

#include <utility>

#include "protocols/collector/tiers/trace_buffer.h"

namespace collector::inline shipped::tiers {

struct GroupByTrace {
  TraceBuffer pending;

  void Add(Spans spans, const Context& context) {
    const GroupByTraceConfig& config = *context.tier.groupbytrace;
    for (tracing::SpanRef& span : spans) {
      context.Announce(ProcessorChange::kGrouped, span);
      pending.Add(std::move(span), context.now + config.wait_duration);
      if (pending.traces.size() > config.num_traces)
        context.Discard(pending.Take(pending.oldest()), DiscardReason::kEvicted);
    }
  }

  // Returns the spans of the traces that are due. Unless a sampler follows, a release counts as a decision to keep.
  Spans Tick(const Context& context) {
    Spans released;
    while (pending.due() <= context.now) {
      context.Announce(ProcessorChange::kUngrouped, pending.oldest());
      if (!context.tier.tail_sampling) context.AnnounceDecision(pending.oldest(), true);
      MoveTo(released, pending.Take(pending.oldest()));
    }
    return released;
  }
};

}  // namespace collector::inline shipped::tiers
