#include "tools/inputs/traces/sdk_console.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

#include "absl/strings/ascii.h"

namespace tracing::inline shipped {
namespace {

using faultline::otlp::InstrumentationScope;
using faultline::otlp::KeyValue;
using faultline::otlp::ResourceSpans;
using faultline::otlp::Span;
using faultline::otlp::Status;
using google::protobuf::RepeatedPtrField;
using Attributes = RepeatedPtrField<KeyValue>;

// Calls `read` with each field of an object. If `read` returns false, the value is skipped.
template <class ReadOne>
void ReadFields(TraceReader& in, ReadOne read) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (!read(*field)) in.Skip();
  }
}

// {"http.method": "GET"}. PHP prints an empty map as [].
void ReadAttributeMap(TraceReader& in, Attributes& attributes) {
  if (in.Peek() == TraceReader::Kind::kArray) return in.Skip();
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (!in.CountMessage()) return;
    KeyValue& attribute = *attributes.Add();
    attribute.set_key(std::string(*key));
    in.ReadPlainValue(*attribute.mutable_value());
  }
}

// [{"Key": "http.method", "Value": {"Type": "STRING", "Value": "GET"}}]
void ReadAttributeList(TraceReader& in, Attributes& attributes) {
  in.ReadEach([&] {
    KeyValue& attribute = *attributes.Add();
    ReadFields(in, [&](std::string_view field) {
      if (field == "Key") attribute.set_key(in.ReadString());
      if (field == "Value") {
        ReadFields(in, [&](std::string_view part) {
          if (part == "Value") in.ReadPlainValue(*attribute.mutable_value());
          return part == "Value";
        });
      }
      return field == "Key" || field == "Value";
    });
  });
}

struct Context {
  std::string trace;
  std::string span;
  std::string state;
};

// {"trace_id": …, "span_id": …}, or with "TraceID" and "SpanID", or "traceId" and "spanId"
Context ReadContext(TraceReader& in) {
  Context context;
  ReadFields(in, [&](std::string_view field) {
    const std::string name = absl::AsciiStrToLower(std::string(field));
    if (name == "traceid") {
      context.trace = in.ReadShortId(kTraceIdBytes);
    } else if (name == "spanid") {
      context.span = in.ReadShortId(kSpanIdBytes);
    } else if (name == "tracestate" && in.Peek() == TraceReader::Kind::kString) {
      context.state = in.ReadString();
      if (context.state == "[]") context.state.clear();  // Python's empty state
    } else {
      return false;
    }
    return true;
  });
  return context;
}

void SetContext(Context context, Span& span) {
  span.set_trace_id(std::move(context.trace));
  span.set_span_id(std::move(context.span));
  span.set_trace_state(std::move(context.state));
}

void ReadLinks(TraceReader& in, Span& span) {
  in.ReadEach([&] {
    Span::Link& link = *span.add_links();
    ReadFields(in, [&](std::string_view field) {
      if (field != "context" && field != "SpanContext") return false;
      Context context = ReadContext(in);
      link.set_trace_id(std::move(context.trace));
      link.set_span_id(std::move(context.span));
      return true;
    });
  });
}

std::string_view Without(std::string_view prefix, std::string_view text) {
  return text.substr(text.starts_with(prefix) ? prefix.size() : 0);
}

// Reads an enum value such as "SpanKind.SERVER", "KIND_SERVER" or "Server". `prefix` is that of OTLP's names.
template <class Enum, class Name>
Enum ReadName(TraceReader& in, std::string_view prefix, bool (*parse)(Name, Enum*)) {
  const std::string text = in.ReadString();
  const std::string_view name = Without("KIND_", Without("SpanKind.", text));
  Enum value{};
  if (!parse(std::string(prefix) + absl::AsciiStrToUpper(std::string(name)), &value))
    in.Fail("unknown name " + Quoted(text));
  return value;
}
Span::SpanKind ReadKind(TraceReader& in) { return ReadName<Span::SpanKind>(in, "SPAN_KIND_", Span::SpanKind_Parse); }
Status::StatusCode ReadCode(TraceReader& in) {
  return ReadName<Status::StatusCode>(in, "STATUS_CODE_", Status::StatusCode_Parse);
}

// {"attributes": {"service.name": "shop"}, "schema_url": ""}, or the attributes alone.
void ReadResource(TraceReader& in, Attributes& attributes) {
  if (in.Peek() == TraceReader::Kind::kArray) return in.Skip();
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key == "attributes") {
      ReadAttributeMap(in, attributes);
    } else if (*key == "schema_url") {
      in.Skip();
    } else {
      if (!in.CountMessage()) return;
      KeyValue& attribute = *attributes.Add();
      attribute.set_key(std::string(*key));
      in.ReadPlainValue(*attribute.mutable_value());
    }
  }
}

