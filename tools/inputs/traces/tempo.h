// Reads a trace from Tempo's HTTP API or Grafana's download: {"batches":[…]} or {"trace":{"resourceSpans":[…]}}. These
// are OTLP's resource spans in ProtoJSON, so ids are in base64 and kinds are names (grafana/tempo,
// pkg/tempopb/tempo.proto, messages Trace and TraceByIDResponse). Jaeger's API 3 has the same under "result".
//
// The original batching is lost, so each ResourceSpans message becomes one export.
#pragma once

#include "protocols/tracing/trace_reader.h"

namespace tracing::inline shipped {

// Read the next value: a bare trace, or a response with the trace under "trace" or "result". They return false after an
// error or if `take` returns false.
bool ReadStoredTrace(TraceReader& in, const TakeExport& take);
bool ReadTraceAnswer(TraceReader& in, const TakeExport& take);

}  // namespace tracing::inline shipped
