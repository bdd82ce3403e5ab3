#include "tools/inputs/traces/jaeger.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace tracing::inline shipped {
namespace {

using faultline::otlp::ExportTraceServiceRequest;
using faultline::otlp::KeyValue;
using faultline::otlp::Resource;
using faultline::otlp::Span;
using faultline::otlp::Status;
using google::protobuf::RepeatedPtrField;

// Reads a tag of a span or a process, or a field of a log.
void ReadTag(TraceReader& in, KeyValue& tag) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "key") {
      tag.set_key(in.ReadString());
    } else if (*field == "value") {
      in.ReadPlainValue(*tag.mutable_value());
    } else {
      in.Skip();  // the type is evident from the value
    }
  }
}

Span::SpanKind KindOfTag(const std::string& kind) {
  static const std::map<std::string, Span::SpanKind> kKinds = {{"internal", Span::SPAN_KIND_INTERNAL},
                                                               {"server", Span::SPAN_KIND_SERVER},
                                                               {"client", Span::SPAN_KIND_CLIENT},
                                                               {"producer", Span::SPAN_KIND_PRODUCER},
                                                               {"consumer", Span::SPAN_KIND_CONSUMER}};
  const auto known = kKinds.find(kind);
  return known == kKinds.end() ? Span::SPAN_KIND_UNSPECIFIED : known->second;
}

// Converts the tags for which OTLP has dedicated fields.
void Interpret(const KeyValue& tag, Span& span) {
  if (tag.key() == "span.kind") span.set_kind(KindOfTag(tag.value().string_value()));
  if (tag.key() == "error" && (tag.value().bool_value() || tag.value().string_value() == "true")) {
    span.mutable_status()->set_code(Status::STATUS_CODE_ERROR);
  }
}

void ReadLog(TraceReader& in, Span::Event& event) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "timestamp") {
      event.set_time_unix_nano(in.ReadMicroseconds());
    } else if (*field == "fields") {
      in.ReadEach([&] {
        KeyValue& tag = *event.add_attributes();
        ReadTag(in, tag);
        if (tag.key() == "event") event.set_name(tag.value().string_value());
      });
    } else {
      in.Skip();
    }
  }
}

struct Reference {
  std::string type;
  std::string trace;
  std::string span;
};

Reference ReadReference(TraceReader& in) {
  Reference reference;
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "refType") {
      reference.type = in.ReadString();
    } else if (*field == "traceID") {
      reference.trace = in.ReadShortId(kTraceIdBytes);
    } else if (*field == "spanID") {
      reference.span = in.ReadShortId(kSpanIdBytes);
    } else {
      in.Skip();
    }
  }
  return reference;
}

// The parent is the first CHILD_OF reference in the same trace, or failing that the first of any type. The rest are
// links.
void Refer(const std::vector<Reference>& references, Span& span) {
  const Reference* parent = nullptr;
  for (const Reference& reference : references) {
    if (!reference.trace.empty() && !span.trace_id().empty() && reference.trace != span.trace_id()) continue;
    if (parent == nullptr || (parent->type != "CHILD_OF" && reference.type == "CHILD_OF")) parent = &reference;
  }
  for (const Reference& reference : references) {
    if (&reference == parent) {
      span.set_parent_span_id(reference.span);
      continue;
    }
    Span::Link& link = *span.add_links();
    link.set_trace_id(reference.trace);
    link.set_span_id(reference.span);
  }
}

struct JaegerTrace {
  std::string id;
  RepeatedPtrField<Span> spans;
  std::vector<std::string> process_of;  // by span
  std::map<std::string, Resource> processes;
};

