// An HTTP/1.1 server on Boost.Beast, within the bounds of limits.h. Its refusals follow OTLP/HTTP.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "tools/runtime/http.h"
#include "tools/runtime/listener.h"

namespace tools::runtime {

class HttpServer {
 public:
  using Handle = std::function<void(HttpRequest, Respond)>;

  HttpServer(asio::io_context& io, const Address& address, Handle handle);

  void Tick();
  // Finishes the requests that have begun, and accepts no others.
  void Drain();
  [[nodiscard]] bool drained() const { return draining_ && connections_.empty(); }

 private:
  class Connection;

  void Accept(Tcp::socket socket);

  Handle handle_;
  std::vector<std::shared_ptr<Connection>> connections_;
  std::size_t buffered_ = 0;
  bool draining_ = false;
  Listener listener_;
};

}  // namespace tools::runtime
