// The answers of Tempo and Jaeger, and the spans in them.
#include "tools/programs/storage/query_api.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/programs/storage/exported_spans.h"

namespace query_api_test {
namespace {

using faultline::otlp::Span;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using tools::programs::storage::Answer;
using tools::programs::storage::ExportedSpans;
using Api = sim::programs::QueryPlan::Api;
using Kind = Answer::Kind;

Answer Read(Api api, const std::string& body, int status = 200, bool has_length = true) {
  tools::programs::http::Message response{.status = status, .body = body};
  if (has_length) response.fields["content-length"] = std::to_string(body.size());
  return tools::programs::storage::ReadAnswer(api, response);
}

TEST(QueryApi, EachFormGivesItsSpans) {
  const std::string stored = R"([{"scopeSpans":[{"spans":[{"traceId":"AAAAAAAAAAAAAAAAAAAAAQ==",
      "spanId":"AAAAAAAAAAI=","name":"pay","kind":"SPAN_KIND_SERVER","status":{}}]}]}])";
  const std::string result = R"({"result":{"resourceSpans":)" + stored + "}}\n";
  for (const auto& [api, body] : std::vector<std::pair<Api, std::string>>{
           {Api::kTempo, R"({"batches":)" + stored + "}"},
           {Api::kTempo2, R"({"trace":{"resourceSpans":)" + stored + R"(},"metrics":{},"status":"COMPLETE"})"},
           {Api::kJaeger, R"({"data":[{"traceID":"1","spans":[{"spanID":"2","operationName":"pay"}]}],"errors":null})"},
           {Api::kJaeger3, result}}) {
    const Answer answer = Read(api, body);
    ASSERT_EQ(answer.spans.size(), 1) << body << answer.why;
    EXPECT_EQ(answer.spans.front().span_id(), tracing::ToBytes(tracing::SpanId{2}));
    EXPECT_EQ(answer.spans.front().trace_id(), tracing::ToBytes(tracing::TraceId{0, 1}));
  }
  EXPECT_EQ(Read(Api::kJaeger3, result + result).spans.size(), 2);
}

TEST(QueryApi, AnEmptyAnswerIsLikeA404) {
  for (const Answer& answer : {Read(Api::kTempo, "trace not found", 404), Read(Api::kTempo, ""),
                               Read(Api::kTempo, "{}"), Read(Api::kTempo2, R"({"trace":{},"metrics":{}})"),
                               Read(Api::kJaeger, R"({"data":null})"), Read(Api::kJaeger, R"({"data":[]})")}) {
    EXPECT_EQ(answer.kind, Kind::kTrace) << answer.why;
    EXPECT_THAT(answer.spans, IsEmpty());
  }
}

TEST(QueryApi, AFailureSaysNothingOfTheTrace) {
  EXPECT_EQ(Read(Api::kTempo, "too many requests\n", 429).why, "HTTP 429: too many requests");
  for (const Answer& answer : {Read(Api::kTempo, "", 500), Read(Api::kTempo, "", 422),
                               Read(Api::kTempo2, R"({"trace":{},"status":"PARTIAL"})"),
                               Read(Api::kJaeger3, R"({"result":{}} {"error":{"httpCode":500}})")})
    EXPECT_EQ(answer.kind, Kind::kFailure);
}

