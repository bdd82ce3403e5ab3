// The passive reader of connections, and OTLP over gRPC.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "protocols/tracing/span_builder.h"
#include "tools/programs/wire/connection_reader.h"
#include "tools/programs/wire/otlp_grpc.h"
#include "tools/programs/wire/otlp_http.h"
#include "tools/programs/wire/propagation.h"
#include "tools/programs/wire/recorder.h"

namespace wire_test {
namespace {

namespace http = tools::programs::http;
namespace http2 = tools::programs::http2;
namespace otlp = tools::programs::otlp;
using tools::programs::wire::ConnectionReader;
using tools::programs::wire::Side;
using tools::programs::wire::Sighting;
using Protocol = ConnectionReader::Protocol;
using Conversation = std::vector<std::pair<Side, std::string>>;

// "0 GET /a;0 200;", which must not depend on how the bytes arrive.
std::string Overheard(const Conversation& conversation, Protocol expected) {
  std::vector<std::string> results;
  for (const std::size_t piece : {1U, 1U << 20}) {
    ConnectionReader reader;
    tools::programs::wire::Sightings seen;
    for (const auto& [sender, bytes] : conversation) {
      for (std::size_t at = 0; at < bytes.size(); at += piece) reader.Read(sender, bytes.substr(at, piece), seen);
    }
    for (const Side side : {Side::kClient, Side::kServer}) reader.End(side, seen);
    EXPECT_EQ(reader.protocol(), expected);
    std::string& result = results.emplace_back();
    for (const auto& [kind, exchange, message] : seen) {
      if (kind == Sighting::Kind::kHeader) continue;
      result += std::to_string(exchange) + " " +
                (kind == Sighting::Kind::kRequest ? message.method + " " + message.target : otlp::StatusText(message)) +
                ";";
    }
  }
  EXPECT_EQ(results.front(), results.back());
  return results.front();
}

TEST(ConnectionReader, PairsTheAnswersOfHttp1InOrder) {
  const std::string ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n";
  EXPECT_EQ(Overheard({{Side::kClient, "HEAD /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\nGET /c HTTP/1.1\r\n\r\n"},
                       {Side::kServer, ok + ok + "okHTTP/1.1 500\r\n\r\nuntil the end"}},
                      Protocol::kHttp1),
            "0 HEAD /a;1 GET /b;2 GET /c;0 HTTP 200;1 HTTP 200;2 HTTP 500;");
  EXPECT_EQ(Overheard({{Side::kClient, "PUT /a HTTP/1.1\r\nContent-Length: 2\r\n\r\n"},
                       {Side::kServer, "HTTP/1.1 413\r\nContent-Length: 0\r\n\r\n"},
                       {Side::kClient, "ab"}},
                      Protocol::kHttp1),
            "0 PUT /a;0 HTTP 413;");
}

TEST(ConnectionReader, SkipsWhatItCannotRead) {
  EXPECT_EQ(Overheard({{Side::kClient, "\x16\x03\x01GET / HTTP/1.1\r\n\r\n"}}, Protocol::kTls), "");
  EXPECT_EQ(Overheard({{Side::kClient, "*1\r\n$4\r\nPING\r\n"}}, Protocol::kUnreadable), "");
  EXPECT_EQ(Overheard({{Side::kClient, "GET /a HTTP/1.1\r\n\r\nPING\r\n"}}, Protocol::kUnreadable), "0 GET /a;");
}

TEST(ConnectionReader, KeepsOnlyTheBeginningOfALongAnswer) {
  ConnectionReader reader;
  tools::programs::wire::Sightings seen;
  reader.Read(Side::kClient, "GET / HTTP/1.1\r\n\r\n", seen);
  reader.Read(Side::kServer, "HTTP/1.1 200\r\n\r\n" + std::string(1 << 20, 'a'), seen);
  reader.End(Side::kServer, seen);
  EXPECT_EQ(seen.back().message.body.size(), tools::programs::wire::kLongestAnswer);
}

// An export by gRPC between two sessions, which the reader overhears.
struct GrpcExport {
  explicit GrpcExport(const otlp::Result& result) {
    const std::array<tracing::GeneratedSpan, 1> spans{{{{1, 2}, {3}, {4}, 5, 6, 0, 2}}};
    tracing::Service service = tracing::Service::Named("shop");
    service.span_size = 100'000;  // more than the first window of flow control
    client.Ask(otlp::WriteGrpcExport(tracing::EncodeSpans(service, spans), "n0"));
    for (int round = 0; round < 8; ++round) {
      for (const http2::Incoming& request : server.Read(Say(Side::kClient, client))) {
        received = std::get<tracing::Batch>(otlp::ReadExport(request.message)).spans().size();
        server.Answer(request.stream, otlp::WriteHttp2Result(request.message, result));
      }
      for (const http2::Incoming& response : client.Read(Say(Side::kServer, server)))
        answer = otlp::ReadAnswer(response.message, {});
    }
  }
  std::string Say(Side side, http2::Session& session) {
    return conversation.emplace_back(side, session.TakeOutput()).second;
  }

