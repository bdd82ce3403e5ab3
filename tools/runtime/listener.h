// A listening TCP socket.
#pragma once

#include <functional>

#include "tools/runtime/asio.h"
#include "tools/runtime/options.h"

namespace tools::runtime {

class Listener {
 public:
  // Ends the process if the address is not available.
  Listener(asio::io_context& io, const Address& address, std::function<void(Tcp::socket)> accepted);
  void Close() { acceptor_.close(); }

 private:
  void Accept();

  Tcp::acceptor acceptor_;
  asio::steady_timer pause_;
  std::function<void(Tcp::socket)> accepted_;
};

}  // namespace tools::runtime