void ReadSpan(TraceReader& in, JaegerTrace& trace) {
  Span& span = *trace.spans.Add();
  std::string& process = trace.process_of.emplace_back();
  std::vector<Reference> references;
  std::int64_t duration = 0;
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "traceID") {
      span.set_trace_id(in.ReadShortId(kTraceIdBytes));
    } else if (*field == "spanID") {
      span.set_span_id(in.ReadShortId(kSpanIdBytes));
    } else if (*field == "operationName") {
      span.set_name(in.ReadString());
    } else if (*field == "references") {
      in.ReadEach([&] { references.push_back(ReadReference(in)); });
    } else if (*field == "startTime") {
      span.set_start_time_unix_nano(in.ReadMicroseconds());
    } else if (*field == "duration") {
      duration = in.ReadSignedMicroseconds();
    } else if (*field == "tags") {
      in.ReadEach([&] {
        ReadTag(in, *span.add_attributes());
        Interpret(*span.attributes().rbegin(), span);
      });
    } else if (*field == "logs") {
      in.ReadEach([&] { ReadLog(in, *span.add_events()); });
    } else if (*field == "processID") {
      process = in.ReadString();
    } else {
      in.Skip();
    }
  }
  span.set_end_time_unix_nano(EndAfter(span.start_time_unix_nano(), duration));
  Refer(references, span);
}

void ReadProcess(TraceReader& in, Resource& process) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "serviceName") {
      KeyValue& name = *process.add_attributes();
      name.set_key("service.name");
      name.mutable_value()->set_string_value(in.ReadString());
      // Move it to the front, whatever the order of the keys: attribute order affects a span's fingerprint.
      for (int i = process.attributes_size() - 1; i > 0; --i) process.mutable_attributes()->SwapElements(i, i - 1);
    } else if (*field == "tags") {
      in.ReadEach([&] { ReadTag(in, *process.add_attributes()); });
    } else {
      in.Skip();
    }
  }
}

// One export per process, in the order of the processes' first spans.
std::vector<ExportTraceServiceRequest> ExportsOf(JaegerTrace trace) {
  std::vector<ExportTraceServiceRequest> requests;
  std::map<std::string, std::size_t> places;
  for (int i = 0; i < trace.spans.size(); ++i) {
    const std::string& process = trace.process_of[static_cast<std::size_t>(i)];
    const auto [place, fresh] = places.emplace(process, requests.size());
    if (fresh) {
      auto& resource_spans = *requests.emplace_back().add_resource_spans();
      *resource_spans.mutable_resource() = std::move(trace.processes[process]);
      resource_spans.add_scope_spans();
    }
    Span& span = trace.spans[i];
    if (span.trace_id().empty()) span.set_trace_id(trace.id);
    requests[place->second].mutable_resource_spans(0)->mutable_scope_spans(0)->add_spans()->Swap(&span);
  }
  return requests;
}

}  // namespace

bool ReadJaegerTrace(TraceReader& in, const TakeExport& take) {
  const std::size_t line = in.Line();
  in.BeginExport();
  JaegerTrace trace;
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field == "traceID") {
      trace.id = in.ReadShortId(kTraceIdBytes);
    } else if (*field == "spans") {
      in.ReadEach([&] { ReadSpan(in, trace); });
    } else if (*field == "processes") {
      in.BeginObject();
      while (const auto key = in.NextKey()) {
        if (in.CountMessage()) ReadProcess(in, trace.processes[std::string(*key)]);
      }
    } else {
      in.Skip();
    }
  }
  if (!in.ok()) return false;
  const std::vector<ExportTraceServiceRequest> exports = ExportsOf(std::move(trace));
  return std::all_of(exports.begin(), exports.end(), [&](const auto& request) { return take(request, line); });
}

bool ReadJaegerTraces(TraceReader& in, const TakeExport& take) {
  in.BeginObject();
  while (const auto field = in.NextField()) {
    if (*field != "data" || in.Peek() != TraceReader::Kind::kArray) {
      in.Skip();
      continue;
    }
    in.BeginArray();
    while (in.NextElement()) {
      if (!ReadJaegerTrace(in, take)) return false;
    }
  }
  return in.ok();
}

}  // namespace tracing::inline shipped
