// OTLP/JSON: every rule of the specification's "JSON Protobuf Encoding", and the variations that real writers produce.
#include "protocols/tracing/otlp.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/harness/golden.h"

namespace tracing::otlp_test {
namespace {

using faultline::otlp::AnyValue;
using faultline::otlp::ExportTraceServiceRequest;
using faultline::otlp::Span;

ExportTraceServiceRequest Parse(std::string_view json) {
  const auto request = ParseJson(json, "x.json");
  EXPECT_TRUE(request.ok()) << request.status();
  return request.ok() ? *request : ExportTraceServiceRequest();
}

harness::Output Error(std::string_view json) { return harness::Refusal(ParseJson(json, "x.json")); }

// A request with one span, made of `fields`.
std::string SpanJson(const std::string& fields) {
  return R"({"resourceSpans":[{"scopeSpans":[{"spans":[{)" + fields + "}]}]}]}";
}
Span ParseSpan(const std::string& fields) { return Parse(SpanJson(fields)).resource_spans(0).scope_spans(0).spans(0); }
harness::Output SpanError(const std::string& fields) { return Error(SpanJson(fields)); }

AnyValue ParseValue(const std::string& value) {
  return ParseSpan(R"("attributes":[{"key":"k","value":)" + value + "}]").attributes(0).value();
}
harness::Output ValueError(const std::string& value) {
  return SpanError(R"("attributes":[{"key":"k","value":)" + value + "}]");
}

// Has every field of the schema, in its order and in canonical form.
constexpr std::string_view kEverything =
    R"({"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"checkout"}}],)"
    R"("droppedAttributesCount":1},"scopeSpans":[{"scope":{"name":"shop","version":"0.3","attributes":[{"key":"a",)"
    R"("value":{"boolValue":false}}],"droppedAttributesCount":2},"spans":[{"traceId":"5b8efff798038103d269b633813fc60c",)"
    R"("spanId":"eee19b7ec3c1b174","traceState":"a=b","parentSpanId":"eee19b7ec3c1b173","name":"caf\u00e9 \"1\"",)"
    R"("kind":2,"startTimeUnixNano":"1544712660000000000","endTimeUnixNano":"18446744073709551615","attributes":[)"
    R"({"key":"i","value":{"intValue":"-9223372036854775808"}},{"key":"d","value":{"doubleValue":0.1}},)"
    R"({"key":"n","value":{"doubleValue":"NaN"}},{"key":"l","value":{"arrayValue":{"values":[{"stringValue":""},{}]}}},)"
    R"({"key":"m","value":{"kvlistValue":{"values":[{"key":"x","value":{"bytesValue":"AP8="}}]}}},{"key":"empty"}],)"
    R"("droppedAttributesCount":3,"events":[{"timeUnixNano":"7","name":"retry","attributes":[{"key":"e","value":)"
    R"({"arrayValue":{}}}],"droppedAttributesCount":4}],"droppedEventsCount":5,"links":[{"traceId":)"
    R"("5b8efff798038103d269b633813fc60d","spanId":"eee19b7ec3c1b175","traceState":"c=d","attributes":[{"key":"f",)"
    R"("value":{"intValue":"0"}}],"droppedAttributesCount":6,"flags":769}],"droppedLinksCount":7,"status":{"message":)"
    R"("no","code":2},"flags":257}],"schemaUrl":"https://s/1"}],"schemaUrl":"https://s/2"}]})";

std::string Unescaped(std::string text) {
  const std::size_t at = text.find("\\u00e9");
  return text.replace(at, 6, "\xC3\xA9");
}

TEST(OtlpJson, EveryFieldSurvivesTheRoundTrip) {
  const ExportTraceServiceRequest request = Parse(kEverything);
  EXPECT_EQ(WriteJson(request), Unescaped(std::string(kEverything)));

  const auto batch = Batch::FromRequest(request);
  ASSERT_TRUE(batch.ok()) << batch.status();
  EXPECT_EQ(WriteJson(Decode(*batch)), WriteJson(request)) << "through binary";
}

