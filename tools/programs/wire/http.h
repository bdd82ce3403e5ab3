// HTTP/1.1 messages (RFC 9112): an incremental reader for one direction of a connection.
//
// It listens to users' programs, so it must be as lenient as they are. Beast 1.74 refuses lines that end with a bare LF
// (§2.2), and "HTTP/1.1 204" without a further space.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace tools::programs::http {

enum Status : int {
  kSwitchingProtocols = 101,
  kOk = 200,
  kNoContent = 204,
  kNotModified = 304,
  kBadRequest = 400,
  kNotFound = 404,
  kMethodNotAllowed = 405,
  kContentTooLarge = 413,
  kUnsupportedMediaType = 415,
  kTooManyRequests = 429,
  kHeadTooLarge = 431,
  kNotImplemented = 501,
  kBadGateway = 502,
  kUnavailable = 503,
  kGatewayTimeout = 504,
};

struct Message {
  std::string method{}, target{};               // of a request
  int status = 0;                               // of a response
  std::map<std::string, std::string> fields{};  // by lower-case name; repeated fields are joined with commas
  std::string body{};
  bool closes = false;  // the connection ends after this exchange
  bool is_cut = false;  // `body` is only the beginning

  // Empty if the field is absent.
  [[nodiscard]] std::string_view Field(const std::string& name) const;
  // Whether that field lists the token, which is in lower case.
  [[nodiscard]] bool Lists(const std::string& name, std::string_view token) const;
};

struct Error {
  Status status{};  // a server's answer
  std::string text;
};

class Reader {
 public:
  enum class Of : std::uint8_t { kRequests, kResponses };
  static constexpr std::size_t kMaxHead = 64 << 10;

  // The fate of a body above the limit.
  enum class Excess : std::uint8_t { kFails, kIsCut };

  Reader(Of kind, std::size_t max_body, Excess excess = Excess::kFails)
      : kind_(kind), max_body_(max_body), excess_(excess) {}

  // Consumes `input` up to the end of the next message, and returns that message once it is whole. Skips 1xx responses
  // other than 101, after which the input is no longer HTTP/1.
  std::optional<Message> Read(std::string& input);
  // The peer has closed the connection, which ends a response that states no length.
  std::optional<Message> End();
  // The message whose header has been read, and whose body has not ended.
  [[nodiscard]] const Message* unfinished() const { return part_ > Part::kFields ? &message_ : nullptr; }
  // The next response answers a HEAD request, so it has no body (RFC 9112 §6.3).
  void ExpectNoBody() { is_bodiless_ = true; }
  // True once for a request whose sender waits for "100 Continue" (RFC 9110 §10.1.1).
  bool TakeExpectation();
  // The input began with the start line of a message.
  [[nodiscard]] bool is_http() const { return is_http_; }
  // After an error the connection is unusable.
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

 private:
  enum class Part : std::uint8_t { kStart, kFields, kBody, kUntilEnd, kChunkSize, kChunk, kChunkEnd, kTrailer, kDone };

  // These two return false if they need more input.
  bool TakeBytes(std::string_view& input);
  bool TakeLine(std::string_view& input);
  void OnLine(std::string_view line);
  void OnStartLine(std::string_view line);
  void OnField(std::string_view line);
  void BeginBody();
  void ExpectBytes(std::string_view count, int base, Part part);
  Message Finish();
  void Fail(Status status, std::string_view text);

  Of kind_;
  std::size_t max_body_;
  Excess excess_;
  Part part_ = Part::kStart;
  Message message_;
  std::size_t line_bytes_ = 0;  // since the last byte of a body
  std::size_t left_ = 0;        // of the body or chunk
  bool expects_ = false;
  bool is_bodiless_ = false;
  bool is_http_ = false;
  std::optional<Error> error_;
};

// Each line of `fields` ends with CRLF. These add Content-Length.
std::string Request(std::string_view method, std::string_view target, std::string_view fields, std::string_view body);
std::string Post(std::string_view target, std::string_view fields, std::string_view body);
std::string Response(Status status, std::string_view fields, std::string_view body);

inline constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

}  // namespace tools::programs::http
