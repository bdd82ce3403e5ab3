#include "tools/inputs/traces/debug_exporter.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "protocols/core/support/base64.h"
#include "protocols/core/support/hex.h"

namespace tracing::inline shipped {
namespace debug_exporter {
namespace {

namespace otlp = faultline::otlp;

constexpr std::string_view kBlanks = " \t\r";
constexpr std::array<const char*, 4> kNeededFields{"Trace ID", "ID", "Start time", "End time"};

// ---- Lines ----

bool Contains(std::string_view text, std::string_view part) { return text.find(part) != text.npos; }

std::string_view Trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

// Removes the text up to and including the separator, and returns it without the separator.
std::string_view TakeUntil(std::string_view& text, std::string_view separator) {
  const std::string_view first = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(first.size() + separator.size(), text.size()));
  return first;
}

// Docker Compose colours its prefixes (ECMA-48, SGR).
std::string WithoutColours(std::string_view line) {
  std::string plain(TakeUntil(line, "\x1b["));
  while (!line.empty()) {
    line.remove_prefix(std::min(line.find_first_not_of("0123456789;"), line.size() - 1) + 1);
    plain += TakeUntil(line, "\x1b[");
  }
  return plain;
}

// Also removes one blank after the word.
std::string_view WithoutWord(std::string_view text) {
  const std::size_t end = text.find_first_of(kBlanks, text.find_first_not_of(kBlanks));
  return end == text.npos ? std::string_view() : text.substr(end + 1);
}

// "Span" for a line that ends in "Span #3". Empty if it has no such end.
std::string_view HeadingOf(std::string_view line) {
  const std::string_view head = line.substr(0, line.find_last_not_of("0123456789") + 1);
  if (head.size() == line.size() || !head.ends_with(" #")) return {};
  line = head.substr(0, head.size() - 2);
  return line.substr(line.find_last_of(kBlanks) + 1);
}

// The logger's fields follow each message. The heading of another signal begins the next one.
bool EndsMessage(std::string_view line) {
  const std::string_view heading = HeadingOf(line);
  return (line.starts_with("{\"") && (Contains(line, "\"otelcol.") || Contains(line, "\"exporter\""))) ||
         heading.starts_with("ResourceLog") || heading == "ResourceMetrics" || heading.starts_with("ResourceProfile");
}

// "otel-1" for Docker Compose's "otel-1  | text". Empty without such a prefix.
std::string_view ContainerOf(std::string_view line) {
  return Trimmed(WithoutWord(line)).starts_with('|') ? TakeUntil(line, " ") : std::string_view();
}

// The exporter pads the labels of a span to one width, except for its counts.
bool IsLaidOutAsField(std::string_view line) {
  constexpr std::size_t kLabelWidth = 15;
  return line.find(':') == kLabelWidth || line.starts_with("Dropped");
}

// The message of a line in JSON, from the Collector's own logger, Docker or journald.
std::optional<std::string> Unwrapped(std::string_view line) {
  const std::size_t brace = line.find("{\"");
  if (brace == line.npos || !Trimmed(line).ends_with('}') || Contains(line.substr(0, brace), "Status message :"))
    return std::nullopt;
  TraceReader in(line.substr(brace), "");
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    if (*key == "msg" || *key == "log" || *key == "MESSAGE") return in.ReadString();
    in.Skip();
  }
  return std::nullopt;
}

// ---- Values ----

// "Server", or "SPAN_KIND_SERVER" in older versions.
std::string EnumName(const std::string& prefix, const std::string& text) {
  return text.starts_with(prefix) ? text : prefix + absl::AsciiStrToUpper(text);
}

// Go's format: "2026-03-02 10:00:00.1 +0000 UTC".
std::optional<std::uint64_t> TimeOf(const std::string& text) {
  const std::string quoted = "\"" + absl::StrReplaceAll(text, {{" +0000 UTC", "Z"}, {" ", "T"}}) + "\"";
  TraceReader in(quoted, "");
  const std::uint64_t nanos = in.ReadTimestamp();
  return in.ok() && text.ends_with("UTC") ? std::optional(nanos) : std::nullopt;
}

// "Str(cart)", "Int(7)" or "Slice([1,2])". A value that does not fit its type stays text.
void SetValue(std::string_view typed, otlp::AnyValue& value) {
  const std::string type = absl::AsciiStrToLower(std::string(TakeUntil(typed, "(")));
  const std::string text(typed.substr(0, typed.rfind(')')));
  if (type == "empty") return;
  if (double number = 0; type == "double" && absl::SimpleAtod(text, &number)) return value.set_double_value(number);
  if (type == "bytes") return value.set_bytes_value(DecodeBase64(text).value_or(text));
  if (type.starts_with("str")) return value.set_string_value(text);
  TraceReader in(text, "");
  in.ReadPlainValue(value);
  in.Finish();
  if (!in.ok()) value.set_string_value(text);
}

// ---- Exports ----

class LogReader {
 public:
  LogReader(std::string_view name, const TakeExport& take) : name_(name), take_(take) {}

