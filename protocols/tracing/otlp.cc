#include "protocols/tracing/otlp.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "protocols/core/support/base64.h"
#include "protocols/core/support/json.h"
#include "protocols/tracing/span_content.h"
#include "protocols/tracing/trace_reader.h"

namespace tracing::inline shipped {
namespace {

using faultline::otlp::AnyValue;
using faultline::otlp::ExportTraceServiceRequest;
using faultline::otlp::InstrumentationScope;
using faultline::otlp::KeyValue;
using faultline::otlp::Resource;
using faultline::otlp::ResourceSpans;
using faultline::otlp::ScopeSpans;
using faultline::otlp::Span;
using faultline::otlp::Status;
using google::protobuf::RepeatedPtrField;

// ---- Reading ----

std::string ReadBytes(TraceReader& in) {
  const std::string text = in.ReadString();
  std::optional<std::string> bytes = DecodeBase64(text);
  if (bytes) return *std::move(bytes);
  in.Fail("want base64, got " + Quoted(text));
  return "";
}

// An enum value is a name that `parse` knows, or any integer, quoted or not.
template <class Enum, class Name>
Enum ReadEnum(TraceReader& in, bool (*parse)(Name, Enum*)) {
  if (in.Peek() != TraceReader::Kind::kString) return static_cast<Enum>(in.ReadInt32());
  const std::string name = in.ReadString();
  std::int32_t number = 0;
  if (absl::SimpleAtoi(name, &number)) return static_cast<Enum>(number);
  Enum value{};
  if (!parse(name, &value)) in.Fail("unknown name " + Quoted(name) + "; want the number of the value");
  return value;
}

void Read(TraceReader& in, KeyValue& pair, int depth_left);

void Read(TraceReader& in, AnyValue& value, int depth_left) {
  if (depth_left == 0) return in.Fail("nested too deep; at most " + std::to_string(Batch::kMaxValueDepth) + " values");
  in.BeginObject();
  while (const auto field = in.NextField()) {
    const auto before = value.value_case();
    if (*field == "stringValue") {
      value.set_string_value(in.ReadString());
    } else if (*field == "boolValue") {
      value.set_bool_value(in.ReadBool());
    } else if (*field == "intValue") {
      value.set_int_value(in.ReadInt64());
    } else if (*field == "doubleValue") {
      value.set_double_value(in.ReadDouble());
    } else if (*field == "arrayValue") {
      auto& array = *value.mutable_array_value();
      in.BeginObject();
      while (const auto inner = in.NextField()) {
        if (*inner != "values") {
          in.Skip();
          continue;
        }
        in.ReadEach([&] { Read(in, *array.add_values(), depth_left - 1); });
      }
    } else if (*field == "kvlistValue") {
      auto& list = *value.mutable_kvlist_value();
      in.BeginObject();
      while (const auto inner = in.NextField()) {
        if (*inner != "values") {
          in.Skip();
          continue;
        }
        in.ReadEach([&] { Read(in, *list.add_values(), depth_left - 1); });
      }
    } else if (*field == "bytesValue") {
      value.set_bytes_value(ReadBytes(in));
    } else {
      in.Skip();
    }
    const bool second = before != AnyValue::VALUE_NOT_SET && value.value_case() != before;
    if (second) return in.Fail("a value has one type, this one has two");
  }
}

void Read(TraceReader& in, KeyValue& pair, int depth_left) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "key") {
      pair.set_key(in.ReadString());
    } else if (*field == "value") {
      Read(in, *pair.mutable_value(), depth_left);
    } else {
      in.Skip();
    }
  }
}

void ReadAttributes(TraceReader& in, RepeatedPtrField<KeyValue>& attributes) {
  in.ReadEach([&] { Read(in, *attributes.Add(), Batch::kMaxValueDepth); });
}

void Read(TraceReader& in, Span::Event& event) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "timeUnixNano") {
      event.set_time_unix_nano(in.ReadUint64());
    } else if (*field == "name") {
      event.set_name(in.ReadString());
    } else if (*field == "attributes") {
      ReadAttributes(in, *event.mutable_attributes());
    } else if (*field == "droppedAttributesCount") {
      event.set_dropped_attributes_count(in.ReadUint32());
    } else {
      in.Skip();
    }
  }
}

