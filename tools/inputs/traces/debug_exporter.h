// Reads the spans in a Collector's log, as its `debug` exporter prints them with `verbosity: detailed`
// (opentelemetry-collector, exporter/debugexporter/internal/otlptext).
//
//   2026-03-02T10:00:01.200Z  info  ResourceSpans #0
//   Resource attributes:
//        -> service.name: Str(cart)
//   ScopeSpans #0
//   Span #0
//       Trace ID       : 12ab12ab12ab12ab12ab12ab12ab12ab
//
// Each resource becomes one export, and other lines are skipped. Lines may have a prefix, as from Docker Compose or
// journald, or be wrapped in JSON. The exporter escapes nothing, so a string ends at its last closing parenthesis
// before the next known line.
#pragma once

#include <cstddef>
#include <string_view>

#include "absl/status/status.h"
#include "protocols/tracing/trace_reader.h"

namespace tracing::inline shipped {

// As ReadTraceText. Returns NotFound if the text has no such span.
absl::Status ReadDebugExporter(std::string_view text, std::string_view name, const TakeExport& take,
                               std::size_t* incomplete_line);

// Whether the text has the exporter's count of spans, which it logs at every verbosity.
bool HasDebugSummary(std::string_view text);

}  // namespace tracing::inline shipped
