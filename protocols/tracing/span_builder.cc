#include "protocols/tracing/span_builder.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "google/protobuf/io/coded_stream.h"
#include "protocols/core/check.h"
#include "protocols/core/fingerprint_map.h"
#include "protocols/core/wire.h"
#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span_content.h"
#include "protocols/tracing/span_details.h"

namespace tracing::inline shipped {
namespace {

using faultline::otlp::ResourceSpans;
using faultline::otlp::Span;

std::string NameOf(const GeneratedSpan& span) {
  std::array<char, 24> name{'o', 'p', '-'};
  return {name.data(), std::to_chars(name.data() + 3, name.data() + name.size(), span.name).ptr};
}

// The ids of a span as on the wire.
class WireIds {
 public:
  explicit WireIds(const GeneratedSpan& span) : has_parent_(IsValid(span.parent)) {
    char* next = bytes_.data();
    for (const std::uint64_t word : {span.trace.high, span.trace.low, span.id.value, span.parent.value}) {
#pragma GCC unroll 8
      for (int shift = 56; shift >= 0; shift -= 8) *next++ = static_cast<char>(word >> shift);
    }
  }
  [[nodiscard]] std::string_view trace() const { return {bytes_.data(), 16}; }
  [[nodiscard]] std::string_view id() const { return {bytes_.data() + 16, 8}; }
  [[nodiscard]] std::string_view parent() const { return {bytes_.data() + 24, has_parent_ ? 8U : 0U}; }

