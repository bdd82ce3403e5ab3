// The messages between applications and collectors, and the applications' timers.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "protocols/core/facts.h"
#include "protocols/core/list.h"
#include "protocols/core/types.h"
#include "protocols/tracing/span.h"

namespace collector::inline shipped {

// One OTLP export: POST /v1/traces.
struct Export {
  std::uint64_t sequence{};
  tracing::Batch batch;
};

enum class ExportStatus : std::uint8_t {
  kOk,           // with `rejected` > 0 a partial success: those spans are lost, and a retry would not help
  kUnavailable,  // retry later; the export may or may not take effect
};
struct ExportAnswer {
  std::uint64_t sequence{};
  ExportStatus status{};
  std::uint64_t rejected{};
};

// The collector refused the export without reading it. None of its spans is stored.
struct ExportRefused {
  std::uint64_t sequence{};
  bool permanent{};              // the exporter must not send it again
  core::Duration retry_after{};  // if not permanent: the minimum wait before a retry; 0: no minimum
};

// One service calls another; the headers carry the caller's context (W3C Trace Context). An absent header is empty.
struct Call {
  std::string traceparent;
  std::uint32_t depth{};  // remaining depth of the call tree
  bool has_error{};       // see CallTree
  std::uint64_t key{};
  std::string tracestate{};
  facts::CallOrigin origin{};

  void AppendTo(std::string& text) const { text += "Call{" + traceparent + " " + tracestate + "}"; }
};

// A reader asks the backend for a trace: GET /api/traces/ID.
struct TraceQuery {
  std::uint64_t query{};
  tracing::TraceId trace;

  void AppendTo(std::string& text) const { text += "TraceQuery{" + std::to_string(query) + " " + ToHex(trace) + "}"; }
};
struct TraceAnswer {
  std::uint64_t query{};
  tracing::TraceId trace;
  bool has_failed{};  // an error, which says nothing of the trace
  core::List<tracing::SpanSummary> spans{};

  void AppendTo(std::string& text) const {
    text += "TraceAnswer{" + std::to_string(query) + " " +
            (has_failed ? "error" : std::to_string(spans.size()) + " spans") + "}";
  }
};
using ReaderMessage = std::variant<TraceQuery, TraceAnswer>;

// The next query is due.
struct ReaderTimer {
  bool operator==(const ReaderTimer&) const = default;
};

// The timers of an application. The substrate has its own.
struct ApplicationTimer {
  enum class Kind : std::uint8_t {
    kRecorded,       // the next recorded export is due
    kSchedule,       // the batch processor's schedule delay is over
    kExportTimeout,  // no answer to the export
    kRetry,          // the back-off is over
    kEnter,          // the next request enters the system
    kWork,           // the next operation is done
    kConnection,     // checks whether the receiver of the export has ended
  };
  Kind kind{};
  std::uint64_t operation{};  // always 0; digests include it
  bool operator==(const ApplicationTimer&) const = default;
};

inline facts::TraceId ToFact(tracing::TraceId id) { return {id.high, id.low}; }

}  // namespace collector::inline shipped
