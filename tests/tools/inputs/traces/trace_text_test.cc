// Text in many formats, in memory: which parts are read, which are skipped, and which are errors.
#include "tools/inputs/traces/trace_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "protocols/tracing/trace_reader.h"
#include "tools/inputs/traces/inspected.h"

namespace tracing::trace_text_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// "2:ab" is a span named "ab" in an export from line 2. An error, if any, comes last.
std::vector<std::string> Read(std::string_view text) {
  std::vector<std::string> story;
  const absl::Status status = ReadTraceText(text, "t", [&](const auto& request, std::size_t line) {
    story.push_back(std::to_string(line) + ":");
    for (const auto& resource_spans : request.resource_spans()) {
      for (const auto& scope_spans : resource_spans.scope_spans()) {
        for (const auto& span : scope_spans.spans()) story.back() += span.name();
      }
    }
    return true;
  });
  if (!status.ok()) story.push_back((absl::IsNotFound(status) ? "no traces: " : "") + std::string(status.message()));
  return story;
}

// A ResourceSpans object with one span.
std::string ResourceSpans(const std::string& name) {
  return R"({"scopeSpans":[{"spans":[{"name":")" + name + "\"}]}]}";
}
std::string Otlp(const std::string& name) { return R"({"resourceSpans":[)" + ResourceSpans(name) + "]}"; }

TEST(TraceText, ReadsJsonLinesMultiLineObjectsAndArrays) {
  EXPECT_THAT(Read(Otlp("a") + "\n\n" + Otlp("b") + "\n"), ElementsAre("1:a", "3:b"));
  EXPECT_THAT(Read("\n{\"resourceSpans\":\n[" + ResourceSpans("a") + "]\n}\n" + Otlp("b")), ElementsAre("2:a", "5:b"));
  EXPECT_THAT(Read("[" + Otlp("a") + ",\n" + Otlp("b") + "]"), ElementsAre("1:a", "2:b"));
  EXPECT_THAT(Read(Otlp("a") + Otlp("b")), ElementsAre("1:a", "1:b"));
}

TEST(TraceText, TraceStoreDownloadGivesOneExportPerResourceSpans) {
  const std::string both = "[" + ResourceSpans("a") + ",\n" + ResourceSpans("b") + "]";
  EXPECT_THAT(Read("{\"batches\":" + both + "}"), ElementsAre("1:a", "2:b"));
  EXPECT_THAT(Read("{\"status\":\"COMPLETE\",\"trace\":{\"resourceSpans\":" + both + "}}"), ElementsAre("1:a", "2:b"));
  EXPECT_THAT(Read("{\"result\":{\"resourceSpans\":" + both + "}}"), ElementsAre("1:a", "2:b"));
}

TEST(TraceText, ReadsBareResourceSpansAndLegacyFieldNames) {
  EXPECT_THAT(Read(ResourceSpans("a")), ElementsAre("1:a"));
  const std::string old = R"({"instrumentationLibrarySpans":[{"spans":[{"name":"old"}]}])";
  EXPECT_THAT(Read(old + "}"), ElementsAre("1:old"));
  EXPECT_THAT(Read(old + R"(,"scopeSpans":[{"spans":[{"name":"new"}]}]})"), ElementsAre("1:new"));
}

// A collector may write all signals into one file.
TEST(TraceText, OtherSignalsAreExportsWithoutSpans) {
  EXPECT_THAT(Read("{\"resourceMetrics\":[{}]}\n" + Otlp("a")), ElementsAre("2:", "2:a"));
  EXPECT_THAT(Read("{\"resourceMetrics\":[{}]}"),
              ElementsAre(HasSubstr("no traces: t: holds no span; want traces of")));
}

TEST(TraceText, NonJsonLinesAreAllowedOnlyInConsoleOutput) {
  const std::string span = R"({"name":"a","context":{"span_id":"0x1"}})";
  EXPECT_THAT(Read("starting\n" + span + "\n[INFO] {x}\n" + span), ElementsAre("2:a", "4:a"));
  EXPECT_THAT(Read(Otlp("a") + "\nstray\n" + Otlp("b")), ElementsAre("1:a", "t:2:1: want an object, got \"stray\""));
  EXPECT_THAT(Read("stray\n" + Otlp("a")), ElementsAre("2:a", "t:1:1: want an object, got \"stray\""));
}

TEST(TraceText, DistinguishesTextWithoutTracesFromBrokenTraces) {
  EXPECT_THAT(Read("Notes.\n\nMore of them."), ElementsAre(HasSubstr("no traces: t: holds no span")));
  EXPECT_THAT(Read("{\"a\":tru}"), ElementsAre(HasSubstr("no traces: t:1:6: a: want true or false")));
  EXPECT_THAT(Read(Otlp("a") + "\n{\"resourceSpans\":[{\"scopeSpans\":4}]}"),
              ElementsAre("1:a", "t:2:33: resourceSpans[0].scopeSpans: want an array, got \"4\""));
  EXPECT_THAT(
      Read(Otlp("a") + "\n" + Otlp("b").substr(0, 40)),
      ElementsAre("1:a", HasSubstr("; the text breaks off there: remove the incomplete part, or record it again")));
  EXPECT_THAT(Read("{ traceId: '1', timestamp: 'now' }"),
              ElementsAre("t:1:32: timestamp: want microseconds, got \"now\""));
}