 private:
  std::array<char, 32> bytes_{};
  bool has_parent_;
};

// These write Protobuf's encoding of a field with a number below 16, and advance `out`. Like Protobuf, they omit
// default values.
inline void PutVarint(int tag, std::uint64_t number, char*& out) {
  *out++ = static_cast<char>(tag);
  for (; number >= 0x80; number >>= 7) *out++ = static_cast<char>(number | 0x80);
  *out++ = static_cast<char>(number);
}
inline void PutBytes(int field, std::string_view bytes, char*& out) {
  if (bytes.empty()) return;
  PutVarint(field << 3 | 2, bytes.size(), out);
  std::memcpy(out, bytes.data(), bytes.size());
  out += bytes.size();
}
inline void PutNumber(int field, std::uint64_t number, char*& out) {
  if (number != 0) PutVarint(field << 3, number, out);
}
inline void PutTime(int field, std::uint64_t nanos, char*& out) {
  if (nanos == 0) return;
  *out++ = static_cast<char>(field << 3 | 1);
#pragma GCC unroll 8
  for (std::size_t i = 0; i < 8; ++i) *out++ = static_cast<char>(nanos >> (8 * i));
}

void PutLength(int field, std::size_t length, std::string& out) {
  out += static_cast<char>(field << 3 | 2);
  core::AppendVarint(out, length);
}

// The size of a field that PutBytes writes.
std::size_t WithPrefix(std::size_t length) {
  return 1 + google::protobuf::io::CodedOutputStream::VarintSize64(length) + length;
}

// The fields after the times. The result is valid until the next call.
const Span& RestOf(const GeneratedSpan& span) {
  if (span.details == 0 && !span.failed) return Span::default_instance();
  thread_local Span rest;
  rest.Clear();
  rest.set_start_time_unix_nano(span.start_nanos);  // for its events
  AddSpanDetails(span.details, span.failed, rest);
  rest.clear_start_time_unix_nano();
  return rest;
}

// The result lies in `buffer`.
[[gnu::flatten]] std::string_view Encode(const GeneratedSpan& span, std::string& buffer) {
  constexpr std::size_t kMostOtherBytes = 128;  // ids, name, kind, times and their tags need less
  if (buffer.size() < kMostOtherBytes + span.trace_state.size())
    buffer.resize(kMostOtherBytes + span.trace_state.size());
  char* out = buffer.data();
  const WireIds ids(span);
  PutBytes(Span::kTraceIdFieldNumber, ids.trace(), out);
  PutBytes(Span::kSpanIdFieldNumber, ids.id(), out);
  PutBytes(Span::kTraceStateFieldNumber, span.trace_state, out);
  PutBytes(Span::kParentSpanIdFieldNumber, ids.parent(), out);
  PutBytes(Span::kNameFieldNumber, NameOf(span), out);
  PutNumber(Span::kKindFieldNumber, span.kind, out);
  PutTime(Span::kStartTimeUnixNanoFieldNumber, span.start_nanos, out);
  PutTime(Span::kEndTimeUnixNanoFieldNumber, span.end_nanos, out);
  if (span.details == 0 && !span.failed) return {buffer.data(), out};
  buffer.resize(static_cast<std::size_t>(out - buffer.data()));
  CHECK(RestOf(span).AppendToString(&buffer));
  return buffer;
}

// The fields of a service's resource and scope, without the spans.
struct Envelope {
  std::string resource, scope;
  core::Fingerprint surroundings;
};

// Building and encoding these messages takes longer than the rest of a small export.
const Envelope& EnvelopeOf(const std::string& name, bool rich) {
  thread_local core::FingerprintMap<Envelope> known;
  const auto [envelope, is_new] = known.TryEmplace(core::FingerprintOf(std::pair(std::string_view(name), rich)));
  if (!is_new) return *envelope;
  ResourceSpans resource = EnvelopeOfService(name, rich);
  envelope->surroundings = SurroundingsOf(resource, resource.scope_spans(0));
  envelope->scope = resource.scope_spans(0).SerializeAsString();
  resource.clear_scope_spans();
  envelope->resource = resource.SerializeAsString();
  return *envelope;
}

Service ServiceOf(std::string name, bool rich) {
  const core::Fingerprint surroundings = EnvelopeOf(name, rich).surroundings;
  return {std::move(name), surroundings, 0, rich};
}

}  // namespace

Service Service::Named(std::string name) { return ServiceOf(std::move(name), false); }
Service Service::Rich(std::string name) { return ServiceOf(std::move(name), true); }

Batch EncodeSpans(const Service& service, std::span<const GeneratedSpan> spans) {
  std::vector<SpanSummary> summaries;
  summaries.reserve(spans.size());
  for (const GeneratedSpan& span : spans) summaries.push_back(SummaryOf(service, span));
  return EncodeSummarised(service, spans, summaries);
}

// No validation is needed: the service's name is UTF-8, and the caller respects MostSpansInExport.
Batch EncodeSummarised(const Service& service, std::span<const GeneratedSpan> spans,
                       std::span<const SpanSummary> summaries) {
  if (spans.empty()) return {};  // "senders should not make empty envelopes" (OTLP specification)
  const Envelope& envelope = EnvelopeOf(service.name, service.rich);
  thread_local std::string buffer, scope;  // they keep their capacity
  scope = envelope.scope;
  Padding padding;
  if (service.span_size > 0) padding.by_span.reserve(spans.size());
  std::size_t padded = scope.size();
  for (const GeneratedSpan& span : spans) {
    const std::string_view one = Encode(span, buffer);
    const std::size_t filler = one.size() + Padding::kLeast > service.span_size ? 0 : service.span_size - one.size();
    if (service.span_size > 0) padding.by_span.push_back(static_cast<std::uint32_t>(filler));
    padded += WithPrefix(one.size() + filler);
    PutLength(faultline::otlp::ScopeSpans::kSpansFieldNumber, one.size(), scope);
    scope += one;
  }
  padding.export_size = WithPrefix(envelope.resource.size() + WithPrefix(padded));
  const std::size_t resource_size = envelope.resource.size() + WithPrefix(scope.size());
  std::string bytes;
  bytes.reserve(WithPrefix(resource_size));
  PutLength(faultline::otlp::ExportTraceServiceRequest::kResourceSpansFieldNumber, resource_size, bytes);
  bytes += envelope.resource;
  PutLength(ResourceSpans::kScopeSpansFieldNumber, scope.size(), bytes);
  bytes += scope;
  return Batch::FromUnpadded(std::move(bytes), {summaries.begin(), summaries.end()}, service.name, std::move(padding));
}

SpanSummary SummaryOf(const Service& service, const GeneratedSpan& span) {
  const WireIds ids(span);
  const std::string name = NameOf(span);
  return Summarise({.trace_id = ids.trace(),
                    .span_id = ids.id(),
                    .trace_state = span.trace_state,
                    .parent_span_id = ids.parent(),
                    .name = name,
                    .kind = span.kind,
                    .start_nanos = span.start_nanos,
                    .end_nanos = span.end_nanos},
                   RestOf(span), service.surroundings);
}

}  // namespace tracing::inline shipped
