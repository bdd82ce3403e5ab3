// HTTP/2 (RFC 9113), by nghttp2: one end of a connection, and the decoder of header blocks.
//
// Both give the messages of HTTP/1. Trailers join the other fields.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/programs/wire/http.h"

namespace tools::programs::http2 {

inline constexpr std::string_view kPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";  // §3.4

using Fields = std::vector<std::pair<std::string, std::string>>;

struct Outgoing {
  Fields fields{};
  std::string body{};
  Fields trailers{};
};

struct Incoming {
  std::int32_t stream = 0;
  http::Message message{};
  bool was_reset = false;  // before the message was whole
};

class Session {
 public:
  enum class Role : std::uint8_t { kClient, kServer };

  // A longer body is cut.
  Session(Role role, std::size_t max_body);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session();

  // Returns the messages that these bytes complete.
  std::vector<Incoming> Read(std::string_view bytes);
  void Ask(Outgoing request);
  void Answer(std::int32_t stream, Outgoing response);
  // The bytes to send. Call it after each of the functions above.
  std::string TakeOutput();
  // After an error, or a GOAWAY and the end of all streams.
  [[nodiscard]] bool has_ended() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// HPACK (RFC 7541), for one direction of a connection. It must see every block, in order.
class HeaderDecoder {
 public:
  HeaderDecoder();
  HeaderDecoder(const HeaderDecoder&) = delete;
  HeaderDecoder& operator=(const HeaderDecoder&) = delete;
  ~HeaderDecoder();

  // False: the block is malformed, or its fields exceed http::Reader::kMaxHead.
  bool Decode(std::string_view block, http::Message& into);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Whether a server's first bytes are the SETTINGS frame that it must begin with (§3.4).
bool IsServerPreface(std::string_view bytes);

}  // namespace tools::programs::http2