TEST(OtlpJson, TheCanonicalFormLeavesDefaultsOut) {
  EXPECT_EQ(WriteJson(Parse("{}")), "{}");
  EXPECT_EQ(WriteJson(Parse(SpanJson(R"("events":[],"links":[],"attributes":[],"droppedLinksCount":0,"kind":0,
                                        "name":"","startTimeUnixNano":"0","parentSpanId":"","flags":0)"))),
            SpanJson(""));
}

// The JavaScript SDK orders fields differently, writes all defaults, and writes small integers as numbers.
TEST(OtlpJson, ReadsTheOutputOfTheJavaScriptSdk) {
  const Span span = ParseSpan(
      R"("flags":257,"droppedLinksCount":0,"links":[],"status":{"code":0},"name":"GET /cart","kind":3,
         "attributes":[{"value":{"intValue":200},"key":"http.response.status_code"}],
         "startTimeUnixNano":1795464163550000001,"spanId":"0566d3716ae54bfe")");
  EXPECT_EQ(span.attributes(0).value().int_value(), 200);
  EXPECT_EQ(span.start_time_unix_nano(), 1795464163550000001u) << "a double would lose the last digit";
  EXPECT_TRUE(span.has_status());
  EXPECT_EQ(span.kind(), Span::SPAN_KIND_CLIENT);
}

TEST(OtlpJson, IdsAreHexadecimalInEitherCase) {
  EXPECT_EQ(ParseSpan(R"("spanId":"EEE19b7ec3C1B174")").span_id(), "\xEE\xE1\x9B\x7E\xC3\xC1\xB1\x74");
  EXPECT_EQ(ParseSpan(R"("parentSpanId":null)").parent_span_id(), "");
  // A wrong length makes the span invalid, but it still parses: the receiver decides what to do.
  EXPECT_EQ(ParseSpan(R"("spanId":"ee")").span_id(), "\xEE");
  EXPECT_GOLDEN("otlp/ids", SpanError);
}

// The JavaScript SDK truncates long strings with `substring`, which can split an emoji.
TEST(OtlpJson, LoneSurrogateIsReplaced) { EXPECT_EQ(ParseSpan(R"("name":"cut \ud83d")").name(), "cut \xEF\xBF\xBD"); }

TEST(OtlpJson, EnumsMayBeNumbersOrNames) {
  EXPECT_EQ(ParseSpan(R"("kind":5)").kind(), Span::SPAN_KIND_CONSUMER);
  EXPECT_EQ(ParseSpan(R"("kind":"SPAN_KIND_SERVER")").kind(), Span::SPAN_KIND_SERVER);
  EXPECT_EQ(ParseSpan(R"("status":{"code":"STATUS_CODE_ERROR"})").status().code(), 2);
  EXPECT_EQ(ParseSpan(R"("kind":77)").kind(), 77) << "a later version's kind is kept";
  EXPECT_GOLDEN("otlp/enums", SpanError);
}

TEST(OtlpJson, KeysMayBeSnakeCaseAndUnknownOnesAreIgnored) {
  const auto request = Parse(
      R"({"resource_spans":[{"scope_spans":[{"spans":[{"trace_id":"0A","parent_span_id":"0b","later":{"x":[1]},
          "start_time_unix_nano":"3","dropped_events_count":4}]}]}],"alsoLater":null})");
  const Span& span = request.resource_spans(0).scope_spans(0).spans(0);
  EXPECT_EQ(span.trace_id(), "\x0A");
  EXPECT_EQ(span.parent_span_id(), "\x0B");
  EXPECT_EQ(span.start_time_unix_nano(), 3u);
  EXPECT_EQ(span.dropped_events_count(), 4u);
}

TEST(OtlpJson, OneFieldTwiceIsAnErrorInAnySpelling) { EXPECT_GOLDEN("otlp/repeated_field", SpanError); }

TEST(OtlpJson, ValuesHaveOneType) {
  EXPECT_EQ(ParseValue(R"({"bytesValue":"-_8"})").bytes_value(), "\xFB\xFF");
  EXPECT_EQ(ParseValue(R"({"intValue":null,"boolValue":true})").bool_value(), true);
  EXPECT_EQ(ParseValue("null").value_case(), AnyValue::VALUE_NOT_SET);
  EXPECT_EQ(ParseValue(R"({"stringValueStrindex":4})").value_case(), AnyValue::VALUE_NOT_SET);
  EXPECT_EQ(ParseValue(R"({"arrayValue":{}})").value_case(), AnyValue::kArrayValue);
  EXPECT_GOLDEN("otlp/values", ValueError);
}

std::string NestedValue(int depth) {
  std::string json = R"({"intValue":"1"})";
  for (int i = 1; i < depth; ++i) {
    json = i % 2 ? R"({"arrayValue":{"values":[)" + json + "]}}"
                 : R"({"kvlistValue":{"values":[{"key":"k","value":)" + json + "}]}}";
  }
  return json;
}

TEST(OtlpJson, ValuesNestUpTo64) {
  const std::string deepest = SpanJson(R"("events":[{"attributes":[{"key":"k","value":)" + NestedValue(64) + "}]}]");
  const auto batch = Batch::FromRequest(Parse(deepest));
  ASSERT_TRUE(batch.ok()) << batch.status();
  EXPECT_EQ(WriteJson(Decode(*batch)), deepest);
  EXPECT_GOLDEN("otlp/nesting", {{"65 levels", ValueError(NestedValue(65))}});
}

TEST(OtlpJson, RefusesJsonThatIsNotARequest) { EXPECT_GOLDEN("otlp/requests", Error); }

TEST(OtlpJson, RefusesTooManyMessages) {
  ExportTraceServiceRequest request;
  for (int i = 0; i < Batch::kMaxMessages / 2 + 1; ++i) request.add_resource_spans()->mutable_resource();

  std::string spans = "{}";
  for (int i = 0; i < Batch::kMaxMessages; ++i) spans += ",{}";
  EXPECT_GOLDEN("otlp/too_many_messages",
                {{"many resources", harness::Refusal(Batch::FromRequest(request))},
                 {"many values in JSON", ValueError(R"({"arrayValue":{"values":[)" + spans + "]}}")}});
}

TEST(OtlpJson, ErrorLinesCountFromTheGivenFirstLine) {
  const auto request = ParseJson("{\n\"resourceSpans\":7}", "x.jsonl", 10);
  EXPECT_GOLDEN("otlp/first_line",
                {{"an error in the second line of a text that begins at line 10", harness::Refusal(request)}});
}

}  // namespace
}  // namespace tracing::otlp_test
