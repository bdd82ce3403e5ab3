// A reader and a writer for OTLP/JSON.
//
// The format resembles ProtoJSON, but trace and span ids are hexadecimal. A ProtoJSON reader would silently decode them
// as base64 and get the wrong bytes (OTLP specification, "JSON Protobuf Encoding").
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span.h"

namespace tracing::inline shipped {

// Reads one TracesData or ExportTraceServiceRequest.
// * As the specification requires, it accepts ids in either case, 64-bit integers as strings or numbers, and null for a
//   default. It ignores unknown keys.
// * Like the OpenTelemetry Collector, it accepts snake_case keys and names of enum values, and reads a lone surrogate
//   as U+FFFD.
// * It accepts instrumentationLibrarySpans, the name of scopeSpans before OTLP 0.15.
// * It rejects duplicate keys (json.h explains why), and two types in one value.
// * An id of the wrong length is kept. It makes the span invalid, not the file.
//
// Errors give `name`, the line (counted from `first_line`), the column and the field.
absl::StatusOr<faultline::otlp::ExportTraceServiceRequest> ParseJson(std::string_view text, std::string_view name,
                                                                     std::size_t first_line = 1);

// These read the next value of a text that contains more than one request, or parts of requests.
class TraceReader;
void ReadRequest(TraceReader& in, faultline::otlp::ExportTraceServiceRequest& request);
void ReadResourceSpans(TraceReader& in, faultline::otlp::ResourceSpans& resource_spans);

// Writes the canonical form, as the Collector does: one line, keys in schema order, no defaults, lower-case ids, 64-bit
// integers as strings. The request must be valid for a Batch.
std::string WriteJson(const faultline::otlp::ExportTraceServiceRequest& request);

// Decodes a batch. The spans are in the order of batch.spans().
faultline::otlp::ExportTraceServiceRequest Decode(const Batch& batch);

}  // namespace tracing::inline shipped
