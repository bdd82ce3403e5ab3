// Reads Zipkin's JSON of version 2: [{"traceId":…,"id":…,"localEndpoint":{"serviceName":…}},…] (openzipkin/zipkin-api,
// zipkin2-api.yaml, "Span").
//
// Times are in microseconds and may be absent. The client and server halves of a call may share an id, and need not
// both name their parent. The original batching is lost, so the spans of one service in one trace become one export.
#pragma once

#include <string_view>

#include "protocols/tracing/trace_reader.h"

namespace tracing::inline shipped {

// Whether `text` begins with a Zipkin span, or with a list of them.
bool BeginsZipkin(std::string_view text);

// Reads that span or list. Returns false after an error or if `take` returns false.
bool ReadZipkinSpans(TraceReader& in, const TakeExport& take);

}  // namespace tracing::inline shipped
