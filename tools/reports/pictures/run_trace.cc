// A run as one distributed trace, in Jaeger's JSON and in OTLP/JSON.
//
// Each node and client is a service, and each event a span. The span of a delivery lasts from the send, and its parent
// is the event that sent it. Lost messages and the violation are spans with errors. Faults are spans of the service
// "faultline", as is the root, which is the parent of all spans that have no other.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tools/reports/pictures/exports.h"
#include "tools/reports/text/json_fields.h"

namespace tools {
namespace {

// Viewers treat a start time of 0 as missing. This is 2020-01-01.
constexpr std::chrono::seconds kTraceEpoch{1'577'836'800};
constexpr std::size_t kRootSpan = 0;
constexpr char kOwnService[] = "faultline";

struct RunSpan {
  std::string service;
  std::string name;
  core::Duration start{};
  core::Duration end{};
  std::size_t parent = kRootSpan;  // index among the spans
  std::vector<std::pair<std::string, std::string>> attributes{};
  std::string error{};  // empty: none
};

std::string SpanIdOf(std::size_t place) { return absl::StrCat(absl::Hex(place + 1, absl::kZeroPad16)); }

std::vector<RunSpan> SpansOf(const PicturedRun& run, EventWindow window) {
  constexpr int kDeepest = 24;  // a longer chain of messages restarts at the root, or viewers indent it out of sight
  const sim::Timeline& timeline = run.timeline;
  const PacketsOfWindow packets(timeline, window);
  const core::Duration first_time = run.TimeOf(window.first);
  std::vector<RunSpan> spans{{kOwnService, run.result, first_time, first_time}};
  const auto span_of = [&](std::uint64_t event) { return 1 + event - window.first; };
  std::vector<int> depths{0};
  for (std::uint64_t number = window.first; number <= window.last; ++number) {
    const sim::Timeline::Event& event = timeline.events[number];
    RunSpan span{event.places.size() == 1 ? run.NameOf(event.places.front()) : kOwnService, TitleOf(event), event.time,
                 event.time};
    span.attributes = {{"faultline.event", std::to_string(run.NumberOf(number))},
                       {"faultline.what", absl::StrJoin(event.lines, "; ")}};
    if (const sim::Timeline::Packet* delivered = packets.DeliveredBy(number)) {
      span.start = std::max(run.TimeOf(delivered->sent), first_time);
      if (window.Has(delivered->sent) && depths[span_of(delivered->sent)] < kDeepest)
        span.parent = span_of(delivered->sent);
    }
    depths.push_back(depths[span.parent] + 1);
    spans.push_back(std::move(span));
  }
  for (std::uint64_t number = window.first; number <= window.last; ++number) {
    for (const sim::Timeline::Packet* lost : packets.LostOf(number)) {
      spans.push_back({run.NameOf(lost->from),
                       "lost " + lost->text.substr(0, lost->text.find('{')),
                       run.TimeOf(number),
                       lost->end,
                       span_of(number),
                       {{"faultline.to", run.NameOf(lost->to)}, {"faultline.what", lost->text}},
                       std::string(sim::Timeline::kFateNames[static_cast<std::size_t>(lost->fate)])});
    }
  }
  for (const sim::Timeline::Fault& fault : timeline.faults) {
    if (!window.Meets(fault.during)) continue;
    spans.push_back({kOwnService, "fault " + run.TextOf(fault), std::max(run.TimeOf(fault.during.begin), first_time),
                     run.EndOf(fault.during)});
  }
  if (const auto& violation = run.violation) {
    spans.push_back({kOwnService,
                     "VIOLATED " + violation->monitor,
                     violation->time,
                     violation->time,
                     kRootSpan,
                     {},
                     violation->explanation});
  }
  spans[kRootSpan].end = std::ranges::max(spans, {}, &RunSpan::end).end;
  return spans;
}

// --- Jaeger ---------------------------------------------------------------------------

void WriteJaegerTag(const std::string& key, const std::string& value, FieldWriter& out) {
  out.BeginObject();
  out.Text("key", key);
  out.Text("type", "string");
  out.Text("value", value);
  out.EndObject();
}

void WriteJaegerSpan(const std::string& trace, std::size_t place, const RunSpan& span, FieldWriter& out) {
  const auto microseconds = [](core::Duration time) { return (kTraceEpoch + time) / std::chrono::microseconds(1); };
  out.BeginObject();
  out.Text("traceID", trace);
  out.Text("spanID", SpanIdOf(place));
  out.Text("operationName", span.name);
  out.Key("references");
  out.BeginArray();
  if (place != kRootSpan) {
    out.BeginObject();
    out.Text("refType", "CHILD_OF");
    out.Text("traceID", trace);
    out.Text("spanID", SpanIdOf(span.parent));
    out.EndObject();
  }
  out.EndArray();
  out.Key("startTime");
  out.Number(microseconds(span.start));
  out.Key("duration");
  out.Number(microseconds(span.end) - microseconds(span.start));
  out.Key("tags");
  out.BeginArray();
  for (const auto& [key, value] : span.attributes) WriteJaegerTag(key, value, out);
  if (!span.error.empty()) WriteJaegerTag("error", "true", out);
  out.EndArray();
  out.Key("logs");
  out.BeginArray();
  out.EndArray();
  out.Text("processID", span.service);
  out.Key("warnings");
  out.BeginArray();
  if (!span.error.empty()) out.String(span.error);
  out.EndArray();
  out.EndObject();
}

// --- OTLP -----------------------------------------------------------------------------

void WriteOtlpAttributes(std::span<const std::pair<std::string, std::string>> attributes, FieldWriter& out) {
  out.Key("attributes");
  out.BeginArray();
  for (const auto& [key, value] : attributes) {
    out.BeginObject();
    out.Text("key", key);
    out.Key("value");
    out.BeginObject();
    out.Text("stringValue", value);
    out.EndObject();
    out.EndObject();
  }
  out.EndArray();
}

void WriteOtlpSpan(const std::string& trace, std::size_t place, const RunSpan& span, FieldWriter& out) {
  constexpr int kInternal = 1, kError = 2;
  out.BeginObject();
  out.Text("traceId", trace);
  out.Text("spanId", SpanIdOf(place));
  if (place != kRootSpan) out.Text("parentSpanId", SpanIdOf(span.parent));
  out.Text("name", span.name);
  out.Key("kind");
  out.Number(kInternal);
  out.Time("startTimeUnixNano", kTraceEpoch + span.start);
  out.Time("endTimeUnixNano", kTraceEpoch + span.end);
  WriteOtlpAttributes(span.attributes, out);
  if (!span.error.empty()) {
    out.Key("status");
    out.BeginObject();
    out.Text("message", span.error);
    out.Key("code");
    out.Number(kError);
    out.EndObject();
  }
  out.EndObject();
}

// One export request with these spans of one service.
std::string OtlpLine(const std::string& trace, const std::vector<RunSpan>& spans, std::span<const std::size_t> places) {
  const std::pair<std::string, std::string> service{"service.name", spans[places.front()].service};
  FieldWriter out;
  out.BeginObject();
  out.Key("resourceSpans");
  out.BeginArray();
  out.BeginObject();
  out.Key("resource");
  out.BeginObject();
  WriteOtlpAttributes({&service, 1}, out);
  out.EndObject();
  out.Key("scopeSpans");
  out.BeginArray();
  out.BeginObject();
  out.Key("spans");
  out.BeginArray();
  for (const std::size_t place : places) WriteOtlpSpan(trace, place, spans[place], out);
  for (int depth = 0; depth < 3; ++depth) {
    out.EndArray();
    out.EndObject();
  }
  return out.Take() + "\n";
}

}  // namespace

std::string JaegerOf(const PicturedRun& run, EventWindow window) {
  const std::vector<RunSpan> spans = SpansOf(run, window);
  FieldWriter out;
  out.BeginObject();
  out.Key("data");
  out.BeginArray();
  out.BeginObject();
  out.Text("traceID", run.digest);
  out.Key("spans");
  out.BeginArray();
  std::set<std::string> services;
  for (std::size_t place = 0; place < spans.size(); ++place) {
    WriteJaegerSpan(run.digest, place, spans[place], out);
    services.insert(spans[place].service);
  }
  out.EndArray();
  out.Key("processes");
  out.BeginObject();
  for (const std::string& service : services) {
    out.Key(service);
    out.BeginObject();
    out.Text("serviceName", service);
    out.Key("tags");
    out.BeginArray();
    out.EndArray();
    out.EndObject();
  }
  out.EndObject();
  out.EndObject();
  out.EndArray();
  out.EndObject();
  return out.Take() + "\n";
}

std::string OtlpOf(const PicturedRun& run, EventWindow window) {
  constexpr std::size_t kMostInABatch = 512;  // the default of OpenTelemetry's SDKs
  const std::vector<RunSpan> spans = SpansOf(run, window);
  std::map<std::string, std::vector<std::size_t>> by_service;
  for (std::size_t place = 0; place < spans.size(); ++place) by_service[spans[place].service].push_back(place);
  std::string lines;
  for (const auto& [service, places] : by_service) {
    for (std::size_t first = 0; first < places.size(); first += kMostInABatch) {
      const std::size_t count = std::min(kMostInABatch, places.size() - first);
      lines += OtlpLine(run.digest, spans, std::span(places).subspan(first, count));
    }
  }
  return lines;
}

}  // namespace tools
