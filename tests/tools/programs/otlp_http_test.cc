// HTTP/1.1, OTLP over it, and the recognition of processed spans.
#include "tools/programs/wire/otlp_http.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "google/protobuf/io/gzip_stream.h"
#include "protocols/tracing/otlp.h"
#include "protocols/tracing/span_builder.h"
#include "protocols/tracing/unpacking.h"
#include "tools/programs/collectors/sent_spans.h"

namespace otlp_http_test {
namespace {

namespace http = tools::programs::http;
namespace otlp = tools::programs::otlp;
using std::chrono::seconds;
using testing::HasSubstr;
using Of = http::Reader::Of;
using Kind = otlp::Answer::Kind;

constexpr std::size_t kMaxBody = 4096;

// The bodies, each followed by "|", and then the status of the error.
std::string ReadInPieces(Of kind, const std::string& bytes, std::size_t piece) {
  http::Reader reader(kind, kMaxBody);
  std::string input, result;
  for (std::size_t at = 0; at < bytes.size(); at += piece) {
    input += bytes.substr(at, piece);
    while (const auto message = reader.Read(input)) result += message->body + "|";
  }
  if (const auto last = reader.End()) result += last->body + "|";
  return reader.error() ? result + std::to_string(reader.error()->status) : result;
}
void ExpectRead(Of kind, const std::string& bytes, const std::string& result) {
  for (const std::size_t piece : {1U, 7U, 1U << 20})
    EXPECT_EQ(ReadInPieces(kind, bytes, piece), result) << bytes.substr(0, 99);
}
http::Message Parsed(Of kind, std::string bytes) { return http::Reader(kind, kMaxBody).Read(bytes).value(); }

TEST(Http, ReadsRequests) {
  const std::string post = "POST / HTTP/1.1\r\n", chunked = post + "transfer-encoding: Chunked\r\n\r\n";
  ExpectRead(Of::kRequests, post + "Content-Length:  2 \r\n\r\nab\r\nGET / HTTP/1.0\n\n", "ab||");
  ExpectRead(Of::kRequests, chunked + "1;x=y\r\na\r\nA\r\n0123456789\r\n0\r\nT: 1\r\n\r\n" + post + "\r\n",
             "a0123456789||");
  ExpectRead(Of::kRequests, post + "Content-Length: 3\r\n\r\nab", "");
  for (const char* field : {"Content-Length: -1", "Content-Length:", "Content-Length: 1\r\nContent-Length: 2",
                            "Content-Length: 99999999999999999999", "A : b", " a:b", "a", ": b"})
    ExpectRead(Of::kRequests, post + field + "\r\n\r\n", "400");
  ExpectRead(Of::kRequests, chunked + "1\r\nab\r\n", "400");
  ExpectRead(Of::kRequests, chunked + "1\r\na\r\nffffffffffffffff\r\n", "413");
  ExpectRead(Of::kRequests, post + "Content-Length: 4097\r\n\r\n", "413");
  ExpectRead(Of::kRequests, post + std::string(http::Reader::kMaxHead, 'a'), "431");
  ExpectRead(Of::kRequests, post + "Transfer-Encoding: gzip\r\n\r\n", "501");
  EXPECT_FALSE(Parsed(Of::kRequests, post + "\r\n").closes);
  EXPECT_TRUE(Parsed(Of::kRequests, post + "Connection: TE, Close\r\n\r\n").closes);
}

TEST(Http, ReadsResponses) {
  ExpectRead(Of::kResponses, std::string(http::kContinue) + "HTTP/1.1 204\r\n\r\nHTTP/1.0 200 OK\r\n\r\nrest",
             "|rest|");
  ExpectRead(Of::kResponses, "HTTP/1.1 200 OK\r\n\r\n" + std::string(kMaxBody + 1, 'a'), "413");
  ExpectRead(Of::kResponses, "HTTP/1.1 20 OK\r\n", "400");
  ExpectRead(Of::kResponses, std::string(9, '\0'), "400");
}

TEST(Http, AsksOnceForContinue) {
  http::Reader reader(Of::kRequests, kMaxBody);
  std::string input = "POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n";
  EXPECT_FALSE(reader.Read(input));
  EXPECT_TRUE(reader.TakeExpectation());
  EXPECT_FALSE(reader.TakeExpectation());
}

// The two halves of a call, which share their ids.
tracing::Batch SharedSpans(std::uint32_t size = 0) {
  const std::array<tracing::GeneratedSpan, 2> spans{{{{1, 2}, {3}, {4}, 5, 6, 0, 2}, {{1, 2}, {3}, {4}, 5, 6, 0, 3}}};
  tracing::Service service = tracing::Service::Named("shop");
  service.span_size = size;
  return tracing::EncodeSpans(service, spans);
}
http::Message Export(const std::string& body, const std::string& coding = "",
                     const std::string& type = "application/x-protobuf") {
  return {"POST", "/v1/traces", 0, {{"content-type", type}, {"content-encoding", coding}}, body};
}
// The number of spans, or the status of the error.
int Received(const http::Message& request) {
  const auto read = otlp::ReadExport(request);
  return read.index() == 0 ? static_cast<int>(std::get<0>(read).spans().size()) : std::get<1>(read).status;
}
std::string Gzipped(const std::string& bytes) {
  std::string packed;
  google::protobuf::io::StringOutputStream out(&packed);
  google::protobuf::io::GzipOutputStream gzip(&out);
  google::protobuf::io::CodedOutputStream(&gzip).WriteString(bytes);
  gzip.Close();
  return packed;
}

TEST(OtlpHttp, ReadsEachEncoding) {
  const std::string bytes(SharedSpans().bytes()), json = tracing::WriteJson(tracing::Decode(SharedSpans()));
  EXPECT_EQ(Received(Parsed(Of::kRequests, otlp::WriteExport(SharedSpans(), "n0"))), 2);
  EXPECT_EQ(Received(Export(Gzipped(json), "gzip", "application/json; charset=utf-8")), 2);
  EXPECT_EQ(Received(Export("")), 0);
  // One frame with one raw block (RFC 8878 §3.1.1).
  const std::string head{' ', static_cast<char>(bytes.size()), static_cast<char>(bytes.size() << 3 | 1),
                         static_cast<char>(bytes.size() >> 5), 0};
  const http::Message zstd = Export(std::string(tracing::kZstd) + head + bytes, "zstd");
  EXPECT_EQ(Received(zstd), 2);
  EXPECT_EQ(otlp::WhyOtherCompression(zstd), "");
  EXPECT_THAT(otlp::WhyOtherCompression(Export("", "snappy\x1B")), HasSubstr("snappy\\x1b"));
}

TEST(OtlpHttp, RejectsBadRequests) {
  const std::string packed = Gzipped(std::string(SharedSpans().bytes()));
  EXPECT_EQ(Received(Export(packed.substr(0, packed.size() - 1), "gzip")), 400);
  EXPECT_TRUE(absl::IsOutOfRange(tracing::UnpackGzip(packed, SharedSpans().bytes().size() - 1).status()));
  EXPECT_EQ(Received(Export("\n\x7F")), 400);
  EXPECT_EQ(Received(Export("{", "", "application/json")), 400);
  EXPECT_EQ(Received({"POST", "/"}), 404);
  EXPECT_EQ(Received({"GET", "/v1/traces"}), 405);
  EXPECT_EQ(Received(Export("", "", "text/plain")), 415);
}

TEST(OtlpHttp, PaddingSurvivesReencoding) {
  auto request = tracing::Decode(
      *tracing::Batch::FromBytes(Parsed(Of::kRequests, otlp::WriteExport(SharedSpans(500), "n0")).body));
  request.DiscardUnknownFields();
  EXPECT_EQ(request.resource_spans(0).scope_spans(0).spans(1).ByteSizeLong(), 500U);
}

TEST(OtlpHttp, RetriesOnlyFourStatuses) {
  for (const int status : {429, 502, 503, 504}) EXPECT_EQ(otlp::ReadAnswer({.status = status}, {}).kind, Kind::kRetry);
  for (const int status : {302, 400, 413, 500})
    EXPECT_EQ(otlp::ReadAnswer({.status = status}, {}).kind, Kind::kRefused);
  const auto wait = [](const char* value) {
    return otlp::ReadAnswer({.status = 429, .fields = {{"retry-after", value}}}, seconds(50)).retry_after / seconds(1);
  };
  EXPECT_EQ(wait("7"), 7);
  EXPECT_EQ(wait("Thu, 01 Jan 1970 00:01:00 GMT"), 10);
  EXPECT_EQ(wait("9999999999999"), 86'400);
  EXPECT_EQ(wait("-1") + wait("soon"), 0);
}

TEST(OtlpHttp, AnswersInTheEncodingOfTheRequest) {
  const auto answer = [](const std::string& bytes) { return otlp::ReadAnswer(Parsed(Of::kResponses, bytes), {}); };
  for (const char* type : {"application/x-protobuf", "application/json"}) {
    const http::Message request = Export("", "", type);
    EXPECT_THAT(otlp::WriteSuccess(request, 0), HasSubstr(type));
    for (const std::uint64_t rejected : {0U, 300U})
      EXPECT_EQ(answer(otlp::WriteSuccess(request, rejected)), (otlp::Answer{Kind::kAccepted, rejected}));
    EXPECT_EQ(answer(otlp::WriteFailure(request, {http::kUnavailable, "busy"}, std::chrono::milliseconds(1500))),
              (otlp::Answer{Kind::kRetry, 0, seconds(2)}));
  }
}

TEST(SentSpans, FindsTheOriginalAndTheFieldThatChanged) {
  using Field = facts::SpanAltered::Field;
  using Span = faultline::otlp::Span;
  const tracing::Batch batch = SharedSpans();
  tools::programs::SentSpans sent;
  sent.Add(batch);
  sent.Add(batch);
  const auto after = [&](void (*edit)(Span&)) {
    auto request = tracing::Decode(batch);
    edit(*request.mutable_resource_spans(0)->mutable_scope_spans(0)->mutable_spans(1));
    return sent.Recognise(*tracing::Batch::FromRequest(request)).back();
  };
  const auto enriched = after([](Span& span) { span.add_attributes()->set_key("host.name"); });
  EXPECT_TRUE(!enriched.altered && enriched.originals == std::vector{batch.spans()[1].content});
  EXPECT_TRUE(after([](Span& span) { span.set_span_id("12345678"); }).altered == Field::kIds);
  EXPECT_TRUE(after([](Span& span) { span.clear_name(); }).altered == Field::kName);
  EXPECT_TRUE(after([](Span& span) { span.clear_kind(); }).altered == Field::kKind);
  EXPECT_TRUE(after([](Span& span) { span.clear_start_time_unix_nano(); }).altered == Field::kStart);
  EXPECT_TRUE(after([](Span& span) { span.clear_end_time_unix_nano(); }).altered == Field::kEnd);
  EXPECT_TRUE(after([](Span& span) {
                span.mutable_status()->set_code(faultline::otlp::Status::STATUS_CODE_OK);
              }).altered == Field::kStatus);
}

}  // namespace
}  // namespace otlp_http_test