TEST(QueryApi, OnlyABodyWithoutALengthMayHaveBeenCut) {
  for (const char* cut : {"", R"({"batches":[)", R"({"batches":[{"scopeSp)", R"({"batches":[{"scopeSpans":nu)"}) {
    EXPECT_EQ(Read(Api::kTempo, cut, 200, false).kind, Kind::kFailure) << cut;
    EXPECT_NE(Read(Api::kTempo, cut).kind, Kind::kFailure) << cut;
  }
  EXPECT_THAT(Read(Api::kTempo, "<html>", 200, false).why, HasSubstr("<html>"));
  EXPECT_EQ(Read(Api::kTempo, "[1]").kind, Kind::kUnreadable);
}

Span SpanOf(std::uint64_t id, std::uint64_t parent, Span::SpanKind kind = Span::SPAN_KIND_SERVER) {
  Span span;
  span.set_trace_id(tracing::ToBytes(tracing::TraceId{7, 7}));
  span.set_span_id(tracing::ToBytes(tracing::SpanId{id}));
  if (parent != 0) span.set_parent_span_id(tracing::ToBytes(tracing::SpanId{parent}));
  span.set_name("pay");
  span.set_kind(kind);
  span.set_start_time_unix_nano(5'000'700);
  span.set_end_time_unix_nano(9'000'100);
  return span;
}

// For each match, its place in the export or "new", then its parent and its changed field.
std::vector<std::string> Matches(const std::vector<Span>& exported, const std::vector<Span>& answer,
                                 bool is_jaeger = false) {
  faultline::otlp::ExportTraceServiceRequest request;
  auto& scope = *request.add_resource_spans()->add_scope_spans();
  for (const Span& span : exported) *scope.add_spans() = span;
  const tracing::Batch batch = tracing::Batch::FromRequest(request).value();
  ExportedSpans known;
  known.Add(batch);
  known.Add(batch);
  std::vector<std::string> texts;
  for (const ExportedSpans::Match& match : known.Recognise(answer, is_jaeger)) {
    const auto found = std::ranges::find(batch.spans(), match.span.content, &tracing::SpanSummary::content);
    const std::string place = found == batch.spans().end() ? "new" : std::to_string(found - batch.spans().begin());
    texts.push_back(absl::StrCat(place, "<", match.span.parent, std::string(match.changed)));
  }
  return texts;
}

TEST(ExportedSpans, ARenumberedSpanAndItsChildrenGetTheirIdsBack) {
  const Span client = SpanOf(50, 40, Span::SPAN_KIND_CLIENT);
  const std::vector<Span> exported{client, SpanOf(50, 40), SpanOf(60, 50)};
  EXPECT_THAT(Matches(exported, {SpanOf(60, 1), client, SpanOf(1, 50)}), ElementsAre("2<50", "0<40", "1<40"));
  EXPECT_THAT(Matches(exported, {SpanOf(1, 2), SpanOf(2, 50), SpanOf(60, 2)}), ElementsAre("1<40", "1<40", "2<50"));
  EXPECT_THAT(Matches(exported, {client}), ElementsAre("0<40"));
  EXPECT_THAT(Matches({SpanOf(50, 40)}, {SpanOf(1, 50)}), ElementsAre("new<50"));
}

TEST(ExportedSpans, OneReportOfASpanStandsForAll) {
  Span early = SpanOf(50, 0);
  early.clear_end_time_unix_nano();
  EXPECT_THAT(Matches({early, SpanOf(50, 0)}, {early}), ElementsAre("0<0", "1<0"));
}

TEST(ExportedSpans, OnlyJaegerMayRoundTimesAndMoveChildren) {
  Span rounded = SpanOf(50, 0), moved = SpanOf(60, 50);
  rounded.set_start_time_unix_nano(5'000'000);
  rounded.set_end_time_unix_nano(8'999'000);
  moved.set_start_time_unix_nano(6'000'000);
  moved.set_end_time_unix_nano(9'999'000);
  const std::vector<Span> exported{SpanOf(50, 0), SpanOf(60, 50)};
  EXPECT_THAT(Matches(exported, {rounded, moved}, true), ElementsAre("0<0", "1<50"));
  EXPECT_THAT(Matches(exported, {rounded, moved}), ElementsAre("0<0start", "1<50start"));
  rounded.set_start_time_unix_nano(4'000'000);
  moved.set_end_time_unix_nano(9'000'000);
  EXPECT_THAT(Matches(exported, {rounded, moved}, true), ElementsAre("0<0start", "1<50duration"));
}

TEST(ExportedSpans, OtherChangesShow) {
  Span failed = SpanOf(50, 40);
  failed.mutable_status()->set_code(faultline::otlp::Status::STATUS_CODE_ERROR);
  for (const bool is_jaeger : {false, true}) {
    EXPECT_THAT(Matches({SpanOf(50, 40)}, {failed, SpanOf(50, 40, Span::SPAN_KIND_CLIENT), SpanOf(50, 41)}, is_jaeger),
                ElementsAre("0<40status", "0<40kind", "0<41"));
  }
}

}  // namespace
}  // namespace query_api_test