  absl::Status Read(std::string_view text, std::size_t* incomplete_line) {
    while (!text.empty() && status_.ok() && goes_on_) {
      ++line_;
      const std::string line = WithoutColours(TakeUntil(text, "\n"));
      const std::optional<std::string> message = Unwrapped(line);
      if (!message) ReadLine(line);
      for (std::string_view rest = message ? *message : std::string_view(); !rest.empty();)
        ReadLine(TakeUntil(rest, "\n"));
    }
    if (text.empty() && has_spans_ && incomplete_line != nullptr && span_ != nullptr &&
        (!status_.ok() || MissingField() != nullptr)) {
      *incomplete_line = span_line_;
      DropSpan();
    }
    EndExport();
    return has_spans_ ? status_ : absl::NotFoundError("no span of the debug exporter");
  }

 private:
  void ReadLine(std::string_view line) {
    if (!status_.ok()) return;
    const std::string_view heading = Contains(line, " : ") || Contains(line, "-> ") ? "" : HeadingOf(Trimmed(line));
    if (heading == "ResourceSpans" || (heading == "Span" && resource_ == nullptr)) BeginExport();
    if (heading == "ResourceSpans" || resource_ == nullptr) return;
    if (!prefix_words_) FindPrefix(line);
    const bool is_foreign = !container_.empty() && ContainerOf(line) != container_;
    for (std::size_t word = 0; word < prefix_words_.value_or(0); ++word) line = WithoutWord(line);
    const std::string_view content = Trimmed(line);
    bytes_ += line.size();
    if (bytes_ > Batch::kMaxBytes) return Fail(line_, "the export is too large; use smaller batches");
    if (content.starts_with("-> ") && Contains(content, ":")) return ReadItem(content.substr(3));
    if (ReadHeading(heading) || ReadLabelled(content)) return EndValue();
    if (!is_foreign) ReadFreeText(line);
  }

  // The line may continue a string or a status message.
  void ReadFreeText(std::string_view line) {
    if (EndsMessage(Trimmed(line))) return EndExport();
    if (Contains(line, "\tinfo\t")) {
      if (value_text_.ends_with(')')) EndValue();
      return;
    }
    if (IsInStatus() && !span_->status().message().empty() && !Trimmed(line).empty())
      span_->mutable_status()->mutable_message()->append("\n").append(line);
    if (value_ != nullptr && value_text_.starts_with("Str(")) value_text_.append("\n").append(line);
  }

  [[nodiscard]] bool IsInStatus() const {
    return fields_.contains("Status message") && attributes_ == nullptr && event_ == nullptr && link_ == nullptr;
  }

  // Timestamps vary in width, so the prefix is measured in words.
  void FindPrefix(std::string_view line) {
    container_ = ContainerOf(line);
    for (std::size_t words = 0; !line.empty() && !prefix_words_; ++words, line = WithoutWord(line)) {
      line = Trimmed(line);
      if (line.starts_with("Resource ") || line.starts_with("Span #")) prefix_words_ = words;
    }
  }

  bool ReadHeading(std::string_view heading) {
    if (heading == "ScopeSpans" || heading == "InstrumentationLibrarySpans") {
      EndSpan();
      scope_ = resource_->add_scope_spans();
    } else if (heading == "Span") {
      EndSpan();
      if (!status_.ok()) return true;
      if (scope_ == nullptr) scope_ = resource_->add_scope_spans();
      span_ = scope_->add_spans();
      span_line_ = line_;
    } else if (span_ != nullptr && (heading == "SpanEvent" || heading == "SpanLink")) {
      event_ = heading == "SpanEvent" ? span_->add_events() : nullptr;
      link_ = heading == "SpanLink" ? span_->add_links() : nullptr;
    } else {
      return false;
    }
    attributes_ = nullptr;
    return true;
  }

