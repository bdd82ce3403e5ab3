// Helpers of the guests that use sockets. They reach only their own sockets, and print no port or descriptor.
#pragma once

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>

#include "tests/programs/guests/say.h"

namespace sockets {

struct Name {
  sockaddr_storage bytes{};
  socklen_t size = sizeof bytes;

  sockaddr* get() { return reinterpret_cast<sockaddr*>(&bytes); }
  bool operator==(const Name& other) const { return size == other.size && memcmp(&bytes, &other.bytes, size) == 0; }
};

struct Pair {
  int a;
  int b;
};

inline Name Loopback(int port = 0) {
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  Name name{.size = sizeof address};
  memcpy(&name.bytes, &address, sizeof address);
  return name;
}

inline Name Local(int fd) {
  Name name;
  getsockname(fd, name.get(), &name.size);
  return name;
}

inline Name Peer(int fd) {
  Name name;
  if (getpeername(fd, name.get(), &name.size) < 0) name.size = 0;
  return name;
}

inline int Bind(int fd, Name name) { return bind(fd, name.get(), name.size); }
inline int Connect(int fd, Name name) { return connect(fd, name.get(), name.size); }
inline int Accept(int fd) { return accept(fd, nullptr, nullptr); }
inline int Set(int fd, int level, int name, int value) { return setsockopt(fd, level, name, &value, sizeof value); }
inline long Send(int fd, const char* text, int flags = 0) { return send(fd, text, strlen(text), flags); }
inline long SendTo(int fd, const char* text, Name to) { return sendto(fd, text, strlen(text), 0, to.get(), to.size); }

inline int Bound(int type) {
  const int fd = socket(AF_INET, type, 0);
  Bind(fd, Loopback());
  return fd;
}

inline long Receive(int fd, size_t size = 63, int flags = 0) {
  char text[64] = {};
  const long result = recv(fd, text, size, flags);
  if (result > 0) printf("\"%s\" ", text);
  return result;
}

inline int Get(int fd, int level, int name) {
  int value = 0;
  socklen_t size = sizeof value;
  return getsockopt(fd, level, name, &value, &size) < 0 ? -1 : value;
}

inline int Unread(int fd) {
  int count = 0;
  return ioctl(fd, FIONREAD, &count) < 0 ? -1 : count;
}

// All events that hold, after a wait for `awaited`: a busy kernel may deliver loopback packets late.
inline int Events(int fd, short awaited = 0) {
  pollfd entry{fd, awaited, 0};
  if (awaited != 0) poll(&entry, 1, 10'000);
  entry.events = POLLIN | POLLOUT | POLLPRI | POLLRDHUP;
  poll(&entry, 1, 0);
  return entry.revents;
}

inline int WatchEdges(int fd) {
  const int epoll = epoll_create1(0);
  epoll_event event{EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, {}};
  epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event);
  return epoll;
}

inline long Edge(int epoll, int milliseconds = 10'000) {
  epoll_event event{};
  epoll_wait(epoll, &event, 1, milliseconds);
  return event.events;
}

inline volatile sig_atomic_t broken_pipes = 0;
inline void CountBrokenPipes() {
  signal(SIGPIPE, [](int) { broken_pipes = broken_pipes + 1; });
}

// One buffer, with room for control messages.
struct Letter {
  char text[16] = "letter";
  alignas(cmsghdr) char control[64] = {};
  iovec part{text, 6};
  msghdr header{nullptr, 0, &part, 1, control, sizeof control, 0};

  template <class T>
  T Enclosed() const {
    T value;
    memcpy(&value, control + sizeof(cmsghdr), sizeof value);
    return value;
  }
};

}  // namespace sockets
