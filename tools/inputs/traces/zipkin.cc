#include "tools/inputs/traces/zipkin.h"

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"

namespace tracing::inline shipped {
namespace zipkin {
namespace {

using faultline::otlp::ExportTraceServiceRequest;
using faultline::otlp::KeyValue;
using faultline::otlp::Span;

struct Reported {
  Span span;
  std::string service;
  std::size_t line{};
};

std::string ReadService(TraceReader& in) {
  std::string service;
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "serviceName") {
      service = in.ReadString();
    } else {
      in.Skip();
    }
  }
  return service;
}

void SetText(const char* key, const std::string& text, KeyValue& attribute) {
  attribute.set_key(key);
  attribute.mutable_value()->set_string_value(text);
}

Span::SpanKind ReadKind(TraceReader& in) {
  const std::string name = in.ReadString();
  Span::SpanKind kind{};
  if (!name.empty() && !Span::SpanKind_Parse("SPAN_KIND_" + absl::AsciiStrToUpper(name), &kind))
    in.Fail("want CLIENT, SERVER, PRODUCER or CONSUMER, got " + Quoted(name));
  return kind;
}

// The tag "error" holds a message, which may be empty.
void ReadTags(TraceReader& in, Span& span) {
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (!in.CountMessage()) return;
    KeyValue& tag = *span.add_attributes();
    tag.set_key(std::string(*key));
    in.ReadPlainValue(*tag.mutable_value());
    if (tag.key() == "error") span.mutable_status()->set_code(faultline::otlp::Status::STATUS_CODE_ERROR);
  }
}

void ReadAnnotation(TraceReader& in, Span::Event& event) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "timestamp") {
      event.set_time_unix_nano(in.ReadMicroseconds());
    } else if (*field == "value") {
      event.set_name(in.ReadString());
    } else if (*field == "endpoint") {
      in.Fail("this is version 1 of Zipkin's format; want version 2, as /api/v2/traces gives it");
    } else {
      in.Skip();
    }
  }
}

void ReadSpan(TraceReader& in, Reported& reported) {
  Span& span = reported.span;
  reported.line = in.Line();
  std::int64_t duration = 0;
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "traceId") {
      span.set_trace_id(in.ReadShortId(kTraceIdBytes));
    } else if (*field == "id") {
      span.set_span_id(in.ReadShortId(kSpanIdBytes));
    } else if (*field == "parentId") {
      span.set_parent_span_id(in.ReadShortId(kSpanIdBytes));
    } else if (*field == "name") {
      span.set_name(in.ReadString());
    } else if (*field == "kind") {
      span.set_kind(ReadKind(in));
    } else if (*field == "timestamp") {
      span.set_start_time_unix_nano(in.ReadMicroseconds());
    } else if (*field == "duration") {
      duration = in.ReadSignedMicroseconds();
    } else if (*field == "localEndpoint") {
      reported.service = ReadService(in);
    } else if (*field == "remoteEndpoint") {
      if (const std::string peer = ReadService(in); !peer.empty())
        SetText("peer.service", peer, *span.add_attributes());
    } else if (*field == "tags") {
      ReadTags(in, span);
    } else if (*field == "annotations" || *field == "binaryAnnotations") {
      in.ReadEach([&] { ReadAnnotation(in, *span.add_events()); });
    } else {
      in.Skip();
    }
  }
  if (span.start_time_unix_nano() != 0) span.set_end_time_unix_nano(EndAfter(span.start_time_unix_nano(), duration));
  // The order of attributes affects a span's fingerprint, and the order of JSON keys must not.
  std::stable_sort(span.mutable_attributes()->pointer_begin(), span.mutable_attributes()->pointer_end(),
                   [](const KeyValue* a, const KeyValue* b) { return a->key() < b->key(); });
}

// A span without a parent gets the parent of another span with its id.
void ShareParents(std::deque<Reported>& spans) {
  std::map<std::string, std::string> parents;
  for (const auto& [span, service, line] : spans) {
    if (!span.parent_span_id().empty()) parents.emplace(span.trace_id() + span.span_id(), span.parent_span_id());
  }
  for (auto& [span, service, line] : spans) {
    if (!span.parent_span_id().empty()) continue;
    const auto parent = parents.find(span.trace_id() + span.span_id());
    if (parent != parents.end()) span.set_parent_span_id(parent->second);
  }
}

// The exports are in the order of their first spans.
bool TakeAll(std::deque<Reported>& spans, const TakeExport& take) {
  std::deque<std::pair<ExportTraceServiceRequest, std::size_t>> exports;  // each with its line
  std::map<std::pair<std::string, std::string>, faultline::otlp::ScopeSpans*> scopes;
  for (auto& [span, service, line] : spans) {
    auto& scope = scopes[{span.trace_id(), service}];
    if (scope == nullptr) {
      auto& resource_spans = *exports.emplace_back(ExportTraceServiceRequest(), line).first.add_resource_spans();
      if (!service.empty()) SetText("service.name", service, *resource_spans.mutable_resource()->add_attributes());
      scope = resource_spans.add_scope_spans();
    }
    scope->add_spans()->Swap(&span);
  }
  return std::all_of(exports.begin(), exports.end(), [&](const auto& each) { return take(each.first, each.second); });
}

}  // namespace
}  // namespace zipkin

// A program's log lines may have a "traceId" and an "id" too, so a span outside a list also needs its endpoint.
bool BeginsZipkin(std::string_view text) {
  TraceReader in(text, "");
  const bool listed = in.Peek() == TraceReader::Kind::kArray;
  if (listed) {
    in.BeginArray();
    if (!in.NextElement()) return false;
  }
  int missing = listed ? 2 : 3;
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key == "traceId" || *key == "id" || (!listed && *key == "localEndpoint")) --missing;
    if (missing == 0) return true;
    in.Skip();
  }
  return false;
}

bool ReadZipkinSpans(TraceReader& in, const TakeExport& take) {
  in.BeginExport();
  std::deque<zipkin::Reported> spans;
  const auto read = [&] { zipkin::ReadSpan(in, spans.emplace_back()); };
  in.Peek() == TraceReader::Kind::kArray ? in.ReadEach(read) : read();
  zipkin::ShareParents(spans);
  return in.ok() && zipkin::TakeAll(spans, take);
}

}  // namespace tracing::inline shipped
