// The passive reader of connections, and OTLP over gRPC.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "protocols/tracing/span_builder.h"
#include "tools/programs/wire/connection_reader.h"
#include "tools/programs/wire/otlp_grpc.h"
#include "tools/programs/wire/otlp_http.h"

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

}  // namespace
}  // namespace wire_test
