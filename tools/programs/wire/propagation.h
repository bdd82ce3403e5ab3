// Propagation: the trace context in the headers of a call, in the formats of W3C, B3 and Jaeger.
//
// These are the values tracecontext, b3, b3multi and jaeger of OTEL_PROPAGATORS.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "protocols/tracing/trace_context.h"
#include "tools/programs/wire/http.h"

namespace tools::programs::wire {

// Finds the context of each call of a run.
//
// A propagator writes only its own fields (OpenTelemetry, "Propagators API"), and a proxy forwards those that it does
// not know (RFC 9110, §5.1). So a call may carry a stale `traceparent` beside a fresh `b3`. Its context is the one that
// its sender has written. If the sender has only forwarded them all, it is the one that counted when the sender got
// them. Among equals, the formats count in the order above.
class Propagation {
 public:
  std::optional<tracing::TraceContext> ContextOf(const http::Message& request, std::uint32_t from, std::uint32_t to);

 private:
  enum class Age : std::uint8_t { kWritten, kForwarded, kStale };

  // By the receiver, the trace and the span.
  std::map<std::tuple<std::uint32_t, std::uint64_t, std::uint64_t, std::uint64_t>, Age> received_;
};

// The name of a header that carries a context in a vendor's format. Empty: the request has none.
std::string ForeignContextHeader(const http::Message& request);

}  // namespace tools::programs::wire
