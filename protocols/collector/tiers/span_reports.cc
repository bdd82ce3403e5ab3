#include "protocols/collector/tiers/span_reports.h"

#include <string_view>

#include "protocols/tracing/otlp.h"
#include "protocols/tracing/span_content.h"

namespace collector::inline shipped::tiers {
namespace {

namespace otlp = faultline::otlp;

convergence::Attributes AttributesOf(const google::protobuf::RepeatedPtrField<otlp::KeyValue>& from) {
  convergence::Attributes attributes;
  for (const otlp::KeyValue& attribute : from) attributes[attribute.key()] = attribute.value().SerializeAsString();
  return attributes;
}

// Reads up to eight bytes of an id, starting at `first`.
std::uint64_t WordAt(std::string_view id, std::size_t first) {
  std::uint64_t word = 0;
  for (std::size_t i = first; i < first + 8 && i < id.size(); ++i) word = word << 8 | static_cast<std::uint8_t>(id[i]);
  return word;
}

void ReadReport(const otlp::Span& span, const tracing::SpanSummary& summary, KeyedReport& to) {
  to.key = {summary.trace, summary.id, static_cast<std::uint32_t>(span.kind())};
  convergence::SpanReport& report = to.report;
  report.parent = summary.parent;
  report.start_nanos = summary.start_nanos;
  report.end_nanos = summary.end_nanos;
  report.trace_state = span.trace_state();
  if (span.flags() != 0) report.flags = span.flags();
  report.name = span.name();
  if (span.status().code() == otlp::Status::STATUS_CODE_OK) report.status = convergence::StatusCode::kOk;
  if (span.status().code() == otlp::Status::STATUS_CODE_ERROR) report.status = convergence::StatusCode::kError;
  report.description = span.status().message();
  report.attributes = AttributesOf(span.attributes());
  for (const otlp::Span::Event& event : span.events()) {
    report.events.push_back({event.time_unix_nano(), event.name(), AttributesOf(event.attributes())});
  }
  for (const otlp::Span::Link& link : span.links()) {
    const tracing::TraceId trace{WordAt(link.trace_id(), 0), WordAt(link.trace_id(), 8)};
    report.links.push_back(
        {trace, {WordAt(link.span_id(), 0)}, link.trace_state(), AttributesOf(link.attributes()), link.flags()});
  }
  report.dropped = {{span.dropped_attributes_count()}, {span.dropped_events_count()}, {span.dropped_links_count()}};
}

}  // namespace

core::List<KeyedReport> ReportsOf(const tracing::Batch& batch) {
  thread_local otlp::ExportTraceServiceRequest request;     // keeps its memory for the next batch
  tracing::DecodeRequest(batch.unpadded_bytes(), request);  // cannot fail: making the batch decoded the same bytes
  core::List<KeyedReport> reports;
  auto summary = batch.spans().begin();
  for (const otlp::ResourceSpans& resource : request.resource_spans()) {
    for (const otlp::ScopeSpans& scope : resource.scope_spans()) {
      for (const otlp::Span& span : scope.spans()) ReadReport(span, *summary++, reports.emplace_back());
    }
  }
  return reports;
}

}  // namespace collector::inline shipped::tiers
