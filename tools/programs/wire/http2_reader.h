// Http2Reader: follows both directions of an HTTP/2 connection (RFC 9113 §4, §6), without taking part in it.
//
// nghttp2's sessions must be one of the two ends, so this class reads the frames itself.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "tools/programs/wire/exchange.h"
#include "tools/programs/wire/http2.h"

namespace tools::programs::wire {

enum class Side : std::uint8_t { kClient, kServer };

class Http2Reader {
 public:
  // Continues a connection of HTTP/1, whose last request becomes stream 1 (RFC 7540 §3.2).
  static std::unique_ptr<Http2Reader> AfterUpgrade(std::uint64_t last_exchange);

  // Consumes the whole frames of `input`, which that side has sent. False: the connection is unreadable from here on.
  bool Read(Side sender, std::string& input, Sightings& seen);
  // Reports the requests that have begun and not ended, as those of streaming calls.
  void Flush(Sightings& seen);
  [[nodiscard]] std::size_t buffered() const { return body_bytes_; }

 private:
  struct Frame {
    std::uint8_t type = 0, flags = 0;
    std::uint32_t stream = 0;
    std::string_view payload;
  };
  struct Direction {
    http2::HeaderDecoder decoder;
    std::string block;  // of fields, until its last frame
    Frame opening{};    // the block's first frame, without its payload
  };
  struct Stream {
    http::Message request{}, answer{};
    bool is_reported = false;  // its request
  };
  using Streams = std::map<std::uint32_t, Stream>;

  bool OnFrame(Side sender, Frame frame, Sightings& seen);
  bool OnFields(Side sender, const Frame& frame, Sightings& seen);
  void OnData(Side sender, const Frame& frame, Sightings& seen);
  [[nodiscard]] std::uint64_t ExchangeOf(Streams::iterator stream) const { return first_exchange_ + stream->first - 1; }
  void ReportRequest(Streams::iterator stream, Sightings& seen);
  void End(Streams::iterator stream, Sighting::Kind kind, Sightings& seen);

  std::array<Direction, 2> directions_;  // by Side
  Streams streams_;                      // the open ones
  std::uint32_t last_stream_ = 0;
  std::uint64_t first_exchange_ = 1;  // that of stream 1
  std::size_t body_bytes_ = 0;        // of those
};

}  // namespace tools::programs::wire