  bool ReadLabelled(std::string_view line) {
    const std::string_view whole = line, label = Trimmed(TakeUntil(line, ":"));
    const std::string text(Trimmed(line));
    if (span_ != nullptr) {
      if (whole == "Attributes:") attributes_ = span_->mutable_attributes();
      if (whole == "Attributes:" || whole == "Events:" || whole == "Links:") return true;
      if (IsInStatus() && !IsLaidOutAsField(whole)) return false;
      if (value_ != nullptr || !ReadFieldOfSpan(label, text)) return false;
      has_spans_ = true;
      if (!fields_.emplace(label).second) Fail(line_, "a second " + Quoted(label) + "; want the log of one Collector");
      return true;
    }
    if (scope_ != nullptr) return ReadFieldOfScope(whole, text);
    if (!label.starts_with("Resource ")) return false;
    if (label == "Resource SchemaURL") resource_->set_schema_url(text);
    const bool has_attributes = label == "Resource attributes" || label == "Resource labels";
    attributes_ = has_attributes ? resource_->mutable_resource()->mutable_attributes() : nullptr;
    return true;
  }

  // The name and the version share a line. A version is the last word, if that has a digit.
  bool ReadFieldOfScope(std::string_view line, const std::string& text) {
    if (line.starts_with("ScopeSpans SchemaURL:")) {
      scope_->set_schema_url(text);
    } else if (line == "InstrumentationScope attributes:") {
      attributes_ = scope_->mutable_scope()->mutable_attributes();
    } else if (line.starts_with("InstrumentationScope ") || line.starts_with("InstrumentationLibrary ")) {
      line = WithoutWord(line);
      const std::size_t blank = line.rfind(' ');
      const bool has_version = line.find_first_of("0123456789", blank) != line.npos;
      scope_->mutable_scope()->set_name(std::string(has_version ? line.substr(0, blank) : line));
      if (has_version) scope_->mutable_scope()->set_version(std::string(line.substr(blank + 1)));
    } else {
      return false;
    }
    return true;
  }

  bool ReadFieldOfSpan(std::string_view label, const std::string& text) {
    if (label == "Parent ID") {
      span_->set_parent_span_id(Id(text));
    } else if (label == "Name") {
      span_->set_name(text);
    } else if (label == "Kind") {
      otlp::Span::SpanKind kind{};
      Want(text.empty() || otlp::Span::SpanKind_Parse(EnumName("SPAN_KIND_", text), &kind), "a kind such as Server",
           text);
      span_->set_kind(kind);
    } else if (label == "Start time") {
      span_->set_start_time_unix_nano(Time(text));
    } else if (label == "End time") {
      span_->set_end_time_unix_nano(Time(text));
    } else if (label == "Status code") {
      otlp::Status::StatusCode code{};
      Want(otlp::Status::StatusCode_Parse(EnumName("STATUS_CODE_", text), &code), "Unset, Ok or Error", text);
      span_->mutable_status()->set_code(code);
    } else if (label == "Status message") {
      span_->mutable_status()->set_message(text);
    } else if (label == "DroppedEventsCount") {
      span_->set_dropped_events_count(Count(text));
    } else if (label == "DroppedLinksCount") {
      span_->set_dropped_links_count(Count(text));
    } else {
      return ReadSharedField(label, text, *span_);
    }
    return true;
  }

  template <class SpanOrLink>
  bool ReadSharedField(std::string_view label, const std::string& text, SpanOrLink& to) {
    if (label == "Trace ID") {
      to.set_trace_id(Id(text));
    } else if (label == "ID") {
      to.set_span_id(Id(text));
    } else if (label == "TraceState") {
      to.set_trace_state(text);
    } else if (label == "DroppedAttributesCount") {
      to.set_dropped_attributes_count(Count(text));
    } else {
      return false;
    }
    return true;
  }

