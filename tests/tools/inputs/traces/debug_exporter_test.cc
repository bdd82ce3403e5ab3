// The log of the Collector's debug exporter gives the same spans as their OTLP.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "protocols/core/support/json.h"
#include "tools/inputs/traces/trace_files.h"

namespace tracing::debug_exporter_test {
namespace {

using testing::HasSubstr;

const std::string kLog = R"log(2026-03-02T10:00:01.200Z info ResourceSpans #0
Resource SchemaURL: https://example.org/1
Resource attributes:
     -> service.name: Str(cart)
ScopeSpans #0
ScopeSpans SchemaURL:
InstrumentationScope shop 1.2
Span #0
    Trace ID       : 12ab12ab12ab12ab12ab12ab12ab12ab
    Parent ID      :
    ID             : a1a1a1a1a1a1a1a1
    Name           : GET /cart/:id
    Kind           : Server
    Start time     : 1970-01-01 00:00:01 +0000 UTC
    End time       : 1970-01-01 00:00:01.5 +0000 UTC
    Status code    : Error
    Status message : {"msg":"no"}
    DroppedLinksCount: 2
Attributes:
     -> code: Int(500)
     -> share: Double(1)
     -> flags: Slice([true])
Events:
SpanEvent #0
     -> Name: exception
     -> Timestamp: 1970-01-01 00:00:01.25 +0000 UTC
     -> Attributes::
          -> stack: Str(at f()
  Name: g())
Links:
SpanLink #0
     -> Trace ID: 34ab12ab12ab12ab12ab12ab12ab12ab
     -> ID: b1b1b1b1b1b1b1b1
  {"kind": "exporter", "name": "debug"}
2026-03-02T10:00:02.200Z info ResourceLog #0
Resource attributes:
     -> service.name: Str(other)
Trace ID: 56ab12ab12ab12ab12ab12ab12ab12ab
)log";

const std::string kOtlp = R"json({"resourceSpans":[{"schemaUrl":"https://example.org/1",
 "resource":{"attributes":[{"key":"service.name","value":{"stringValue":"cart"}}]},
 "scopeSpans":[{"scope":{"name":"shop","version":"1.2"},"spans":[{
  "traceId":"12ab12ab12ab12ab12ab12ab12ab12ab","spanId":"a1a1a1a1a1a1a1a1","name":"GET /cart/:id","kind":2,
  "startTimeUnixNano":"1000000000","endTimeUnixNano":"1500000000","status":{"code":2,"message":"{\"msg\":\"no\"}"},
  "droppedLinksCount":2,"attributes":[{"key":"code","value":{"intValue":500}},{"key":"share","value":{"doubleValue":1}},
   {"key":"flags","value":{"arrayValue":{"values":[{"boolValue":true}]}}}],
  "events":[{"name":"exception","timeUnixNano":"1250000000",
   "attributes":[{"key":"stack","value":{"stringValue":"at f()\n  Name: g()"}}]}],
  "links":[{"traceId":"34ab12ab12ab12ab12ab12ab12ab12ab","spanId":"b1b1b1b1b1b1b1b1"}]}]}]}]})json";

std::vector<SpanSummary> SpansOf(const std::string& text) {
  const auto exports = ParseTraces("t", text);
  EXPECT_TRUE(exports.ok()) << exports.status() << "\n" << text;
  std::vector<SpanSummary> spans;
  for (const RecordedExport& one : exports.value_or(std::vector<RecordedExport>()))
    spans.insert(spans.end(), one.batch.spans().begin(), one.batch.spans().end());
  return spans;
}

std::string ErrorOf(const std::string& text) { return std::string(ParseTraces("t", text).status().message()); }

TEST(DebugExporter, ReadsEveryFieldUnderAnyPrefix) {
  for (const std::string prefix : {"", "otel-1  | ", "\x1b[36motel-1  | \x1b[0m", "Mar 02 10:00:01 host otelcol[7]: "})
    EXPECT_EQ(SpansOf(absl::StrReplaceAll(kLog, {{"\n", "\n" + prefix}}).insert(0, prefix)), SpansOf(kOtlp)) << prefix;
}

TEST(DebugExporter, SkipsTheLinesOfOtherContainers) {
  for (const std::string other : {"2026\tinfo\thello", "called f()"})
    EXPECT_EQ(SpansOf("otel-1 | " + absl::StrReplaceAll(kLog, {{"\n", "\napp-1 | " + other + "\notel-1 | "}})),
              SpansOf(kOtlp));
}

TEST(DebugExporter, AStatusMessageMayHaveSeveralLines) {
  EXPECT_EQ(SpansOf(absl::StrReplaceAll(kLog, {{R"("no"})", "\nName: foo\nKind: bar"}})),
            SpansOf(absl::StrReplaceAll(kOtlp, {{R"(\"no\"})", R"(\nName: foo\nKind: bar)"}})));
}

TEST(DebugExporter, ReadsALogInJson) {
  JsonWriter message;
  message.String(kLog);
  EXPECT_EQ(SpansOf("{\"msg\":\"Traces\",\"spans\":1}\n{\"msg\":" + message.Take() + "}\n"), SpansOf(kOtlp));
}

TEST(DebugExporter, LeavesOutAnUnfinishedLastSpan) {
  for (std::size_t size = 0; size < kLog.rfind("UTC\n    Status"); ++size)
    EXPECT_EQ(SpansOf(kLog + kLog.substr(0, size)).size(), 1U) << size;
}

TEST(DebugExporter, RejectsDamagedSpansAndMereCounts) {
  EXPECT_THAT(ErrorOf(absl::StrReplaceAll(kLog, {{"a1a1", "xx"}})), HasSubstr("t:11: want an id"));
  EXPECT_THAT(ErrorOf(absl::StrReplaceAll(kLog, {{"End time", ""}})), HasSubstr("t:8: the span has no \"End time\""));
  EXPECT_THAT(ErrorOf(absl::StrReplaceAll(kLog, {{"Parent ID", "ID"}})), HasSubstr("t:11: a second"));
  EXPECT_THAT(ErrorOf("info Traces {\"resource spans\": 1, \"spans\": 2}\n"), HasSubstr("verbosity: detailed"));
}

}  // namespace
}  // namespace tracing::debug_exporter_test
