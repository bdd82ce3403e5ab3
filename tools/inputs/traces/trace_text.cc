#include "tools/inputs/traces/trace_text.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "protocols/tracing/otlp.h"
#include "tools/inputs/traces/debug_exporter.h"
#include "tools/inputs/traces/inspected.h"
#include "tools/inputs/traces/jaeger.h"
#include "tools/inputs/traces/listed.h"
#include "tools/inputs/traces/sdk_console.h"
#include "tools/inputs/traces/tempo.h"
#include "tools/inputs/traces/zipkin.h"

namespace tracing::inline shipped {
namespace {

using faultline::otlp::ExportTraceServiceRequest;
using faultline::otlp::ResourceSpans;

enum class Form : std::uint8_t {
  kOther,
  kRequest,
  kResourceSpans,  // without an enclosing request, as the Java SDK logs it
  kStoredTrace,
  kTraceAnswer,
  kJaegerTraces,
  kJaegerTrace,
  kZipkinSpans,
  kContextSpan,
  kGoSpan,
};

bool IsConsole(Form form) { return form >= Form::kContextSpan; }

// The first recognised key determines an object's format.
Form FormOf(std::string_view object) {
  static const std::map<std::string_view, Form> kForms = {
      {"resourceSpans", Form::kRequest},
      {"resource_spans", Form::kRequest},
      {"scopeSpans", Form::kResourceSpans},
      {"scope_spans", Form::kResourceSpans},
      {"instrumentationLibrarySpans", Form::kResourceSpans},
      {"batches", Form::kStoredTrace},
      {"trace", Form::kTraceAnswer},
      {"result", Form::kTraceAnswer},
      {"data", Form::kJaegerTraces},
      {"traceID", Form::kJaegerTrace},
      {"spans", Form::kJaegerTrace},
      {"context", Form::kContextSpan},
      {"SpanContext", Form::kGoSpan},
  };
  TraceReader in(object, "");
  in.BeginObject();
  while (const auto key = in.NextKey()) {
    const auto form = kForms.find(*key);
    if (form != kForms.end()) return form->second;
    in.Skip();
  }
  return BeginsZipkin(object) ? Form::kZipkinSpans : Form::kOther;
}

// Whether an object begins here, or an array of them or of such arrays. Log lines may begin with "[INFO]".
bool BeginsValue(std::string_view text) {
  if (!text.starts_with('[')) return text.starts_with('{') || BeginsListed(text);
  const std::size_t inner = text.find_first_not_of(" \t\n[", 1);
  return inner != text.npos && (text[inner] == '{' || text[inner] == ']');
}

// Whether the text ends inside the JSON value with which it begins.
bool BreaksOff(std::string_view text) {
  std::size_t depth = 0;
  bool quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') quoted = !quoted;
    if (c == '\n' && quoted) return false;
    if (c == '\\') ++at;
    if (quoted) continue;
    if (c == '{' || c == '[') ++depth;
    if ((c == '}' || c == ']') && --depth == 0) return false;
    // Only indented lines continue a value. Any other line shows damage in the middle of the file.
    if (c == '\n' && at + 1 < text.size() && text[at + 1] != ' ' && text[at + 1] != '\t') return false;
  }
  return true;
}

class TraceText {
 public:
  TraceText(std::string_view text, std::string_view name, const TakeExport& take)
      : in_(text, name), name_(name), take_(take), blank_end_(text.size() - (text.find_last_not_of(" \t\n") + 1)) {
    in_.AllowBase64Ids();
  }

  absl::Status Read(std::size_t* incomplete_line) {
    bool go_on = true;
    while (go_on && in_.NextValue()) {
      if (incomplete_line != nullptr && IsIncomplete()) {
        *incomplete_line = in_.Line();
        return absl::OkStatus();
      }
      go_on = BeginsValue(in_.Rest()) ? ReadValue() : PassOver();
      if (seen_ == Seen::kExports && !stray_.ok()) return stray_;
    }
    if (!in_.ok()) return Judged(in_);
    if (!span_.ok()) return span_;
    if (seen_ != Seen::kNothing) return absl::OkStatus();
    return NotTraces(name_);
  }

 private:
  enum class Seen : std::uint8_t { kNothing, kConsole, kExports };

  // An error before the first trace gives NotFound, because the file may not contain traces at all.
  absl::Status Judged(const TraceReader& in) const {
    if (in.ok()) return absl::OkStatus();
    std::string message(in.status().message());
    if (in.Rest().empty()) message += "; the text breaks off there: remove the incomplete part, or record it again";
    return seen_ == Seen::kNothing ? absl::NotFoundError(message) : absl::InvalidArgumentError(message);
  }