// Saturates on overflow. The file reader then reports the broken timestamp.
void SetEnd(std::uint64_t duration, Span& span) {
  const std::uint64_t start = span.start_time_unix_nano();
  span.set_end_time_unix_nano(start + std::min(duration, std::numeric_limits<std::uint64_t>::max() - start));
}

// {name: 'retry', time: [ 1772352000, 40000000 ]}, seconds and nanoseconds
void ReadJavaScriptEvent(TraceReader& in, Span::Event& event) {
  ReadFields(in, [&](std::string_view field) {
    if (field == "name") {
      event.set_name(in.ReadString());
    } else if (field == "time") {
      std::uint64_t nanos = 0;
      in.ReadEach([&] { nanos = nanos * 1'000'000'000 + in.ReadUint64(); });
      event.set_time_unix_nano(nanos);
    } else if (field == "attributes") {
      ReadAttributeMap(in, *event.mutable_attributes());
    } else {
      return false;
    }
    return true;
  });
}

void ReadScope(TraceReader& in, InstrumentationScope& scope) {
  ReadFields(in, [&](std::string_view field) {
    const std::string name = absl::AsciiStrToLower(std::string(field));
    if (in.Peek() != TraceReader::Kind::kString || (name != "name" && name != "version")) return false;
    name == "name" ? scope.set_name(in.ReadString()) : scope.set_version(in.ReadString());
    return true;
  });
}

}  // namespace

void ReadContextSpan(TraceReader& in, ResourceSpans& into) {
  Span& span = *into.add_scope_spans()->add_spans();
  const auto read_event = [&] {
    Span::Event& event = *span.add_events();
    ReadFields(in, [&](std::string_view field) {
      if (field == "name") {
        event.set_name(in.ReadString());
      } else if (field == "timestamp") {
        event.set_time_unix_nano(in.ReadTimestamp());
      } else if (field == "attributes") {
        ReadAttributeMap(in, *event.mutable_attributes());
      } else {
        return false;
      }
      return true;
    });
  };
  ReadFields(in, [&](std::string_view field) {
    if (field == "name") {
      span.set_name(in.ReadString());
    } else if (field == "context") {
      SetContext(ReadContext(in), span);
    } else if (field == "kind") {
      span.set_kind(ReadKind(in));
    } else if (field == "parentId" || field == "parentSpanId") {
      span.set_parent_span_id(in.ReadShortId(kSpanIdBytes));
    } else if (field == "startTime" || field == "start") {
      span.set_start_time_unix_nano(in.ReadTimestamp());
    } else if (field == "endTime" || field == "end") {
      span.set_end_time_unix_nano(in.ReadTimestamp());
    } else if (field == "attributes") {
      ReadAttributeMap(in, *span.mutable_attributes());
    } else if (field == "events") {
      in.ReadEach(read_event);
    } else if (field == "links") {
      ReadLinks(in, span);
    } else if (field == "status") {
      ReadFields(in, [&](std::string_view part) {
        if (part != "statusCode" && part != "code") return false;
        span.mutable_status()->set_code(ReadCode(in));
        return true;
      });
    } else if (field == "resource") {
      ReadResource(in, *into.mutable_resource()->mutable_attributes());
    } else {
      return false;
    }
    return true;
  });
}

void ReadGoSpan(TraceReader& in, ResourceSpans& into) {
  auto& scope_spans = *into.add_scope_spans();
  Span& span = *scope_spans.add_spans();
  const auto read_event = [&] {
    Span::Event& event = *span.add_events();
    ReadFields(in, [&](std::string_view field) {
      if (field == "Name") {
        event.set_name(in.ReadString());
      } else if (field == "Time") {
        event.set_time_unix_nano(in.ReadTimestamp());
      } else if (field == "Attributes") {
        ReadAttributeList(in, *event.mutable_attributes());
      } else {
        return false;
      }
      return true;
    });
  };
  ReadFields(in, [&](std::string_view field) {
    if (field == "Name") {
      span.set_name(in.ReadString());
    } else if (field == "SpanContext") {
      SetContext(ReadContext(in), span);
    } else if (field == "Parent") {
      span.set_parent_span_id(ReadContext(in).span);
    } else if (field == "SpanKind") {
      span.set_kind(static_cast<Span::SpanKind>(in.ReadInt32()));  // numbered as in OTLP
    } else if (field == "StartTime") {
      span.set_start_time_unix_nano(in.ReadTimestamp());
    } else if (field == "EndTime") {
      span.set_end_time_unix_nano(in.ReadTimestamp());
    } else if (field == "Attributes") {
      ReadAttributeList(in, *span.mutable_attributes());
    } else if (field == "Events") {
      in.ReadEach(read_event);
    } else if (field == "Links") {
      ReadLinks(in, span);
    } else if (field == "Status") {
      ReadFields(in, [&](std::string_view part) {
        if (part != "Code") return false;
        span.mutable_status()->set_code(ReadCode(in));
        return true;
      });
    } else if (field == "Resource") {
      ReadAttributeList(in, *into.mutable_resource()->mutable_attributes());
    } else if (field == "InstrumentationScope" || field == "InstrumentationLibrary") {
      ReadScope(in, *scope_spans.mutable_scope());
    } else {
      return false;
    }
    return true;
  });
}

void ReadJavaScriptSpan(TraceReader& in, ResourceSpans& into) {
  auto& scope_spans = *into.add_scope_spans();
  Span& span = *scope_spans.add_spans();
  std::int64_t duration = 0;
  ReadFields(in, [&](std::string_view field) {
    if (field == "traceId") {
      span.set_trace_id(in.ReadShortId(kTraceIdBytes));
    } else if (field == "id") {
      span.set_span_id(in.ReadShortId(kSpanIdBytes));
    } else if (field == "parentId") {
      span.set_parent_span_id(in.ReadShortId(kSpanIdBytes));
    } else if (field == "parentSpanContext") {
      span.set_parent_span_id(ReadContext(in).span);
    } else if (field == "name") {
      span.set_name(in.ReadString());
    } else if (field == "kind") {
      // JavaScript numbers the kinds from 0 (internal)
      span.set_kind(static_cast<Span::SpanKind>(in.ReadUint32() + 1));
    } else if (field == "timestamp") {
      span.set_start_time_unix_nano(in.ReadMicroseconds());
    } else if (field == "duration") {
      duration = in.ReadSignedMicroseconds();
    } else if (field == "attributes") {
      ReadAttributeMap(in, *span.mutable_attributes());
    } else if (field == "events") {
      in.ReadEach([&] { ReadJavaScriptEvent(in, *span.add_events()); });
    } else if (field == "links") {
      ReadLinks(in, span);
    } else if (field == "status") {
      ReadFields(in, [&](std::string_view part) {
        if (part == "code") span.mutable_status()->set_code(static_cast<Status::StatusCode>(in.ReadInt32()));
        return part == "code";
      });
    } else if (field == "resource") {
      ReadResource(in, *into.mutable_resource()->mutable_attributes());
    } else if (field == "instrumentationScope" || field == "instrumentationLibrary") {
      ReadScope(in, *scope_spans.mutable_scope());
    } else {
      return false;
    }
    return true;
  });
  span.set_end_time_unix_nano(EndAfter(span.start_time_unix_nano(), duration));
}

void ReadListedSpan(TraceReader& in, ResourceSpans& into) {
  Span& span = *into.add_scope_spans()->add_spans();
  std::uint64_t duration = 0;
  ReadFields(in, [&](std::string_view field) {
    if (field == "traceid") {
      span.set_trace_id(in.ReadShortId(kTraceIdBytes));
    } else if (field == "spanid") {
      span.set_span_id(in.ReadShortId(kSpanIdBytes));
    } else if (field == "parentspanid") {
      span.set_parent_span_id(in.ReadShortId(kSpanIdBytes));
    } else if (field == "name" || field == "displayname") {
      span.set_name(in.ReadString());
    } else if (field == "kind" || field == "spankind") {
      span.set_kind(ReadKind(in));
    } else if (field == "start" || field == "starttime") {
      span.set_start_time_unix_nano(in.ReadTimestamp());
    } else if (field == "duration") {
      duration = in.ReadElapsed();
    } else if (field == "status" || field == "statuscode") {
      span.mutable_status()->set_code(ReadCode(in));
    } else if (field == "attributes") {
      ReadAttributeMap(in, *span.mutable_attributes());
    } else if (field == "resources") {
      ReadAttributeMap(in, *into.mutable_resource()->mutable_attributes());
    } else {
      return false;
    }
    return true;
  });
  SetEnd(duration, span);
}

}  // namespace tracing::inline shipped