  http2::Session client{http2::Session::Role::kClient, 1 << 20}, server{http2::Session::Role::kServer, 1 << 20};
  Conversation conversation;
  std::size_t received = 0;
  std::optional<otlp::Answer> answer;
};

TEST(OtlpGrpc, CarriesEachResult) {
  using Kind = otlp::Answer::Kind;
  EXPECT_EQ(GrpcExport({}).received, 1U);
  EXPECT_EQ(GrpcExport({.rejected = 1}).answer, (otlp::Answer{Kind::kAccepted, 1}));
  EXPECT_EQ(GrpcExport({0, {{http::kUnavailable, "busy"}}, std::chrono::seconds(2)}).answer,
            (otlp::Answer{Kind::kRetry, 0, std::chrono::seconds(2)}));
  EXPECT_EQ(GrpcExport({0, {{http::kBadRequest, "bad"}}}).answer, otlp::Answer{Kind::kRefused});
}

TEST(ConnectionReader, FollowsHttp2) {
  const std::string request = "1 POST " + std::string(tools::programs::grpc::kTracesMethod);
  EXPECT_EQ(Overheard(GrpcExport({}).conversation, Protocol::kHttp2), request + ";1 gRPC OK;");
  EXPECT_EQ(Overheard(GrpcExport({0, {{http::kUnavailable, "busy"}}}).conversation, Protocol::kHttp2),
            request + ";1 gRPC UNAVAILABLE;");
}

// A frame of HTTP/2 with a short payload.
std::string Frame(char type, char flags, char stream, const std::string& payload) {
  return std::string{0, 0, static_cast<char>(payload.size()), type, flags, 0, 0, 0, stream} + payload;
}
// Of HPACK's static table.
constexpr const char *kGetRoot = "\x82\x84", *kPostRoot = "\x83\x84", *kOk = "\x88", *kNotFound = "\x8d";
constexpr char kHeaders = 1, kEndHeaders = 4, kEndBoth = 5;

std::string Upgrade(const std::string& protocol) {
  return "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: " + protocol + "\r\n\r\n";
}

TEST(ConnectionReader, FollowsAnUpgradeToHttp2) {
  EXPECT_EQ(Overheard({{Side::kClient, "GET /a HTTP/1.1\r\n\r\n"},
                       {Side::kServer, "HTTP/1.1 204\r\n\r\n"},
                       {Side::kClient, "GET /b HTTP/1.1\r\nUpgrade: h2c\r\n\r\n"},
                       {Side::kServer, Upgrade("h2c") + Frame(kHeaders, kEndBoth, 1, kOk)},
                       {Side::kClient, std::string(http2::kPreface) + Frame(kHeaders, kEndBoth, 3, kGetRoot)},
                       {Side::kServer, Frame(kHeaders, kEndBoth, 3, kNotFound)}},
                      Protocol::kHttp2),
            "0 GET /a;0 HTTP 204;1 GET /b;1 HTTP 200;3 GET /;3 HTTP 404;");
}

// The node 0 reads requests, and the node 1 is known to take exports.
struct Wire {
  void Request(std::uint64_t connection, const std::string& bytes, std::uint32_t server = 0) {
    recorder.OnRead({.node = server, .when = {++event}}, {connection, true}, bytes);
  }
  void Answer(std::uint64_t connection, const std::string& bytes) {
    recorder.OnRead({.when = {++event}}, {connection, false}, bytes);
  }
  [[nodiscard]] std::string Calls() const {
    std::string text;
    for (const sim::programs::WireCall& call : recorder.log().calls)
      text += call.path + " " + std::to_string(call.marker) + " " + call.status + ";";
    return text;
  }

