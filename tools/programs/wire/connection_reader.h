// ConnectionReader: finds the requests and answers in the bytes of one TCP connection. It only listens.
//
// The client's first bytes decide the protocol, and an upgrade may change it to HTTP/2. Once something is unreadable,
// the rest of the connection is skipped.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "tools/programs/wire/exchange.h"
#include "tools/programs/wire/http2_reader.h"

namespace tools::programs::wire {

class ConnectionReader {
 public:
  enum class Protocol : std::uint8_t { kUnknown, kHttp1, kHttp2, kTls, kUnreadable };

  // The other side has read these bytes.
  void Read(Side sender, std::string_view bytes, Sightings& seen);
  // The other side reads no more. A message whose header it has read counts as whole.
  void End(Side sender, Sightings& seen);
  // Frees the buffers, and skips the rest.
  void GiveUp(Protocol protocol = Protocol::kUnreadable);

  [[nodiscard]] Protocol protocol() const { return protocol_; }
  // Also after it has become unreadable.
  [[nodiscard]] bool began_as_http() const { return began_as_http_; }
  [[nodiscard]] std::size_t buffered() const;

 private:
  struct Http1 {
    http::Reader requests{http::Reader::Of::kRequests, kLongestRequest, http::Reader::Excess::kIsCut};
    http::Reader answers{http::Reader::Of::kResponses, kLongestAnswer, http::Reader::Excess::kIsCut};
    std::deque<bool> unanswered{};  // for each such request, whether its method is HEAD
    std::uint64_t asked = 0;
    bool is_header_reported = false;  // of the unfinished request
    bool is_reported = false;         // that request itself, since its answer has come early
  };

  std::string& InputOf(Side sender) { return inputs_[static_cast<std::size_t>(sender)]; }
  void Recognise();
  bool ReadHttp2(Sightings& seen);
  bool ReadRequests(Sightings& seen);
  bool ReadAnswers(Sightings& seen);
  bool SwitchProtocol(const http::Message& answer);
  void ReportRequest(http::Message request, Sightings& seen);
  void ReportUnfinishedRequest(Sightings& seen);
  void ReportAnswer(http::Message answer, Sightings& seen);

  Protocol protocol_ = Protocol::kUnknown;
  std::array<std::string, 2> inputs_;  // by Side
  std::unique_ptr<Http1> http1_;
  std::unique_ptr<Http2Reader> http2_;
  bool awaits_preface_ = false;
  bool began_as_http_ = false;
};

}  // namespace tools::programs::wire
