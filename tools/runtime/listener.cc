#include "tools/runtime/listener.h"

#include "tools/runtime/log.h"

namespace tools::runtime {

Listener::Listener(asio::io_context& io, const Address& address, std::function<void(Tcp::socket)> accepted)
    : acceptor_(io), pause_(io), accepted_(std::move(accepted)) {
  try {
    const auto found =
        Tcp::resolver(io).resolve(address.host, std::to_string(address.port), Tcp::resolver::numeric_service);
    acceptor_ = Tcp::acceptor(io, found.begin()->endpoint());
  } catch (const boost::system::system_error& error) {
    Die("cannot listen on " + address.Text() + ": " + error.code().message());
  }
  Accept();
}

void Listener::Accept() {
  if (!acceptor_.is_open()) return;
  acceptor_.async_accept([this](Error error, Tcp::socket socket) {
    if (error) {  // such as a lack of descriptors, which an immediate retry would meet again
      pause_.expires_after(std::chrono::milliseconds(100));
      return pause_.async_wait([this](Error) { Accept(); });
    }
    socket.set_option(Tcp::no_delay(true), error);
    accepted_(std::move(socket));
    Accept();
  });
}

}  // namespace tools::runtime
