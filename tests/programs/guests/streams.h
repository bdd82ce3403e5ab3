// Stories that hold for both kinds of stream socket.
#pragma once

#include <pthread.h>
#include <sys/sendfile.h>

#include "tests/programs/guests/sockets.h"

namespace sockets {

inline char bulk[3 << 20];

inline void Flags(Pair pair) {
  const auto [a, b] = pair;
  SAY(Events(a));
  SAY(Receive(b, 9, MSG_DONTWAIT));
  SAY(read(b, bulk, 0));
  SAY(Send(a, ""));
  SAY(Send(a, "abc", MSG_MORE));
  SAY(Send(a, "defg"));
  SAY(Receive(b, 7, MSG_PEEK | MSG_WAITALL));
  SAY(Receive(b, 2));
  SAY(Unread(b));
  SAY(recv(b, nullptr, Unread(b), 0));
  SAY(lseek(b, 0, SEEK_SET));
  const timeval brief{0, 20'000};
  SAY(setsockopt(b, SOL_SOCKET, SO_RCVTIMEO, &brief, sizeof brief));
  SAY(Receive(b, 9, MSG_WAITALL));
  SAY(Receive(b));
}

inline void HalfClose(Pair pair) {
  const auto [a, b] = pair;
  SAY(shutdown(a, 7));
  SAY(Send(a, "question"));
  SAY(shutdown(a, SHUT_WR));
  SAY(Events(b, POLLRDHUP));
  SAY(Events(a));
  SAY(Send(a, "x", MSG_NOSIGNAL));
  SAY(broken_pipes);
  SAY(Send(a, "x"));
  SAY(broken_pipes);
  SAY(Receive(b, 20, MSG_WAITALL));
  SAY(Receive(b));
  SAY(Send(b, "answer"));
  close(b);
  SAY(Events(a, POLLHUP));
  SAY(Receive(a));
  SAY(Receive(a));
  SAY(Peer(a).size);
  SAY(shutdown(a, SHUT_RDWR));
}

inline void CloseWithUnreadBytes(Pair pair) {
  const auto [a, b] = pair;
  Send(a, "unread");
  Send(b, "last");
  Events(a, POLLIN);
  Events(b, POLLIN);
  close(b);
  SAY(Events(a, POLLHUP));
  SAY(Receive(a));
  SAY(Receive(a));
  SAY(Receive(a));
  SAY(Events(a));
  SAY(Send(a, "x"));
}

inline void WriteToClosedPeer(Pair pair) {
  const auto [a, b] = pair;
  close(b);
  SAY(Events(a, POLLRDHUP));
  SAY(Send(a, "x"));
  SAY(Events(a, POLLHUP));
  SAY(Receive(a));
  SAY(Send(a, "x"));
  SAY(broken_pipes);
}

inline void Edges(Pair pair) {
  const auto [a, b] = pair;
  const int epoll = WatchEdges(a);
  SAY(Edge(epoll));
  for (int i = 0; i < 2; ++i) {
    Send(b, "x");
    SAY(Edge(epoll));
    SAY(Edge(epoll, 0));
  }
  SAY(Receive(a));
  SAY(Edge(epoll, 0));
  long waiting = 0;
  for (long sent = 0; sent >= 0; sent = send(a, bulk, sizeof bulk, MSG_DONTWAIT)) waiting += sent;
  SAY(errno);
  while (waiting > 0) waiting -= read(b, bulk, sizeof bulk);
  SAY(Edge(epoll));
  close(b);
  Events(a, POLLRDHUP);
  SAY(Edge(epoll));
}

inline void LongBlockingWrite(Pair pair) {
  static char copy[sizeof bulk];
  static long received = 0;
  for (size_t i = 0; i < sizeof bulk; i += 97) bulk[i] = static_cast<char>(i % 251);
  const auto read_all = [](void* fd) -> void* {
    received = recv(*static_cast<int*>(fd), copy, sizeof copy, MSG_WAITALL);
    return nullptr;
  };
  pthread_t reader{};
  pthread_create(&reader, nullptr, read_all, &pair.b);
  const long written = write(pair.a, bulk, sizeof bulk);
  pthread_join(reader, nullptr);
  SAY(written);
  SAY(received);
  SAY(memcmp(bulk, copy, sizeof bulk));
}

inline void Interruption(Pair pair) {
  struct sigaction action {};
  action.sa_handler = [](int) {};
  action.sa_flags = SA_RESTART;  // signal(7): it does not apply to a socket with a timeout
  sigaction(SIGALRM, &action, nullptr);
  const timeval minute{60, 0};
  setsockopt(pair.b, SOL_SOCKET, SO_RCVTIMEO, &minute, sizeof minute);
  Send(pair.a, "part");
  Events(pair.b, POLLIN);
  ualarm(5000, 5000);
  SAY(Receive(pair.b, 9, MSG_WAITALL));
  SAY(Receive(pair.b));
  ualarm(0, 0);
}

inline void SendFile(Pair pair) {
  const int file = open("sent", O_RDWR | O_CREAT, 0600);
  unlink("sent");
  SAY(pwrite(file, "contents", 8, 0));
  SAY(sendfile(pair.a, file, nullptr, 99));
  SAY(Receive(pair.b));
}

inline void TellStreamStories(Pair (*connected)()) {
  CountBrokenPipes();
  Flags(connected());
  HalfClose(connected());
  CloseWithUnreadBytes(connected());
  WriteToClosedPeer(connected());
  Edges(connected());
  LongBlockingWrite(connected());
  Interruption(connected());
  SendFile(connected());
}

}  // namespace sockets
