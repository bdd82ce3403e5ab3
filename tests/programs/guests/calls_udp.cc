// UDP sockets: boundaries, errors, control messages and batches.
#include "tests/programs/guests/sockets.h"

namespace sockets {

char large[65508];

Pair Connected() {
  const Pair pair{Bound(SOCK_DGRAM), Bound(SOCK_DGRAM)};
  Connect(pair.a, Local(pair.b));
  Connect(pair.b, Local(pair.a));
  return pair;
}

void Unconnected() {
  const int a = Bound(SOCK_DGRAM);
  const int b = Bound(SOCK_DGRAM);
  SAY(Events(a));
  SAY(Send(a, "x"));
  SAY(listen(a, 1));
  SAY(Accept(a));
  SAY(Bind(socket(AF_INET, SOCK_DGRAM, 0), Local(a)));
  SAY(SendTo(a, "hello", Local(b)));
  Name from;
  SAY(recvfrom(b, large, 9, 0, from.get(), &from.size));
  SAY(from == Local(a));
  SAY(shutdown(b, SHUT_RDWR));
  SAY(Events(b));
  SAY(Receive(b));
  SAY(Receive(b, 9, MSG_DONTWAIT));
  SAY(SendTo(b, "x", Local(a)));
}

void Boundaries() {
  const auto [a, b] = Connected();
  SAY(Send(a, "one ", MSG_MORE));
  SAY(Send(a, "datagram"));
  SAY(Receive(b, 3, MSG_PEEK | MSG_TRUNC));
  SAY(Send(a, ""));
  SAY(Unread(b));
  SAY(Receive(b, 6));
  SAY(Events(b, POLLIN));
  SAY(Receive(b));
  SAY(write(a, large, sizeof large));
  SAY(write(a, large, sizeof large - 1));
  SAY(read(b, large, sizeof large));
  Set(b, SOL_SOCKET, SO_RCVBUF, 4096);
  for (int i = 0; i < 50; ++i) send(a, large, 1000, 0);
  Events(b, POLLIN);
  int kept = 0;
  while (recv(b, large, 1, MSG_DONTWAIT) > 0) ++kept;
  SAY(kept > 0 && kept < 50);
}

// A connected socket holds its port, and hears no third party.
void PortUnreachable() {
  const Name deaf = Local(Connected().a);
  const int unconnected = Bound(SOCK_DGRAM);
  SAY(SendTo(unconnected, "x", deaf));
  const int fd = Bound(SOCK_DGRAM);
  SAY(Connect(fd, deaf));
  SAY(Send(fd, "x"));
  SAY(Events(fd, POLLERR));
  SAY(Send(fd, "x"));
  SAY(Send(fd, "x"));
  SAY(Receive(fd));
  SAY(Events(unconnected));
  SAY(Connect(fd, Name{}));
  SAY(Peer(fd).size);
}

void PacketInfo() {
  const auto [a, b] = Connected();
  SAY(Set(b, SOL_IP, IP_PKTINFO, 1));
  Send(a, "longer than the buffer");
  Letter letter;
  SAY(recvmsg(b, &letter.header, MSG_PEEK));
  SAY(letter.header.msg_flags);
  SAY(letter.header.msg_controllen == CMSG_SPACE(sizeof(in_pktinfo)));
  SAY(letter.Enclosed<in_pktinfo>().ipi_ifindex);
  SAY(letter.Enclosed<in_pktinfo>().ipi_addr.s_addr);
  SAY(sendmsg(b, &letter.header, 0));
  SAY(Receive(a));
  letter.header.msg_controllen = 20;
  SAY(sendmsg(b, &letter.header, 0));
  SAY(recvmsg(b, &letter.header, 0));
  SAY(letter.header.msg_flags);
}

void Batches() {
  const auto [a, b] = Connected();
  iovec parts[4] = {{large, 1}, {large, 2}, {large, 3}, {large, sizeof large}};
  mmsghdr batch[4] = {};
  for (int i = 0; i < 4; ++i) batch[i].msg_hdr = {nullptr, 0, &parts[i], 1, nullptr, 0, 0};
  SAY(sendmmsg(a, batch, 4, 0));
  SAY(batch[2].msg_len);
  SAY(sendmmsg(a, batch + 3, 1, 0));
  SAY(recvmmsg(b, batch + 2, 2, 0, nullptr));
  SAY(batch[2].msg_len + batch[3].msg_len);
  SAY(recvmmsg(b, batch, 4, MSG_WAITFORONE, nullptr));
  SAY(recvmmsg(b, batch, 4, MSG_DONTWAIT, nullptr));
}

}  // namespace sockets

int main() {
  using namespace sockets;
  Unconnected();
  Boundaries();
  PortUnreachable();
  PacketInfo();
  Batches();
}
