// Propagation: the trace context in the headers of a call, in the formats of W3C, B3 and Jaeger.
//
// These are the values tracecontext, b3, b3multi and jaeger of OTEL_PROPAGATORS.
#pragma once

#include <optional>
#include <string>

#include "protocols/tracing/trace_context.h"
#include "tools/programs/wire/http.h"

namespace tools::programs::wire {

// The first valid one, in that order.
std::optional<tracing::TraceContext> ContextOf(const http::Message& request);

// The name of a header that carries a context in a vendor's format. Empty: the request has none.
std::string ForeignContextHeader(const http::Message& request);

}  // namespace tools::programs::wire