  // After an arrow: an attribute, or a field of an event or a link.
  void ReadItem(std::string_view item) {
    EndValue();
    const std::string label(TakeUntil(item, attributes_ != nullptr ? ": " : ":")), text(Trimmed(item));
    if (attributes_ != nullptr) {
      otlp::KeyValue& attribute = *attributes_->Add();
      attribute.set_key(label);
      value_ = attribute.mutable_value();
      value_text_ = text;
    } else if (link_ != nullptr) {
      if (!ReadSharedField(label, text, *link_) && label == "Attributes") attributes_ = link_->mutable_attributes();
    } else if (event_ != nullptr) {
      if (label == "Name") event_->set_name(text);
      if (label == "Timestamp") event_->set_time_unix_nano(Time(text));
      if (label == "DroppedAttributesCount") event_->set_dropped_attributes_count(Count(text));
      if (label == "Attributes") attributes_ = event_->mutable_attributes();
    }
  }

  void BeginExport() {
    EndExport();
    resource_ = request_.add_resource_spans();
    export_line_ = line_;
    bytes_ = 0;
    prefix_words_.reset();
  }

  void EndValue() {
    if (value_ != nullptr) SetValue(value_text_, *std::exchange(value_, nullptr));
  }

  void EndSpan() {
    EndValue();
    if (const char* missing = span_ != nullptr ? MissingField() : nullptr)
      Fail(span_line_, "the span has no " + Quoted(missing) + "; want all lines of one Collector's log");
    span_ = nullptr;
    event_ = nullptr;
    link_ = nullptr;
    attributes_ = nullptr;
    fields_.clear();
  }

  void DropSpan() {
    EndSpan();
    scope_->mutable_spans()->RemoveLast();
    status_ = absl::OkStatus();
  }

  void EndExport() {
    EndSpan();
    if (resource_ != nullptr && has_spans_ && status_.ok() && goes_on_) goes_on_ = take_(request_, export_line_);
    request_.Clear();
    resource_ = nullptr;
    scope_ = nullptr;
  }

  // Null: the span is complete.
  [[nodiscard]] const char* MissingField() const {
    for (const char* field : kNeededFields) {
      if (!fields_.contains(field)) return field;
    }
    return nullptr;
  }

  std::string Id(const std::string& text) {
    const std::optional<std::string> bytes = core::DecodeHex(text);
    Want(bytes.has_value(), "an id of hexadecimal digits", text);
    return bytes.value_or("");
  }
  std::uint64_t Time(const std::string& text) {
    const std::optional<std::uint64_t> nanos = TimeOf(text);
    Want(nanos.has_value(), "a time like \"2026-03-01 08:00:00.5 +0000 UTC\"", text);
    return nanos.value_or(0);
  }
  std::uint32_t Count(const std::string& text) {
    std::uint32_t count = 0;
    Want(absl::SimpleAtoi(text, &count), "a count", text);
    return count;
  }
  void Want(bool fits, const char* what, const std::string& text) {
    if (!fits) Fail(line_, std::string("want ") + what + ", got " + Quoted(text));
  }
  void Fail(std::size_t line, const std::string& problem) {
    status_.Update(absl::InvalidArgumentError(name_ + ":" + std::to_string(line) + ": " + problem));
  }

  std::string name_;
  const TakeExport& take_;
  absl::Status status_;
  bool goes_on_ = true, has_spans_ = false;
  std::size_t line_ = 0, export_line_ = 0, span_line_ = 0;
  std::size_t bytes_ = 0;  // of the export's text
  std::optional<std::size_t> prefix_words_;
  std::string container_;  // that prints the export

  // The export, and its open parts.
  otlp::ExportTraceServiceRequest request_;
  otlp::ResourceSpans* resource_ = nullptr;
  otlp::ScopeSpans* scope_ = nullptr;
  otlp::Span* span_ = nullptr;
  otlp::Span::Event* event_ = nullptr;
  otlp::Span::Link* link_ = nullptr;
  google::protobuf::RepeatedPtrField<otlp::KeyValue>* attributes_ = nullptr;
  otlp::AnyValue* value_ = nullptr;
  std::string value_text_;
  std::set<std::string> fields_;  // that the span has
};

}  // namespace
}  // namespace debug_exporter

absl::Status ReadDebugExporter(std::string_view text, std::string_view name, const TakeExport& take,
                               std::size_t* incomplete_line) {
  const bool may_have_spans = debug_exporter::Contains(text, "Span #") && debug_exporter::Contains(text, "Trace ID");
  return debug_exporter::LogReader(name, take).Read(may_have_spans ? text : "", incomplete_line);
}

bool HasDebugSummary(std::string_view text) {
  return debug_exporter::Contains(text, "\"resource spans\":") || debug_exporter::Contains(text, "\"#spans\":");
}

}  // namespace tracing::inline shipped
