// An HTTP/1.1 server on Boost.Beast, within the bounds of limits.h. Its refusals follow OTLP/HTTP.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "tools/runtime/http.h"
#include "tools/runtime/listener.h"

namespace tools::runtime {

class HttpServer {
 public:
  using Handle = std::function<void(HttpRequest, Respond)>;

  HttpServer(asio::io_context& io, const Address& address, std::size_t body_limit, Handle handle);

  void Tick();
  // Finishes the requests that have begun, and accepts no others.
  void Drain();
  [[nodiscard]] bool drained() const { return draining_ && connections_.empty(); }

 private:
  class Connection;

  void Accept(Tcp::socket socket);
  // Hands queued requests to the node, as far as it has room.
  void Admit();

  Handle handle_;
  std::size_t body_limit_;
  std::vector<std::shared_ptr<Connection>> connections_;
  std::deque<std::shared_ptr<Connection>> queue_;
  std::size_t buffered_ = 0;
  std::size_t pending_ = 0;  // bytes of the requests that the node has not answered
  bool draining_ = false;
  Listener listener_;
};

}  // namespace tools::runtime