void Read(TraceReader& in, Span::Link& link) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "traceId") {
      link.set_trace_id(in.ReadId(kTraceIdBytes));
    } else if (*field == "spanId") {
      link.set_span_id(in.ReadId(kSpanIdBytes));
    } else if (*field == "traceState") {
      link.set_trace_state(in.ReadString());
    } else if (*field == "attributes") {
      ReadAttributes(in, *link.mutable_attributes());
    } else if (*field == "droppedAttributesCount") {
      link.set_dropped_attributes_count(in.ReadUint32());
    } else if (*field == "flags") {
      link.set_flags(in.ReadUint32());
    } else {
      in.Skip();
    }
  }
}

void Read(TraceReader& in, Status& status) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "message") {
      status.set_message(in.ReadString());
    } else if (*field == "code") {
      status.set_code(ReadEnum<Status::StatusCode>(in, Status::StatusCode_Parse));
    } else {
      in.Skip();
    }
  }
}

void Read(TraceReader& in, Span& span) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "traceId") {
      span.set_trace_id(in.ReadId(kTraceIdBytes));
    } else if (*field == "spanId") {
      span.set_span_id(in.ReadId(kSpanIdBytes));
    } else if (*field == "traceState") {
      span.set_trace_state(in.ReadString());
    } else if (*field == "parentSpanId") {
      span.set_parent_span_id(in.ReadId(kSpanIdBytes));
    } else if (*field == "name") {
      span.set_name(in.ReadString());
    } else if (*field == "kind") {
      span.set_kind(ReadEnum<Span::SpanKind>(in, Span::SpanKind_Parse));
    } else if (*field == "startTimeUnixNano") {
      span.set_start_time_unix_nano(in.ReadUint64());
    } else if (*field == "endTimeUnixNano") {
      span.set_end_time_unix_nano(in.ReadUint64());
    } else if (*field == "attributes") {
      ReadAttributes(in, *span.mutable_attributes());
    } else if (*field == "droppedAttributesCount") {
      span.set_dropped_attributes_count(in.ReadUint32());
    } else if (*field == "events") {
      in.ReadEach([&] { Read(in, *span.add_events()); });
    } else if (*field == "droppedEventsCount") {
      span.set_dropped_events_count(in.ReadUint32());
    } else if (*field == "links") {
      in.ReadEach([&] { Read(in, *span.add_links()); });
    } else if (*field == "droppedLinksCount") {
      span.set_dropped_links_count(in.ReadUint32());
    } else if (*field == "status") {
      Read(in, *span.mutable_status());
    } else if (*field == "flags") {
      span.set_flags(in.ReadUint32());
    } else {
      in.Skip();
    }
  }
}

void Read(TraceReader& in, InstrumentationScope& scope) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "name") {
      scope.set_name(in.ReadString());
    } else if (*field == "version") {
      scope.set_version(in.ReadString());
    } else if (*field == "attributes") {
      ReadAttributes(in, *scope.mutable_attributes());
    } else if (*field == "droppedAttributesCount") {
      scope.set_dropped_attributes_count(in.ReadUint32());
    } else {
      in.Skip();
    }
  }
}

void Read(TraceReader& in, ScopeSpans& scope_spans) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "scope") {
      Read(in, *scope_spans.mutable_scope());
    } else if (*field == "spans") {
      in.ReadEach([&] { Read(in, *scope_spans.add_spans()); });
    } else if (*field == "schemaUrl") {
      scope_spans.set_schema_url(in.ReadString());
    } else {
      in.Skip();
    }
  }
}

// Before OTLP 0.15, a scope was called an instrumentation library.
void ReadLibrarySpans(TraceReader& in, ScopeSpans& scope_spans) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "instrumentationLibrary") {
      Read(in, *scope_spans.mutable_scope());
    } else if (*field == "spans") {
      in.ReadEach([&] { Read(in, *scope_spans.add_spans()); });
    } else if (*field == "schemaUrl") {
      scope_spans.set_schema_url(in.ReadString());
    } else {
      in.Skip();
    }
  }
}

void Read(TraceReader& in, Resource& resource) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "attributes") {
      ReadAttributes(in, *resource.mutable_attributes());
    } else if (*field == "droppedAttributesCount") {
      resource.set_dropped_attributes_count(in.ReadUint32());
    } else {
      in.Skip();
    }
  }
}

