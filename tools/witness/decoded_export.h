// DecodedExport: the bytes of an export, read by Protobuf's parser. Applications and collectors write and cut those
// bytes with code of their own, and pass on summaries that nothing else compares with them.
#pragma once

#include <algorithm>
#include <concepts>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/escaping.h"
#include "google/protobuf/text_format.h"
#include "protocols/tracing/otlp.pb.h"
#include "protocols/tracing/span.h"
#include "protocols/tracing/span_content.h"

namespace tools::witness {

namespace otlp = faultline::otlp;

struct PlacedSpan {
  const otlp::ResourceSpans* resource;
  const otlp::ScopeSpans* scope;
  const otlp::Span* span;
};

class DecodedExport {
 public:
  // Keeps its memory for the next export, and for the next run.
  static DecodedExport& OfThread() {
    thread_local DecodedExport decoded;
    return decoded;
  }

  // Malformed bytes have no spans.
  const std::vector<PlacedSpan>& Read(const tracing::Batch& batch) {
    spans_.clear();
    if (!tracing::DecodeRequest(batch.unpadded_bytes(), request_)) return spans_;
    for (const otlp::ResourceSpans& resource : request_.resource_spans()) {
      for (const otlp::ScopeSpans& scope : resource.scope_spans()) {
        for (const otlp::Span& span : scope.spans()) spans_.push_back({&resource, &scope, &span});
      }
    }
    return spans_;
  }
  [[nodiscard]] const otlp::ExportTraceServiceRequest& request() const { return request_; }

 private:
  otlp::ExportTraceServiceRequest request_;
  std::vector<PlacedSpan> spans_;
};

// Keeps the first field that differs.
class SpanComparison {
 public:
  std::string_view field;
  std::string meant, found;

  void OfEnvelopes(const PlacedSpan& a, const PlacedSpan& b) {
    Compare("resource", a.resource->resource(), b.resource->resource());
    Compare("resource's schema_url", a.resource->schema_url(), b.resource->schema_url());
    Compare("scope", a.scope->scope(), b.scope->scope());
    Compare("scope's schema_url", a.scope->schema_url(), b.scope->schema_url());
  }

  void OfSpans(const otlp::Span& a, const otlp::Span& b) {
    Compare("trace_id", Id{a.trace_id()}, Id{b.trace_id()});
    Compare("span_id", Id{a.span_id()}, Id{b.span_id()});
    Compare("parent_span_id", Id{a.parent_span_id()}, Id{b.parent_span_id()});
    Compare("trace_state", a.trace_state(), b.trace_state());
    Compare("name", a.name(), b.name());
    Compare<int>("kind", a.kind(), b.kind());
    Compare("start_time_unix_nano", a.start_time_unix_nano(), b.start_time_unix_nano());
    Compare("end_time_unix_nano", a.end_time_unix_nano(), b.end_time_unix_nano());
    CompareEach("attribute", a.attributes(), b.attributes());
    CompareEach("event", a.events(), b.events());
    CompareEach("link", a.links(), b.links());
    Compare("dropped_attributes_count", a.dropped_attributes_count(), b.dropped_attributes_count());
    Compare("dropped_events_count", a.dropped_events_count(), b.dropped_events_count());
    Compare("dropped_links_count", a.dropped_links_count(), b.dropped_links_count());
    Compare<int>("status code", a.status().code(), b.status().code());
    Compare("status message", a.status().message(), b.status().message());
    Compare("flags", a.flags(), b.flags());
  }

  template <class T>
  void Compare(std::string_view name, const T& a, const T& b) {
    if (!AreEqual(a, b) && field.empty()) Keep(name, a, b);
  }

 private:
  struct Id {
    std::string_view bytes;
    bool operator==(const Id&) const = default;
  };

  template <class T>
  bool AreEqual(const T& a, const T& b) {
    if constexpr (std::derived_from<T, google::protobuf::Message>) {
      return &a == &b || (a.SerializeToString(&left_) && b.SerializeToString(&right_) && left_ == right_);
    } else {
      return a == b;
    }
  }

  template <class T>
  void CompareEach(std::string_view name, const google::protobuf::RepeatedPtrField<T>& a,
                   const google::protobuf::RepeatedPtrField<T>& b) {
    for (int i = 0; i < std::max(a.size(), b.size()); ++i)
      Compare(name, i < a.size() ? a[i] : T::default_instance(), i < b.size() ? b[i] : T::default_instance());
    Compare(name, a.size(), b.size());
  }

  template <class T>
  [[gnu::cold, gnu::noinline]] void Keep(std::string_view name, const T& a, const T& b) {
    constexpr std::size_t kMostText = 200;
    field = name;
    meant = TextOf(a).substr(0, kMostText);
    found = TextOf(b).substr(0, kMostText);
  }
  static std::string TextOf(Id id) {
    return id.bytes.empty() ? "empty" : absl::BytesToHexString(std::string(id.bytes));
  }
  static std::string TextOf(const std::string& text) { return "\"" + absl::CEscape(text) + "\""; }
  static std::string TextOf(std::integral auto number) { return std::to_string(number); }
  static std::string TextOf(const google::protobuf::Message& message) {
    google::protobuf::TextFormat::Printer printer;
    printer.SetSingleLineMode(true);
    std::string text;
    return printer.PrintToString(message, &text) && !text.empty() ? "{ " + text + "}" : "empty";
  }

  std::string left_, right_;
};

}  // namespace tools::witness
