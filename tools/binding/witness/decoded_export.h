// DecodedExport: the bytes of an export, read by Protobuf's parser. Applications and collectors write and cut those
// bytes with code of their own, and pass on summaries that nothing else compares with them.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/escaping.h"
#include "google/protobuf/io/coded_stream.h"
#include "google/protobuf/text_format.h"
#include "google/protobuf/wire_format_lite.h"
#include "protocols/core/fingerprint_map.h"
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

// Protobuf's reader cuts the export into spans, and its parser reads one at a time into the same message. An export
// may repeat a resource for each trace, so each distinct envelope is parsed only once.
class DecodedExport {
 public:
  struct Envelope {
    otlp::ResourceSpans message;  // with one scope, and no span
    core::Fingerprint surroundings;
    const otlp::ResourceSpans* equals = nullptr;  // for the caller, who need not compare with that again
  };

  // Returns the number of spans. Malformed bytes have none. The batch must outlive the use of its spans.
  std::size_t Cut(const tracing::Batch& batch) {
    constexpr std::size_t kMostEnvelopes = 4096;
    if (envelopes_.size() > kMostEnvelopes) envelopes_.Clear();
    pieces_.clear();
    const auto cut_resource = [this](std::string_view resource) { return CutResource(resource); };
    const auto ignore = [](std::string_view /*field*/) { return true; };
    if (!ForEachField(batch.unpadded_bytes(), kResources, cut_resource, ignore)) pieces_.clear();
    return pieces_.size();
  }
  Envelope& EnvelopeAt(std::size_t place) { return *pieces_[place].envelope; }
  // Valid until the next call. Nothing if the span is malformed.
  std::optional<PlacedSpan> SpanAt(std::size_t place) {
    const auto& [bytes, envelope] = pieces_.at(place);
    if (!span_.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
      span_.Clear();
      if (!MergeDeep(bytes, span_)) return std::nullopt;
    }
    return PlacedSpan{&envelope->message, &envelope->message.scope_spans(0), &span_};
  }

 private:
  using Input = google::protobuf::io::CodedInputStream;
  using Format = google::protobuf::internal::WireFormatLite;

  static constexpr int kResources = otlp::ExportTraceServiceRequest::kResourceSpansFieldNumber;
  static constexpr int kScopes = otlp::ResourceSpans::kScopeSpansFieldNumber;
  static constexpr int kSpans = otlp::ScopeSpans::kSpansFieldNumber;

  struct Piece {
    std::string_view bytes;
    Envelope* envelope;
  };

  static const std::uint8_t* BytesOf(std::string_view text) {
    return reinterpret_cast<const std::uint8_t*>(text.data());
  }

  // Calls `take` with each message in the field `number`, and `other` with each other field, tag included. Stops with
  // false if one of them returns that, or if the bytes are malformed.
  template <class Take, class Other>
  static bool ForEachField(std::string_view message, int number, Take take, Other other) {
    Input in(BytesOf(message), static_cast<int>(message.size()));
    const auto position = [&in] { return static_cast<std::size_t>(in.CurrentPosition()); };
    for (std::size_t begin = 0; begin < message.size(); begin = position()) {
      const std::uint32_t tag = in.ReadTagNoLastTag();
      if (Format::GetTagWireType(tag) != Format::WIRETYPE_LENGTH_DELIMITED || Format::GetTagFieldNumber(tag) == 0) {
        if (!Format::SkipField(&in, tag) || !other(message.substr(begin, position() - begin))) return false;
        continue;
      }
      int size = 0;
      if (!in.ReadVarintSizeAsInt(&size)) return false;
      const std::string_view content = message.substr(position(), static_cast<std::size_t>(size));
      if (!in.Skip(size)) return false;
      const bool is_taken = Format::GetTagFieldNumber(tag) == number;
      if (!(is_taken ? take(content) : other(message.substr(begin, position() - begin)))) return false;
    }
    return true;
  }

  // The values of a batch may be nested deeper than Protobuf's default allows.
  static bool MergeDeep(std::string_view bytes, google::protobuf::Message& message) {
    Input in(BytesOf(bytes), static_cast<int>(bytes.size()));
    in.SetRecursionLimit(tracing::kMaxMessageDepth);
    return message.MergeFromCodedStream(&in) && in.ConsumedEntireMessage();
  }

  // The same as ForEachField, but mixes the other fields into `key`.
  template <class Take>
  static bool CutAt(std::string_view message, int number, core::Fingerprint& key, Take take) {
    const auto keep = [&take](std::string_view content) { return take(content), true; };
    return ForEachField(message, number, keep, [&key](std::string_view field) { return key.MixBytes(field), true; });
  }

  bool CutResource(std::string_view resource) {
    core::Fingerprint of_resource;
    scopes_.clear();
    if (!CutAt(resource, kScopes, of_resource, [this](std::string_view scope) { scopes_.push_back(scope); }))
      return false;
    of_resource.Mix(0);  // no field is empty
    for (const std::string_view scope : scopes_) {
      const std::size_t first = pieces_.size();
      core::Fingerprint key = of_resource;
      if (!CutAt(scope, kSpans, key, [this](std::string_view span) { pieces_.emplace_back().bytes = span; }))
        return false;
      std::unique_ptr<Envelope>& envelope = envelopes_[key.Finished()];
      if (envelope == nullptr) envelope = ReadEnvelope(resource, scope);
      if (envelope == nullptr) return false;
      for (std::size_t i = first; i < pieces_.size(); ++i) pieces_[i].envelope = envelope.get();
    }
    return true;
  }

  // Null if it is malformed.
  [[gnu::noinline]] static std::unique_ptr<Envelope> ReadEnvelope(std::string_view resource, std::string_view scope) {
    const auto read = [](std::string_view bytes, int without, google::protobuf::Message& into) {
      const auto merge = [&into](std::string_view field) { return MergeDeep(field, into); };
      return ForEachField(
          bytes, without, [](std::string_view /*content*/) { return true; }, merge);
    };
    auto envelope = std::make_unique<Envelope>();
    otlp::ResourceSpans& message = envelope->message;
    if (!read(resource, kScopes, message) || !read(scope, kSpans, *message.add_scope_spans())) return nullptr;
    envelope->surroundings = tracing::SurroundingsOf(message, message.scope_spans(0));
    return envelope;
  }

  core::FingerprintMap<std::unique_ptr<Envelope>> envelopes_;  // by their bytes
  std::vector<std::string_view> scopes_;                       // of the current resource
  std::vector<Piece> pieces_;
  otlp::Span span_;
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
