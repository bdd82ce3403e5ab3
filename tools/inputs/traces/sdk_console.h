// Reads the output of the SDKs' console exporters, which print one object per span.
//
//   Python, PHP  JSON, `"context": {"trace_id": "0x…"}`
//   Go           JSON, `"SpanContext": {"TraceID": "…"}` (package stdouttrace)
//   JavaScript   Node.js object notation, `traceId: '…'`; inspected.h translates it into JSON
//   .NET, C++    one field per line, `Activity.TraceId: …`, `trace_id : …`; listed.h translates it into JSON
//
// (opentelemetry.io, "Getting Started" of each language.) The Java SDK logs either OTLP's resource spans, or lines that
// have no times and cannot be replayed.
//
// These formats are meant for humans, but are often all that a new user has. They do not show batches, so each span
// becomes one export.
#pragma once

#include "protocols/tracing/trace_reader.h"

namespace tracing::inline shipped {

// Each reads the next value of the text, and adds one span to `into`.
void ReadContextSpan(TraceReader& in, faultline::otlp::ResourceSpans& into);  // Python, PHP
void ReadGoSpan(TraceReader& in, faultline::otlp::ResourceSpans& into);
void ReadJavaScriptSpan(TraceReader& in, faultline::otlp::ResourceSpans& into);
void ReadListedSpan(TraceReader& in, faultline::otlp::ResourceSpans& into);

}  // namespace tracing::inline shipped
