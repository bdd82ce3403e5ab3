#include "tools/runtime/http_server.h"

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <optional>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "protocols/tracing/otlp_http.h"
#include "tools/runtime/limits.h"

namespace tools::runtime {
namespace {

namespace http = boost::beast::http;
using Message = http::request<http::string_body>;

constexpr const char* kSeenHeader = "Faultline-Seen";

std::string TokenOf(const Message& message, http::field field) {
  return tracing::otlp_http::TokenOf(std::string(message[field]));
}

void EncodeFailure(const Message& request, HttpResponse& response) {
  if (TokenOf(request, http::field::content_type) == kProtobuf) {
    response.type = kProtobuf;
    response.body = tracing::FailureBody(tracing::OtlpEncoding::kProtobuf, response.body);
  } else {
    response.body = tracing::FailureBody(tracing::OtlpEncoding::kJson, response.body) + "\n";
  }
}

HttpResponse TooLarge(std::size_t limit) {
  return {413, absl::StrCat("the body exceeds ", limit, " bytes, the node's --max-body")};
}

HttpResponse RefusalFor(Error error) {
  if (error == http::error::header_limit)
    return {431, absl::StrCat("the header exceeds ", limits::kHeaderBytes, " bytes")};
  return {400, "malformed HTTP: " + error.message()};
}

// Returns the refusal, if there is one.
std::optional<HttpResponse> Decode(Message& message, HttpRequest& request) {
  request.method = std::string(message.method_string());
  request.path = std::string(message.target().substr(0, message.target().find('?')));
  request.type = TokenOf(message, http::field::content_type);
  request.body = std::move(message.body());
  request.accepts_protobuf = TokenOf(message, http::field::accept) == kProtobuf;
  // Any web page can make a browser post to loopback.
  if (message.count(http::field::origin) > 0) return HttpResponse{403, "requests from web pages are not served"};
  if (const std::string seen(message[kSeenHeader]); !seen.empty() && !absl::SimpleAtoi(seen, &request.seen))
    return HttpResponse{400, absl::StrCat(kSeenHeader, ": want a number")};

  absl::StatusOr<std::string> unpacked = tracing::otlp_http::Unpack(TokenOf(message, http::field::content_encoding),
                                                                    std::move(request.body), request.body_limit);
  const absl::Status& error = unpacked.status();
  if (absl::IsOutOfRange(error)) return TooLarge(request.body_limit);
  if (!error.ok())
    return HttpResponse{static_cast<unsigned>(tracing::otlp_http::HttpStatusOf(error)), std::string(error.message())};
  request.body = *std::move(unpacked);
  return std::nullopt;
}

}  // namespace

class HttpServer::Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(HttpServer& server, Tcp::socket socket) : server_(server), socket_(std::move(socket)) { AwaitRequest(); }

  [[nodiscard]] bool closed() const { return !socket_.is_open(); }

  void Read() {
    constexpr std::size_t kPiece = 16 << 10;
    if (std::exchange(reads_, true)) return;
    socket_.async_read_some(input_.prepare(kPiece), [this, self = shared_from_this()](Error error, std::size_t count) {
      reads_ = false;
      if (error || closed()) return Close();
      if (phase_ > Phase::kReading) return Read();  // the rest of a refused request
      input_.commit(count);
      Parse();
    });
  }

  void Write(HttpResponse response) {
    if (phase_ == Phase::kQueued) std::erase(server_.queue_, shared_from_this());
    if (closed()) return;
    const Message& request = parser_->get();
    if (response.status >= 400) EncodeFailure(request, response);
    response_ = {};
    response_.result(response.status);
    response_.version(request.version());
    const bool has_read_all = phase_ == Phase::kQueued || phase_ == Phase::kHandling;
    response_.keep_alive(has_read_all && parser_->keep_alive() && !server_.draining_);
    response_.set(http::field::content_type, std::string(response.type));
    if (response.status == 429 || response.status == 503) response_.set(http::field::retry_after, "1");
    if (!response.allowed.empty()) response_.set(http::field::allow, std::string(response.allowed));
    if (response.seen > 0) response_.set(kSeenHeader, std::to_string(response.seen));
    response_.content_length(response.body.size());
    if (request.method() != http::verb::head) response_.body() = std::move(response.body);
    parser_.reset();
    Account(response_.body().size());
    Enter(Phase::kWriting, limits::kTransfer);
    http::async_write(socket_, response_,
                      [this, self = shared_from_this()](Error error, std::size_t) { error ? Close() : Written(); });
  }

  void Tick() {
    if (phase_ == Phase::kIdle && server_.draining_) return Close();
    if (phase_ == Phase::kHandling || --ticks_left_ > 0) return;
    if (phase_ == Phase::kShedding) return Write({429, "too many bytes are in transfer"});
    if (phase_ == Phase::kQueued) return Write({429, "too many requests wait for the cluster"});
    if (phase_ != Phase::kReading) return Close();
    Write({408, absl::StrCat("the request did not arrive within ", limits::kTransfer.count(), " s")});
  }