  tools::programs::wire::Recorder recorder{2, {false, true}};
  std::uint64_t event = 0;
};

TEST(Recorder, ACallBeginsWithItsHeader) {
  for (const std::string path : {"/buy", "/api/v1/logs"}) {
    Wire wire;
    const std::string request = http::Post(path, "Content-Type: application/json\r\n", R"({"id":"faultline-7"})");
    wire.Request(1, request.substr(0, request.size() - 5));
    wire.Request(2, "GET /auth HTTP/1.1\r\n\r\n");
    wire.Request(1, request.substr(request.size() - 5));
    wire.Answer(2, "HTTP/1.1 204\r\n\r\n");
    EXPECT_EQ(wire.Calls(), path + " 7 ;/auth 0 HTTP 204;");
    EXPECT_EQ(wire.recorder.log().calls.front().read.event, 1U);
  }
  Wire wire;
  wire.Request(1, std::string(http2::kPreface) + Frame(kHeaders, kEndHeaders, 1, kPostRoot));
  EXPECT_EQ(wire.Calls(), "/ 0 ;");
}

TEST(Recorder, AnExportIsKnownByMoreThanItsPath) {
  const auto is_call = [](const std::string& request, std::uint32_t server = 0) {
    Wire wire;
    wire.Request(1, request, server);
    return !wire.Calls().empty();
  };
  const std::string json = "Content-Type: application/json\r\n", protobuf = "Content-Type: application/x-protobuf\r\n";
  EXPECT_TRUE(is_call("GET /api/v1/logs HTTP/1.1\r\n\r\n"));
  EXPECT_TRUE(is_call(http::Post("/admin/v1/traces", "Content-Type: text/plain\r\n", "on")));
  for (const char* body : {R"({"level":"debug"})", "[1]", "{}", "{"})
    EXPECT_TRUE(is_call(http::Post("/api/v1/logs", json, body))) << body;
  EXPECT_TRUE(is_call(http::Post("/api/v1/metrics", protobuf, "\x0a\x03own")));
  EXPECT_FALSE(is_call(http::Post("/otlp/v1/logs", json, R"({"resourceLogs":[]})")));
  EXPECT_FALSE(is_call(http::Post("/v1/traces", json, "{"), 1));
  const std::array<tracing::GeneratedSpan, 1> spans{{{{1, 2}, {3}, {4}, 5, 6, 0, 2}}};
  EXPECT_FALSE(is_call(otlp::WriteExport(tracing::EncodeSpans(tracing::Service::Named("shop"), spans), "n0")));
}

TEST(Recorder, NotesOnlyAnUnreadableConnectionThatBeganAsHttp) {
  Wire wire;
  wire.Request(1, "PING\r\n");
  wire.Request(2, "CONNECT {\"verbose\":false}\r\n");
  EXPECT_THAT(wire.recorder.log().last_read, testing::IsEmpty());
  wire.Request(3, "GET /chat HTTP/1.1\r\n\r\n");
  wire.Answer(3, Upgrade("websocket"));
  wire.Request(4, "GET / HTTP/1.1\r\nCookie: " + std::string(http::Reader::kMaxHead, 'a'));
  ASSERT_EQ(wire.recorder.log().last_read.size(), 2U);
  EXPECT_EQ(wire.recorder.log().last_read.front().path, "/chat");
}

TEST(Propagation, ReadsTheStandardFormats) {
  using Fields = decltype(http::Message::fields);
  const auto read = [](const Fields& fields) {
    const auto context = tools::programs::wire::Propagation().ContextOf({.fields = fields}, 0, 1);
    return context ? tracing::FormatTraceparent(*context) : "none";
  };
  const std::string trace = "000000000000000a000000000000000b", span = "000000000000000c";
  const std::string sampled = "00-" + trace + "-" + span + "-01", unsampled = "00-" + trace + "-" + span + "-00";
  const std::string b3 = trace + "-" + span, b3_debug = b3 + "-d-" + span, too_long = trace + "0-" + span;
  const std::string jaeger = trace + ":" + span + ":0:01";
  for (const Fields& fields :
       {Fields{{"b3", b3 + "-1"}}, Fields{{"b3", b3_debug}},
        Fields{{"x-b3-traceid", trace}, {"x-b3-spanid", span}, {"x-b3-sampled", "1"}},
        Fields{{"x-b3-traceid", trace}, {"x-b3-spanid", span}, {"x-b3-flags", "1"}}, Fields{{"uber-trace-id", jaeger}},
        Fields{{"uber-trace-id", "a000000000000000b%3Ac%3A0%3A3"}}, Fields{{"traceparent", sampled}, {"b3", "1-2-0"}}})
    EXPECT_EQ(read(fields), sampled) << fields.begin()->second;
  for (const Fields& fields : {Fields{{"b3", b3}}, Fields{{"uber-trace-id", trace + ":c:0:0"}}})
    EXPECT_EQ(read(fields), unsampled);
  for (const Fields& fields : {Fields{}, Fields{{"b3", "1"}}, Fields{{"b3", "0-" + span}}, Fields{{"b3", too_long}},
                               Fields{{"x-b3-traceid", trace}}, Fields{{"uber-trace-id", trace + ":g:0:1"}}})
    EXPECT_EQ(read(fields), "none");
}

TEST(OtlpGrpc, TheDetailsOfAnErrorHaveItsMessage) {
  namespace grpc = tools::programs::grpc;
  const http2::Outgoing failure = grpc::Failure({http::kUnavailable, "busy"}, std::chrono::seconds(1), false);
  std::string status;
  ASSERT_TRUE(absl::Base64Unescape(failure.fields.back().second, &status));
  EXPECT_EQ(grpc::BytesField(status, 2), "busy");
}

}  // namespace
}  // namespace wire_test