// ---- Writing ----

// A scalar field is written unless it has its default value. A message is written if it is present.

void WriteText(JsonWriter& out, std::string_view key, const std::string& text) {
  if (text.empty()) return;
  out.Key(key);
  out.String(text);
}

void WriteId(JsonWriter& out, std::string_view key, const std::string& id) {
  if (id.empty()) return;
  out.Key(key);
  out.String(absl::BytesToHexString(id));
}

// Also used for enums.
void WriteNumber(JsonWriter& out, std::string_view key, std::int64_t number) {
  if (number == 0) return;
  out.Key(key);
  out.Number(number);
}

void WriteTime(JsonWriter& out, std::string_view key, std::uint64_t nanos) {
  if (nanos == 0) return;
  out.Key(key);
  out.NumberAsString(nanos);
}

void Write(JsonWriter& out, const ResourceSpans& resource_spans);
void Write(JsonWriter& out, const Resource& resource);
void Write(JsonWriter& out, const ScopeSpans& scope_spans);
void Write(JsonWriter& out, const InstrumentationScope& scope);
void Write(JsonWriter& out, const Span& span);
void Write(JsonWriter& out, const Span::Event& event);
void Write(JsonWriter& out, const Span::Link& link);
void Write(JsonWriter& out, const Status& status);
void Write(JsonWriter& out, const KeyValue& pair);
void Write(JsonWriter& out, const AnyValue& value);

template <class Message>
void WriteMessage(JsonWriter& out, std::string_view key, const Message& message) {
  out.Key(key);
  Write(out, message);
}

template <class Message>
void WriteEach(JsonWriter& out, std::string_view key, const RepeatedPtrField<Message>& elements) {
  if (elements.empty()) return;
  out.Key(key);
  out.BeginArray();
  for (const Message& element : elements) Write(out, element);
  out.EndArray();
}

void Write(JsonWriter& out, const AnyValue& value) {
  out.BeginObject();
  switch (value.value_case()) {
    case AnyValue::kStringValue:
      out.Key("stringValue");
      out.String(value.string_value());
      break;
    case AnyValue::kBoolValue:
      out.Key("boolValue");
      out.Bool(value.bool_value());
      break;
    case AnyValue::kIntValue:
      out.Key("intValue");
      out.NumberAsString(value.int_value());
      break;
    case AnyValue::kDoubleValue:
      out.Key("doubleValue");
      out.Double(value.double_value());
      break;
    case AnyValue::kArrayValue:
      out.Key("arrayValue");
      out.BeginObject();
      WriteEach(out, "values", value.array_value().values());
      out.EndObject();
      break;
    case AnyValue::kKvlistValue:
      out.Key("kvlistValue");
      out.BeginObject();
      WriteEach(out, "values", value.kvlist_value().values());
      out.EndObject();
      break;
    case AnyValue::kBytesValue:
      out.Key("bytesValue");
      out.String(absl::Base64Escape(value.bytes_value()));
      break;
    case AnyValue::VALUE_NOT_SET:
      break;
  }
  out.EndObject();
}

void Write(JsonWriter& out, const KeyValue& pair) {
  out.BeginObject();
  WriteText(out, "key", pair.key());
  if (pair.has_value()) WriteMessage(out, "value", pair.value());
  out.EndObject();
}

void Write(JsonWriter& out, const Span::Event& event) {
  out.BeginObject();
  WriteTime(out, "timeUnixNano", event.time_unix_nano());
  WriteText(out, "name", event.name());
  WriteEach(out, "attributes", event.attributes());
  WriteNumber(out, "droppedAttributesCount", event.dropped_attributes_count());
  out.EndObject();
}

void Write(JsonWriter& out, const Span::Link& link) {
  out.BeginObject();
  WriteId(out, "traceId", link.trace_id());
  WriteId(out, "spanId", link.span_id());
  WriteText(out, "traceState", link.trace_state());
  WriteEach(out, "attributes", link.attributes());
  WriteNumber(out, "droppedAttributesCount", link.dropped_attributes_count());
  WriteNumber(out, "flags", link.flags());
  out.EndObject();
}

void Write(JsonWriter& out, const Status& status) {
  out.BeginObject();
  WriteText(out, "message", status.message());
  WriteNumber(out, "code", status.code());
  out.EndObject();
}

