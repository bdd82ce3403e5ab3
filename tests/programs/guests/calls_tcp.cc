// TCP sockets: connecting, closing, ports and options.
#include <netinet/tcp.h>

#include "tests/programs/guests/streams.h"

namespace sockets {

int Tcp(int flags = 0) { return socket(AF_INET, SOCK_STREAM | flags, 0); }

int TcpWith(int option) {
  const int fd = Tcp();
  Set(fd, SOL_SOCKET, option, 1);
  return fd;
}

Pair ConnectThrough(int listener) {
  Bind(listener, Loopback());
  listen(listener, 1);
  const int client = Tcp();
  Connect(client, Local(listener));
  const int server = Accept(listener);
  close(listener);
  return {client, server};
}

void Unconnected() {
  SAY(socket(AF_INET, SOCK_STREAM, IPPROTO_UDP));
  SAY(socket(AF_INET, 99, 0));
  SAY(socket(999, SOCK_STREAM, 0));
  SAY(listen(999, 1));
  SAY(listen(epoll_create1(0), 1));
  const int fd = Tcp(SOCK_NONBLOCK | SOCK_CLOEXEC);
  SAY(fcntl(fd, F_GETFL));
  SAY(fcntl(fd, F_GETFD));
  SAY(Events(fd));
  SAY(Receive(fd));
  SAY(Send(fd, "x"));
  SAY(Accept(fd));
  SAY(bind(fd, Loopback().get(), 3));
  SAY(Bind(fd, Loopback()));
  SAY(Bind(fd, Loopback()));
  SAY(shutdown(fd, SHUT_RD));
}

void Refusal() {
  const Name deaf = Local(Bound(SOCK_STREAM));
  SAY(Connect(Tcp(), deaf));
  const int fd = Tcp(SOCK_NONBLOCK);
  SAY(Connect(fd, deaf));
  SAY(Events(fd, POLLOUT));
  SAY(Get(fd, SOL_SOCKET, SO_ERROR));
  SAY(Get(fd, SOL_SOCKET, SO_ERROR));
  SAY(Connect(fd, deaf));
  SAY(Connect(fd, deaf));
}

void Listening() {
  const int listener = Bound(SOCK_STREAM | SOCK_NONBLOCK);
  const Name name = Local(listener);
  Set(listener, SOL_TCP, TCP_NODELAY, 1);
  SAY(listen(listener, 4));
  SAY(Events(listener));
  SAY(Accept(listener));
  SAY(Receive(listener));
  SAY(Unread(listener));
  SAY(Get(listener, SOL_SOCKET, SO_ACCEPTCONN));
  const int epoll = WatchEdges(listener);
  const int client = Tcp(SOCK_NONBLOCK);
  SAY(Connect(client, name));
  SAY(Events(client, POLLOUT));
  SAY(Connect(client, name));
  SAY(Connect(client, name));
  SAY(listen(client, 1));
  SAY(Edge(epoll));
  SAY(accept4(listener, nullptr, nullptr, 1));
  Name from;
  const int server = accept(listener, from.get(), &from.size);
  SAY(from == Local(client) && Peer(client) == Local(server));
  SAY(fcntl(server, F_GETFL));
  SAY(Get(server, SOL_TCP, TCP_NODELAY));
  SAY(Get(server, SOL_TCP, TCP_INFO) & 255);
  const int unaccepted = Tcp();
  SAY(Connect(unaccepted, name));
  SAY(Edge(epoll));
  SAY(shutdown(listener, SHUT_RD));
  SAY(Events(listener));
  SAY(Accept(listener));
  SAY(Receive(unaccepted));
}

void LowWaterAndLinger() {
  const auto [a, b] = ConnectThrough(Tcp());
  Send(a, "abcdef");
  SAY(Receive(b, 2, MSG_TRUNC));
  SAY(Set(b, SOL_SOCKET, SO_RCVLOWAT, 5));
  SAY(Events(b));
  SAY(Receive(b, 9, MSG_DONTWAIT));
  const linger none{1, 0};
  SAY(setsockopt(a, SOL_SOCKET, SO_LINGER, &none, sizeof none));
  close(a);
  SAY(Events(b, POLLHUP));
  SAY(Send(b, "x"));
  SAY(Send(b, "x"));
}

void SharedPort(int option) {
  const auto [client, server] = ConnectThrough(TcpWith(option));
  const Name name = Local(server);
  close(server);
  SAY(Receive(client));
  close(client);
  SAY(Bind(Tcp(), name));
  const int again = TcpWith(option);
  SAY(Bind(again, name) < 0 ? -1 : listen(again, 1));
  SAY(Bind(TcpWith(option), name));
}

void Options() {
  const int fd = Tcp();
  SAY(Get(fd, SOL_SOCKET, SO_TYPE));
  SAY(Get(fd, SOL_SOCKET, SO_PROTOCOL));
  SAY(Set(fd, SOL_SOCKET, SO_TYPE, 1));
  SAY(Set(fd, SOL_SOCKET, SO_KEEPALIVE, 7) + Get(fd, SOL_SOCKET, SO_KEEPALIVE));
  SAY(Set(fd, SOL_SOCKET, SO_RCVBUF, 10000) + Get(fd, SOL_SOCKET, SO_RCVBUF));
  SAY(Set(fd, SOL_SOCKET, SO_SNDBUF, 10000) + Get(fd, SOL_SOCKET, SO_SNDBUF));
  SAY(Set(fd, SOL_TCP, TCP_KEEPIDLE, 15) + Get(fd, SOL_TCP, TCP_KEEPIDLE));
  SAY(Set(fd, SOL_TCP, TCP_KEEPIDLE, 0));
  SAY(Set(fd, SOL_TCP, TCP_KEEPCNT, 128));
  SAY(Set(fd, SOL_TCP, TCP_USER_TIMEOUT, -1));
  SAY(Set(fd, SOL_SOCKET, SO_RCVTIMEO, 1));
  SAY(Set(fd, SOL_SOCKET, 9999, 1));
  SAY(Set(fd, SOL_IPV6, IPV6_V6ONLY, 1));
  SAY(Get(fd, SOL_IPV6, IPV6_V6ONLY));
  const timeval malformed{0, 1'000'000};
  SAY(setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &malformed, sizeof malformed));
}

}  // namespace sockets

int main() {
  using namespace sockets;
  TellStreamStories([] { return ConnectThrough(Tcp()); });
  Unconnected();
  Refusal();
  Listening();
  LowWaterAndLinger();
  SharedPort(SO_REUSEADDR);
  SharedPort(SO_REUSEPORT);
  Options();
}
