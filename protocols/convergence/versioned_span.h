// VersionedSpan: one span of a trace, merged from partial reports. A span may be reported while it runs, and again
// through another collector. Reports are merged field by field, and the merge is a join. So collectors with the same
// reports have the same span, regardless of the order and route of the reports.
//
// A field's merge rule follows from the operations that OpenTelemetry allows on it (specification, "Trace API", Span):
//
//   field                               a program may                           merge rule
//   parent, start, trace state, flags   set it when the span starts             set once
//   end                                 end the span; later calls are ignored   set once
//   name                                change it                               last writer wins
//   attributes                          overwrite each, but remove none         last writer wins, per key
//   status                              raise it: Ok > Error > Unset            the highest, then the last
//   events, links                       add                                     add-only sets
//   dropped counts                      do nothing: the SDK counts upwards      maxima
//
// The end is deliberately not the maximum of the reported ends. The process that started a span ends it once, so one of
// two different ends is a mistake. A maximum would silently keep the error of the clock that is furthest ahead. The
// earlier end is shown, since the first call counts, and the contradiction stays visible.
//
// The receiver of reports must limit a span's size, as tracing::Batch does. A merge that dropped data would not be a
// join.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>

#include "protocols/clocks/version_vector.h"
#include "protocols/convergence/lattice.h"
#include "protocols/core/pool.h"
#include "protocols/tracing/span.h"

namespace convergence::inline shipped {

// Identifies a span. The kind is part of the key: the client and server halves of a call may share a span id (Zipkin),
// and must not be merged.
struct SpanKey {
  tracing::TraceId trace;
  tracing::SpanId id;
  std::uint32_t kind{};  // as in OTLP
  auto operator<=>(const SpanKey&) const = default;
};

// In OTLP an attribute's value has one of several types; here it is the bytes of its encoding.
using Attributes = core::Map<std::string, std::string>;

struct SpanEvent {
  std::uint64_t time_nanos{};
  std::string name;
  Attributes attributes;
  auto operator<=>(const SpanEvent&) const = default;
};

struct SpanLink {
  tracing::TraceId trace;
  tracing::SpanId id;
  std::string trace_state;
  Attributes attributes;
  std::uint32_t flags{};
  auto operator<=>(const SpanLink&) const = default;
};

// In the specification's order of precedence, which differs from the numbers in OTLP.
enum class StatusCode : std::uint8_t { kUnset, kError, kOk };

// Among equal codes the latest wins. Ok is final: only another Ok can replace it.
struct SpanStatus {
  StatusCode code{};
  Stamp stamp;
  std::string description;  // only for kError
  auto operator<=>(const SpanStatus&) const = default;
};

struct DroppedCounts {
  Max<std::uint32_t> attributes, events, links;
  bool operator==(const DroppedCounts&) const = default;

  void Join(const DroppedCounts& other) { JoinFields(*this, other); }
  bool Covers(const DroppedCounts& other) const { return FieldsCover(*this, other); }
};

// The content of one report. An absent field is unknown, which is different from empty.
struct SpanReport {
  std::optional<tracing::SpanId> parent;  // zero: it is a root
  std::uint64_t start_nanos{};            // zero: not set (OTLP)
  std::uint64_t end_nanos{};              // zero: the span has not ended, or its end is unknown
  std::string trace_state;
  std::optional<std::uint32_t> flags;
  std::string name;  // empty: not known (OTLP)
  StatusCode status{};
  std::string description;  // of the status
  Attributes attributes;
  core::List<SpanEvent> events;
  core::List<SpanLink> links;
  DroppedCounts dropped;
};

struct VersionedSpan {
  clocks::CausalContext reports;  // the reports merged into this span
  SetOnce<tracing::SpanId> parent;
  SetOnce<std::uint64_t> start_nanos;
  SetOnce<std::uint64_t> end_nanos;
  SetOnce<std::string> trace_state;
  SetOnce<std::uint32_t> flags;
  LastWritten<std::string> name;
  Max<SpanStatus> status;
  MapOf<std::string, LastWritten<std::string>> attributes;
  AddOnlySet<SpanEvent> events;  // equal events merge: a repeated event looks like a retried report
  AddOnlySet<SpanLink> links;
  DroppedCounts dropped;
  bool operator==(const VersionedSpan&) const = default;

  // The span as known from one report alone. The collector that receives a report stamps it. After that the span is
  // forwarded and joined unchanged, and never stamped again.
  static VersionedSpan Of(const SpanReport& report, const Stamp& stamp) {
    VersionedSpan span;
    span.reports.Add(stamp.dot);
    if (report.parent) span.parent.Claim(*report.parent);
    if (report.start_nanos != 0) span.start_nanos.Claim(report.start_nanos);
    if (report.end_nanos != 0) span.end_nanos.Claim(report.end_nanos);
    if (!report.trace_state.empty()) span.trace_state.Claim(report.trace_state);
    if (report.flags) span.flags.Claim(*report.flags);
    if (!report.name.empty()) span.name = {stamp, report.name};
    span.status.value = StatusOf(report, stamp);
    for (const auto& [key, value] : report.attributes) span.attributes.JoinAt(key, {stamp, value});
    for (const SpanEvent& event : report.events) span.events.Add(event);
    for (const SpanLink& link : report.links) span.links.Add(link);
    span.dropped = report.dropped;
    return span;
  }

  // Merges the data and `reports` in one step.
  void Join(const VersionedSpan& other) { JoinFields(*this, other); }
  bool Covers(const VersionedSpan& other) const { return FieldsCover(*this, other); }

  // Never true for spans from a well-behaved SDK.
  bool Contradicted() const {
    return parent.Contradicted() || start_nanos.Contradicted() || end_nanos.Contradicted() ||
           trace_state.Contradicted() || flags.Contradicted();
  }

 private:
  static SpanStatus StatusOf(const SpanReport& report, const Stamp& stamp) {
    if (report.status == StatusCode::kUnset) return {};  // setting Unset is ignored
    return {report.status, stamp, report.status == StatusCode::kError ? report.description : std::string()};
  }
};

using VersionedSpans = MapOf<SpanKey, VersionedSpan>;

}  // namespace convergence::inline shipped