void Write(JsonWriter& out, const Span& span) {
  out.BeginObject();
  WriteId(out, "traceId", span.trace_id());
  WriteId(out, "spanId", span.span_id());
  WriteText(out, "traceState", span.trace_state());
  WriteId(out, "parentSpanId", span.parent_span_id());
  WriteText(out, "name", span.name());
  WriteNumber(out, "kind", span.kind());
  WriteTime(out, "startTimeUnixNano", span.start_time_unix_nano());
  WriteTime(out, "endTimeUnixNano", span.end_time_unix_nano());
  WriteEach(out, "attributes", span.attributes());
  WriteNumber(out, "droppedAttributesCount", span.dropped_attributes_count());
  WriteEach(out, "events", span.events());
  WriteNumber(out, "droppedEventsCount", span.dropped_events_count());
  WriteEach(out, "links", span.links());
  WriteNumber(out, "droppedLinksCount", span.dropped_links_count());
  if (span.has_status()) WriteMessage(out, "status", span.status());
  WriteNumber(out, "flags", span.flags());
  out.EndObject();
}

void Write(JsonWriter& out, const InstrumentationScope& scope) {
  out.BeginObject();
  WriteText(out, "name", scope.name());
  WriteText(out, "version", scope.version());
  WriteEach(out, "attributes", scope.attributes());
  WriteNumber(out, "droppedAttributesCount", scope.dropped_attributes_count());
  out.EndObject();
}

void Write(JsonWriter& out, const ScopeSpans& scope_spans) {
  out.BeginObject();
  if (scope_spans.has_scope()) WriteMessage(out, "scope", scope_spans.scope());
  WriteEach(out, "spans", scope_spans.spans());
  WriteText(out, "schemaUrl", scope_spans.schema_url());
  out.EndObject();
}

void Write(JsonWriter& out, const Resource& resource) {
  out.BeginObject();
  WriteEach(out, "attributes", resource.attributes());
  WriteNumber(out, "droppedAttributesCount", resource.dropped_attributes_count());
  out.EndObject();
}

void Write(JsonWriter& out, const ResourceSpans& resource_spans) {
  out.BeginObject();
  if (resource_spans.has_resource()) WriteMessage(out, "resource", resource_spans.resource());
  WriteEach(out, "scopeSpans", resource_spans.scope_spans());
  WriteText(out, "schemaUrl", resource_spans.schema_url());
  out.EndObject();
}

}  // namespace

void ReadResourceSpans(TraceReader& in, ResourceSpans& resource_spans) {
  RepeatedPtrField<ScopeSpans> old;
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "resource") {
      Read(in, *resource_spans.mutable_resource());
    } else if (*field == "scopeSpans") {
      in.ReadEach([&] { Read(in, *resource_spans.add_scope_spans()); });
    } else if (*field == "instrumentationLibrarySpans") {
      in.ReadEach([&] { ReadLibrarySpans(in, *old.Add()); });
    } else if (*field == "schemaUrl") {
      resource_spans.set_schema_url(in.ReadString());
    } else {
      in.Skip();
    }
  }
  // During the transition, programs wrote the same spans under both keys.
  if (resource_spans.scope_spans().empty()) resource_spans.mutable_scope_spans()->Swap(&old);
}

void ReadRequest(TraceReader& in, ExportTraceServiceRequest& request) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "resourceSpans") {
      in.ReadEach([&] { ReadResourceSpans(in, *request.add_resource_spans()); });
    } else {
      in.Skip();
    }
  }
}

absl::StatusOr<ExportTraceServiceRequest> ParseJson(std::string_view text, std::string_view name,
                                                    std::size_t first_line) {
  TraceReader in(text, name, first_line);
  ExportTraceServiceRequest request;
  ReadRequest(in, request);
  in.Finish();
  if (!in.ok()) return in.status();
  return request;
}

std::string WriteJson(const ExportTraceServiceRequest& request) {
  JsonWriter out;
  out.BeginObject();
  WriteEach(out, "resourceSpans", request.resource_spans());
  out.EndObject();
  return out.Take();
}

ExportTraceServiceRequest Decode(const Batch& batch) {
  ExportTraceServiceRequest request;
  DecodeRequest(batch.bytes(), request);  // cannot fail: making the batch decoded the same bytes
  return request;
}

}  // namespace tracing::inline shipped
