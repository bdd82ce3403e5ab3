#include "protocols/collector/substrate.h"

#include "protocols/tracing/trace_context.h"

namespace collector::inline shipped {

void ListSpans(const tracing::Batch& batch, core::Manifest& manifest) {
  for (const tracing::SpanSummary& span : batch.spans()) manifest.spans.push_back({span.content});
}

void ListContext(const Call& call, core::Manifest& manifest) {
  if (const auto context = tracing::ParseTraceparent(call.traceparent))
    manifest.context = {ToFact(context->trace), context->parent.value};
}

}  // namespace collector::inline shipped