  void Handle() {
    phase_ = Phase::kHandling;
    HttpRequest request;
    request.body_limit = server_.body_limit_;
    if (std::optional<HttpResponse> refusal = Decode(parser_->get(), request)) return Write(*std::move(refusal));
    Account(0);
    const std::size_t bytes = request.body.size();
    server_.pending_ += bytes;
    server_.handle_(std::move(request), [this, self = shared_from_this(), bytes](HttpResponse response) {
      server_.pending_ -= bytes;
      Write(std::move(response));
      if (!server_.queue_.empty()) asio::post(socket_.get_executor(), [&server = server_] { server.Admit(); });
    });
  }

 private:
  enum class Phase : std::uint8_t { kIdle, kReading, kShedding, kQueued, kHandling, kWriting, kLingering };

  void Enter(Phase phase, std::chrono::seconds limit) {
    phase_ = phase;
    ticks_left_ = limit / limits::kTick;
  }

  void AwaitRequest() {
    parser_.emplace();
    parser_->header_limit(limits::kHeaderBytes);
    parser_->body_limit(server_.body_limit_);
    header_bytes_ = 0;
    Enter(Phase::kIdle, limits::kIdle);
  }

  void Parse() {
    if (phase_ == Phase::kIdle && input_.size() > 0) Enter(Phase::kReading, limits::kTransfer);
    const bool had_header = parser_->is_header_done();
    Error error;
    while (!error && input_.size() > 0 && !parser_->is_done()) {
      const bool in_header = !parser_->is_header_done();
      const std::size_t used = parser_->put(input_.data(), error);
      input_.consume(used);
      if (in_header) header_bytes_ += used;
    }
    if (error == http::error::body_limit) return Write(TooLarge(server_.body_limit_));
    if (error && error != http::error::need_more) return Write(RefusalFor(error));
    // Beast bounds neither a header that arrives in pieces, nor a chunk's extensions and trailer.
    if (header_bytes_ + (error ? input_.size() : 0) > limits::kHeaderBytes)
      return Write(RefusalFor(http::error::header_limit));
    Account(parser_->get().body().size());
    if (phase_ == Phase::kReading && server_.buffered_ > limits::kBufferedBytes) return Shed();
    if (parser_->is_done()) return Enqueue();
    if (!had_header && parser_->is_header_done() && TokenOf(parser_->get(), http::field::expect) == "100-continue") {
      // RFC 9110, §10.1.1. It fits the socket's buffer unless the client has left earlier responses unread.
      socket_.non_blocking(true, error);
      if (!error) asio::write(socket_, asio::buffer(std::string_view("HTTP/1.1 100 Continue\r\n\r\n")), error);
      if (error) return Close();
    }
    Read();
  }

  // The refusal comes late. Otherwise clients that retry at once would keep the node busy with reading their bodies.
  void Shed() {
    std::string().swap(parser_->get().body());
    Account(0);
    Enter(Phase::kShedding, limits::kQueue);
    Read();
  }

  void Enqueue() {
    if (parser_->get().body().empty()) return Handle();
    Enter(Phase::kQueued, limits::kQueue);
    server_.queue_.push_back(shared_from_this());
    server_.Admit();
  }

  void Written() {
    std::string().swap(response_.body());
    Account(0);
    if (response_.keep_alive() && !closed()) {
      AwaitRequest();
      return Parse();
    }
    // Closing with unread input resets the connection, which may discard the response (RFC 9112, §9.6).
    Error ignored;
    socket_.shutdown(Tcp::socket::shutdown_send, ignored);
    Enter(Phase::kLingering, limits::kLinger);
    Read();
  }

  void Close() {
    Error ignored;
    socket_.close(ignored);
    parser_.reset();
    Account(0);
  }

  void Account(std::size_t bytes) { server_.buffered_ += bytes - std::exchange(buffered_, bytes); }

  HttpServer& server_;
  Tcp::socket socket_;
  boost::beast::flat_buffer input_;
  std::optional<http::request_parser<http::string_body>> parser_;
  http::response<http::string_body> response_;
  Phase phase_{};
  std::int64_t ticks_left_ = 0;
  std::size_t header_bytes_ = 0;
  std::size_t buffered_ = 0;  // its share of the server's
  bool reads_ = false;
};

HttpServer::HttpServer(asio::io_context& io, const Address& address, std::size_t body_limit, Handle handle)
    : handle_(std::move(handle)),
      body_limit_(body_limit),
      listener_(io, address, [this](Tcp::socket socket) { Accept(std::move(socket)); }) {}

void HttpServer::Accept(Tcp::socket socket) {
  std::erase_if(connections_, std::mem_fn(&Connection::closed));
  if (connections_.size() >= limits::kConnections + limits::kRefusedConnections) return;
  Connection& connection = *connections_.emplace_back(std::make_shared<Connection>(*this, std::move(socket)));
  if (connections_.size() > limits::kConnections) return connection.Write({503, "too many connections"});
  connection.Read();
}

void HttpServer::Admit() {
  while (!queue_.empty() && pending_ < limits::kPendingBytes) {
    const std::shared_ptr<Connection> first = std::move(queue_.front());
    queue_.pop_front();
    first->Handle();
  }
}

void HttpServer::Tick() {
  for (const std::shared_ptr<Connection>& connection : connections_) connection->Tick();
  std::erase_if(connections_, std::mem_fn(&Connection::closed));
}

void HttpServer::Drain() {
  draining_ = true;
  listener_.Close();
}

}  // namespace tools::runtime
