// W3C Trace Context Level 2: the two headers that carry a trace from one process to another.
//
// The parser is strict where lenience would invent a trace (upper case, zero ids, version ff). It is lenient where
// forward compatibility requires it (higher versions, unknown flags). An invalid traceparent is ignored together with
// its tracestate, and a new trace starts. An invalid tracestate does not affect the traceparent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/tracing/span.h"

namespace tracing::inline shipped {

inline constexpr std::uint8_t kSampled = 1;
inline constexpr std::uint8_t kRandomTraceId = 2;  // at least the last 7 bytes of the trace id are random

struct TraceContext {
  TraceId trace{};
  SpanId parent{};
  std::uint8_t flags{};  // known bits only: kSampled, kRandomTraceId
  bool operator==(const TraceContext&) const = default;
};

// Parses the value of a traceparent header. If it returns nothing, start a new trace.
std::optional<TraceContext> ParseTraceparent(std::string_view header);

// Always writes version 00, the only one implemented.
std::string FormatTraceparent(const TraceContext& context);

struct TracestateMember {
  std::string key;
  std::string value;
  bool operator==(const TracestateMember&) const = default;
};
using Tracestate = std::vector<TracestateMember>;  // the latest writer first, keys distinct

inline constexpr std::size_t kMaxTracestateMembers = 32;
inline constexpr std::size_t kMinTracestateLength = 512;  // the minimum length that must be propagated

// Parses the values of all tracestate headers, in order. Returns nothing if the whole list must be dropped.
std::optional<Tracestate> ParseTracestate(std::span<const std::string_view> headers);

// Puts a new or changed member at the front (§3.5), and drops the oldest if there are too many. Returns false and
// changes nothing if the key or the value is invalid.
bool SetTracestateMember(Tracestate& state, std::string_view key, std::string_view value);

// The header's value; omit the header if it is "". To fit into `limit`, whole members are dropped: first those over 128
// characters, then from the right (§3.3.1.5).
std::string FormatTracestate(const Tracestate& state, std::size_t limit = kMinTracestateLength);

// An entry of any carrier: HTTP headers, gRPC metadata, or the headers of a queued message.
struct Header {
  std::string name;
  std::string value;
  bool operator==(const Header&) const = default;
};
struct PropagatedContext {
  TraceContext context;
  Tracestate state;
  bool operator==(const PropagatedContext&) const = default;
};

// Names are case-insensitive (§3.2.1). Returns nothing unless there is exactly one traceparent and it is valid.
std::optional<PropagatedContext> Extract(std::span<const Header> carrier);
// The same for the values of those headers.
std::optional<PropagatedContext> ExtractFrom(std::string_view traceparent, std::span<const std::string_view> states);
// Replaces both headers, and writes their names in lower case.
void Inject(const PropagatedContext& propagated, std::vector<Header>& carrier);

}  // namespace tracing::inline shipped