TEST(TraceText, IdsAreInHexadecimalDigitsOrInBase64) {
  std::vector<std::string> ids;
  const auto take = [&](const auto& request, std::size_t) {
    ids.push_back(absl::BytesToHexString(request.resource_spans(0).scope_spans(0).spans(0).span_id()));
    return true;
  };
  for (const std::string id : {"5a01c3e7f9b2d486", "WgHD5/my1IY=", "5A01"}) {
    const std::string text = R"({"batches":[{"scopeSpans":[{"spans":[{"spanId":")" + id + "\"}]}]}]}";
    EXPECT_TRUE(ReadTraceText(text, "t", take).ok()) << id;
  }
  EXPECT_THAT(ids, ElementsAre("5a01c3e7f9b2d486", "5a01c3e7f9b2d486", "5a01"));
  EXPECT_THAT(Read(R"({"batches":[{"scopeSpans":[{"spans":[{"spanId":"WgHD5w=="}]}]}]})"),
              ElementsAre(HasSubstr("spans[0].spanId: want an id of hexadecimal digits")));
}

TEST(TraceText, ALeapSecondKeepsItsFraction) {
  EXPECT_EQ(TraceReader(R"("1970-01-01T00:00:60.25Z")", "t").ReadTimestamp(), 60'250'000'000U);
}

TEST(TraceText, ValidatesTimestampsInConsoleOutput) {
  const auto start = [](const std::string& time) {
    return Read(R"({"context":{},"name":"a","start_time":")" + time + "\"}").back();
  };
  EXPECT_EQ(start("2024-02-29T23:59:60.5Z"), "1:a");
  EXPECT_EQ(start("0001-01-01T00:00:00Z"), "1:a") << "Go's zero time, which means unset";
  for (const std::string wrong :
       {"", "2026-02-29T00:00:00Z", "2026-03-01", "2026-03-01T08:00:00", "9999-01-01T00:00:00Z",
        "2026-03-01T08:00:00+1:00", "2026-03-01T24:00:00Z", "2026-03-01T08:00:00Z "}) {
    EXPECT_THAT(start(wrong), HasSubstr("startTime: want a time like")) << wrong;
  }
}

// Programs that forward JSON may turn numbers into strings.
TEST(TraceText, NumbersMayBeQuoted) {
  std::vector<std::string> spans;
  const auto take = [&](const auto& request, std::size_t) {
    const auto& span = request.resource_spans(0).scope_spans(0).spans(0);
    spans.push_back(std::to_string(span.kind()) + " " + std::to_string(span.start_time_unix_nano()));
    return true;
  };
  for (const std::string text :
       {R"({"scopeSpans":[{"spans":[{"kind":"3","startTimeUnixNano":"1500"}]}]})",
        R"({"traceID":"1","spans":[{"startTime":"1.5","tags":[{"key":"span.kind","value":"client"}]}]})"}) {
    EXPECT_TRUE(ReadTraceText(text, "t", take).ok()) << text;
  }
  EXPECT_THAT(spans, ElementsAre("3 1500", "3 1500"));
  EXPECT_THAT(Read(R"({"scopeSpans":[{"spans":[{"kind":"3rd"}]}]})"), ElementsAre(HasSubstr("unknown name \"3rd\"")));
}

// Text copied from a terminal or a web page may have trailing blanks or no-break spaces.
TEST(TraceText, ConsoleOutputMayHaveTrailingBlanksAndNoBreakSpaces) {
  const std::string span =
      "{\n  name          : pay\n  span_id       : 5a01c3e7f9b2d487\n  trace_id      : 1\n"
      "  span kind     : Client\n}\n";
  EXPECT_THAT(Read(span), ElementsAre("1:pay"));
  EXPECT_THAT(Read(absl::StrReplaceAll(span, {{"\n", "  \n"}})), ElementsAre("1:pay"));
  EXPECT_THAT(Read(absl::StrReplaceAll(span, {{": ", ":\xC2\xA0"}})), ElementsAre("1:pay"));
}

TEST(Inspected, BecomesJsonOnTheSameLines) {
  const auto json = [](std::string_view text) {
    const Translated object = ReadInspected(text);
    return object.json + " " + std::to_string(object.length);
  };
  EXPECT_EQ(json("{ a: 1, 'b c': [ -2.5, true, NaN ] } x"), R"({ "a": 1, "b c": [ -2.5, true, null ] } 36)");
  EXPECT_EQ(json("{ a: [Object], b: [ 1, ... 2 more items ] }"), R"({ "a": null, "b": [ 1, null] } 43)");
  EXPECT_EQ(json("{ r: Resource { a: undefined } }"), R"({ "r":  { "a": null } } 32)");
  EXPECT_EQ(json(R"({ a: "it's", b: `'"`, c: 'it\'s\n' })"), R"({ "a": "it's", "b": "'\"", "c": "it's\n" } 36)");
  EXPECT_EQ(json("{ a: 'one ' +\n  'two' }"), "{ \"a\": \"one two\"\n } 23");
  EXPECT_EQ(json("{ a: 'cut"), "{ \"a\": \"cut\" 9");
  EXPECT_EQ(json("{"), "{ 1");
}

}  // namespace
}  // namespace tracing::trace_text_test
