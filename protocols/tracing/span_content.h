// The content of spans: one pass over a decoded request validates it, and another computes fingerprints.
// SpanSummary::content defines which fields count.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span.h"

namespace tracing::inline shipped {

// Protobuf limits the depth in messages. Each level of values takes at most three (AnyValue, KeyValueList, KeyValue),
// and at most six more enclose the outermost value.
inline constexpr int kMaxMessageDepth = 3 * Batch::kMaxValueDepth + 16;

// Whether there are at most `most` messages. It counts them without decoding.
bool HasFewMessages(std::string_view bytes, int most = Batch::kMaxMessages);

// `bytes` must not exceed Batch::kMaxBytes. The nesting limit is slightly above that of a batch.
bool DecodeRequest(std::string_view bytes, faultline::otlp::ExportTraceServiceRequest& request);

// Checks that every string is UTF-8 and that no value is nested deeper than `max_value_depth`.
absl::Status CheckRequest(const faultline::otlp::ExportTraceServiceRequest& request, int max_value_depth);

// The summaries are in request order. The request must have passed CheckRequest, because this recursion has no depth
// limit.
std::vector<SpanSummary> Summarise(const faultline::otlp::ExportTraceServiceRequest& request);

// The first fields of a span. A minimal span has no others.
struct SpanHead {
  std::string_view trace_id;
  std::string_view span_id;
  std::string_view trace_state;
  std::string_view parent_span_id;
  std::string_view name;
  std::uint64_t kind{};  // OTLP's number
  std::uint64_t start_nanos{};
  std::uint64_t end_nanos{};
};
// The fingerprint of a resource and a scope. The content fingerprint of each of their spans starts from it.
core::Fingerprint SurroundingsOf(const faultline::otlp::ResourceSpans& resource_spans,
                                 const faultline::otlp::ScopeSpans& scope_spans);
// The fields that are not in `head` come from `rest`.
SpanSummary Summarise(const SpanHead& head, const faultline::otlp::Span& rest, const core::Fingerprint& surroundings);
// SpanSummary::content alone.
core::Fingerprint ContentOf(const faultline::otlp::Span& span, const core::Fingerprint& surroundings);

// The string attribute service.name, or "".
std::string ServiceName(const faultline::otlp::Resource& resource);

}  // namespace tracing::inline shipped
