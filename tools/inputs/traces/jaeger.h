// Reads traces from Jaeger's user interface and HTTP API ({"data":[{"traceID":…,"spans":[…],"processes":…}]};
// jaegertracing/jaeger, internal/uimodel/model.go).
//
// Times are in microseconds. A span's parent is among its `references`, and its service is in the trace's `processes`.
// The original batching is lost, so the spans of one process in one trace become one export.
#pragma once

#include "protocols/tracing/trace_reader.h"

namespace tracing::inline shipped {

// Read the next value: a whole download, or one trace. They return false after an error or if `take` returns false.
bool ReadJaegerTraces(TraceReader& in, const TakeExport& take);
bool ReadJaegerTrace(TraceReader& in, const TakeExport& take);

}  // namespace tracing::inline shipped
