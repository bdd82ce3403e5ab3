// ExportLink: a connection to a receiver of OTLP, with at most one export under way.
//
// Nothing tells whether an unknown port speaks HTTP or gRPC. But a server of HTTP/2 begins with a frame of its own, so
// the link tries HTTP/1, and starts over if it sees that frame.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "sim/programs/endpoint.h"
#include "tools/programs/wire/otlp_http.h"

namespace tools::programs {

struct OtlpReceiver {
  std::uint32_t node = 0;
  std::uint16_t port = 0;
  bool speaks_grpc = false;  // as far as it is known
};

class ExportLink {
 public:
  struct News {
    bool is_open = false;
    std::optional<http::Message> response{};
    bool has_ended = false;  // the connection takes no further export
    std::string error{};     // why the answer is unreadable
  };

  // Both must outlive the link, unless it is never used again.
  ExportLink(sim::programs::Endpoint& endpoint, OtlpReceiver& receiver) : endpoint_(endpoint), receiver_(receiver) {
    Connect();
  }

  void Send(const tracing::Batch& batch);
  News Poll();
  void Close() { endpoint_.Close(connection_); }
  [[nodiscard]] std::uint32_t node() const { return receiver_.node; }

 private:
  void Connect();
  void ReadHttp(sim::programs::Endpoint::State state, News& news);
  void ReadGrpc(News& news);

  sim::programs::Endpoint& endpoint_;
  OtlpReceiver& receiver_;
  sim::programs::Endpoint::Connection connection_{};
  tracing::Batch sent_;
  std::string input_;
  http::Reader reader_{http::Reader::Of::kResponses, otlp::kMaxResponse};
  std::unique_ptr<http2::Session> session_;  // null: HTTP/1
};

}  // namespace tools::programs