  bool IsIncomplete() const {
    const std::string_view rest = in_.Rest().substr(0, in_.Rest().size() - blank_end_);
    if ((rest != "[" && !BeginsValue(rest)) || BeginsListed(rest) || BeginsInspected(rest)) return false;
    return BreaksOff(rest) && (seen_ != Seen::kNothing || rest.find('\n') == rest.npos);
  }

  bool PassOver() {
    if (stray_.ok()) {
      TraceReader here = in_;
      here.BeginObject();
      stray_ = here.status();
    }
    in_.StepOver(in_.Rest().find('\n'));
    return true;
  }

  bool ReadValue() {
    if (BeginsListed(in_.Rest())) return ReadTranslated(ReadListed(in_.Rest()), "\"traceid\"", ReadListedSpan);
    if (BeginsInspected(in_.Rest()))
      return ReadTranslated(ReadInspected(in_.Rest()), "\"traceId\"", ReadJavaScriptSpan);
    return ReadJson();
  }

  // The reader limits the depth of arrays.
  bool ReadJson() {
    if (in_.Peek() != TraceReader::Kind::kArray || BeginsZipkin(in_.Rest())) return ReadObject();
    bool go_on = true;
    in_.BeginArray();
    while (go_on && in_.NextElement()) go_on = ReadJson();
    return go_on && in_.ok();
  }

  // Reads a span that was translated into JSON. Skips objects without the key `telling`: a program may print others
  // too.
  bool ReadTranslated(const Translated& object, std::string_view telling, void (*read)(TraceReader&, ResourceSpans&)) {
    const std::size_t line = in_.Line();
    in_.StepOver(object.length);
    if (object.json.find(telling) == object.json.npos) return true;
    seen_ = std::max(seen_, Seen::kConsole);
    TraceReader in(object.json, name_, line);
    const bool go_on = TakeSpans(in, line, read);
    span_ = Judged(in);
    return go_on;
  }

  bool ReadObject() {
    const std::size_t line = in_.Line();
    const Form form = FormOf(in_.Rest());
    if (form == Form::kOther) {
      in_.Skip();
      ++others_;
      return in_.ok();
    }
    See(form);
    for (; others_ > 0; --others_) {
      if (!take_({}, line)) return false;
    }
    switch (form) {
      case Form::kRequest: {
        in_.BeginExport();
        ExportTraceServiceRequest request;
        ReadRequest(in_, request);
        return in_.ok() && take_(request, line);
      }
      case Form::kResourceSpans:
        return TakeSpans(in_, line, ReadResourceSpans);
      case Form::kStoredTrace:
        return ReadStoredTrace(in_, take_);
      case Form::kTraceAnswer:
        return ReadTraceAnswer(in_, take_);
      case Form::kJaegerTraces:
        return ReadJaegerTraces(in_, take_);
      case Form::kJaegerTrace:
        return ReadJaegerTrace(in_, take_);
      case Form::kZipkinSpans:
        return ReadZipkinSpans(in_, take_);
      case Form::kContextSpan:
        return TakeSpans(in_, line, ReadContextSpan);
      case Form::kGoSpan:
        return TakeSpans(in_, line, ReadGoSpan);
      case Form::kOther:
        break;
    }
    return true;
  }

  bool TakeSpans(TraceReader& in, std::size_t line, void (*read)(TraceReader&, ResourceSpans&)) {
    in.BeginExport();
    ExportTraceServiceRequest request;
    read(in, *request.add_resource_spans());
    return in.ok() && take_(request, line);
  }

  void See(Form form) { seen_ = std::max(seen_, IsConsole(form) ? Seen::kConsole : Seen::kExports); }

  TraceReader in_;
  std::string_view name_;
  const TakeExport& take_;
  std::size_t blank_end_;  // the number of blank characters at the end of the text
  Seen seen_ = Seen::kNothing;
  std::uint64_t others_ = 0;  // objects without spans, held back until the next object with traces
  absl::Status stray_;        // the error for the first line that is not JSON
  absl::Status span_;         // the status of the last translated span
};

}  // namespace

absl::Status NotTraces(std::string_view name) {
  return absl::NotFoundError(
      std::string(name) +
      ": holds no span; want traces of an OpenTelemetry collector or SDK, of Tempo, Jaeger or Zipkin");
}

absl::Status ReadTraceText(std::string_view text, std::string_view name, const TakeExport& take,
                           std::size_t* incomplete_line) {
  absl::Status read = ReadDebugExporter(text, name, take, incomplete_line);
  if (absl::IsNotFound(read)) read = TraceText(text, name, take).Read(incomplete_line);
  if (read.ok() || !HasDebugSummary(text) || text.find("Span #") != text.npos) return read;
  return {read.code(),
          std::string(read.message()) + "; the debug exporter prints whole spans only with `verbosity: detailed`"};
}

}  // namespace tracing::inline shipped
