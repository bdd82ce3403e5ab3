// Reads recorded traces from text: a sequence of JSON objects in any of these formats.
//
//   OTLP                {"resourceSpans":[…]}: the OpenTelemetry collector's file exporter, SDKs
//   a trace store       tempo.h, jaeger.h, zipkin.h
//   an SDK's console    sdk_console.h
//
// The objects may be on one line each, span many lines, or be in an array. In console output, other lines between the
// spans are skipped. In all other formats, a line that is not JSON is an error. Objects without spans, such as metrics
// that a collector wrote into the same file, count as empty exports.
//
// The text may also be a Collector's log (debug_exporter.h).
#pragma once

#include <string_view>

#include "absl/status/status.h"
#include "protocols/tracing/trace_reader.h"

namespace tracing::inline shipped {

// A NotFound error that lists the supported sources.
absl::Status NotTraces(std::string_view name);

// Returns NotFound if the text holds no traces. Returns OK also if `take` stopped the reading.
//
// A file that is still being written may end inside a value. With `incomplete_line`, that value is left out and its
// first line is stored there. A text that is a single incomplete value of several lines is still an error.
absl::Status ReadTraceText(std::string_view text, std::string_view name, const TakeExport& take,
                           std::size_t* incomplete_line = nullptr);

}  // namespace tracing::inline shipped
