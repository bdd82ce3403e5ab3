#include "protocols/tracing/span_details.h"

#include <string>

#include "protocols/tracing/span.h"
#include "protocols/tracing/trace_context.h"

namespace tracing::inline shipped {
namespace {

template <class Message>
faultline::otlp::AnyValue& NewAttribute(const char* key, Message& message) {
  faultline::otlp::KeyValue& attribute = *message.add_attributes();
  attribute.set_key(key);
  return *attribute.mutable_value();
}

// The bits of `details` that decide whether a span has each part.
enum DetailBit : std::uint64_t { kHasEvent = 2, kHasLink = 4, kHasList = 8, kIsCached = 16, kIsOk = 32, kIsCut = 64 };

}  // namespace

faultline::otlp::ResourceSpans EnvelopeOfService(std::string_view name, bool rich) {
  faultline::otlp::ResourceSpans envelope;
  NewAttribute("service.name", *envelope.mutable_resource()).set_string_value(std::string(name));
  faultline::otlp::ScopeSpans& scope = *envelope.add_scope_spans();
  if (!rich) return envelope;
  envelope.mutable_resource()->set_dropped_attributes_count(1);
  envelope.set_schema_url("schemas/1");
  scope.mutable_scope()->set_name(std::string(name) + "/http");
  scope.mutable_scope()->set_version("1.2");
  NewAttribute("auto", *scope.mutable_scope()).set_bool_value(true);
  scope.set_schema_url("schemas/2");
  return envelope;
}

void AddSpanDetails(std::uint64_t details, bool failed, faultline::otlp::Span& span) {
  constexpr std::uint64_t kMostItems = 100;
  if (failed) span.mutable_status()->set_code(faultline::otlp::Status::STATUS_CODE_ERROR);
  if (details == 0) return;
  if (failed) span.mutable_status()->set_message("failed");
  if (!failed && (details & kIsOk) != 0) span.mutable_status()->set_code(faultline::otlp::Status::STATUS_CODE_OK);
  span.set_flags(kSampled);
  NewAttribute("route", span).set_string_value(details % 3 == 0 ? "/cart" : "/");
  NewAttribute("items", span).set_int_value(static_cast<std::int64_t>(details / 2 % kMostItems));
  NewAttribute("cached", span).set_bool_value((details & kIsCached) != 0);
  if ((details & kHasList) != 0)
    NewAttribute("tags", span).mutable_array_value()->add_values()->set_bytes_value("\xFF");
  if ((details & kHasEvent) != 0) {
    faultline::otlp::Span::Event& event = *span.add_events();
    event.set_time_unix_nano(span.start_time_unix_nano());
    event.set_name("retry");
    NewAttribute("left", event).set_int_value(0);
  }
  if ((details & kHasLink) != 0) {
    faultline::otlp::Span::Link& link = *span.add_links();
    link.set_trace_id(ToBytes(TraceId{details, ~details}));
    link.set_span_id(ToBytes(SpanId{details}));
    link.set_trace_state("a=1");
    link.set_flags(kSampled);
  }
  if ((details & kIsCut) == 0) return;
  span.set_dropped_attributes_count(1);
  span.set_dropped_events_count(2);
  span.set_dropped_links_count(3);
}

}  // namespace tracing::inline shipped
