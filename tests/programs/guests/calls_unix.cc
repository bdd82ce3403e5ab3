// Unix sockets: the three types, names, descriptors and credentials.
#include <sys/stat.h>
#include <sys/un.h>

#include "tests/programs/guests/streams.h"

namespace sockets {

int Unix(int type = SOCK_STREAM) { return socket(AF_UNIX, type, 0); }

Pair Paired(int type) {
  int fds[2] = {};
  socketpair(AF_UNIX, type, 0, fds);
  return {fds[0], fds[1]};
}

Name Path(const char* path) {
  sockaddr_un address{AF_UNIX, {}};
  memcpy(address.sun_path, path, strlen(path) + 1);
  Name name{.size = static_cast<socklen_t>(SUN_LEN(&address))};
  memcpy(&name.bytes, &address, sizeof address);
  return name;
}

void Paths() {
  const Name name = Path("door");
  const int listener = Unix();
  SAY(Events(listener));
  SAY(Receive(listener));
  SAY(Send(listener, "x"));
  SAY(listen(listener, 0));
  SAY(Connect(Unix(), name));
  SAY(Connect(Unix(), Path(".")));
  SAY(Bind(listener, Path("missing/door")));
  SAY(Bind(listener, name));
  SAY(Bind(Unix(), name));
  struct stat status {};
  SAY(stat("door", &status) == 0 && S_ISSOCK(status.st_mode));
  SAY(Connect(Unix(), name));
  SAY(listen(listener, 0));
  SAY(Connect(Unix(SOCK_DGRAM), name));
  const int client = Unix();
  SAY(Connect(client, name));
  SAY(Connect(Unix(SOCK_STREAM | SOCK_NONBLOCK), name));
  SAY(Send(client, "early"));
  SAY(Events(listener));
  const int server = Accept(listener);
  SAY(Receive(server));
  SAY(Connect(client, name));
  SAY(Peer(client).size);
  SAY(Peer(server).size);
  SAY(Get(client, SOL_SOCKET, SO_PEERCRED) == getpid());
  SAY(Set(client, IPPROTO_TCP, 1, 1));
  const int unaccepted = Unix();
  Connect(unaccepted, name);
  close(listener);
  SAY(Receive(unaccepted));
  SAY(Connect(Unix(), name));
  SAY(unlink("door"));
}

void AbstractNames() {
  const int a = Unix(SOCK_DGRAM);
  const int b = Unix(SOCK_DGRAM);
  SAY(Bind(a, Path("")) + Bind(b, Path("")));
  SAY(Local(a).size);
  SAY(Bind(Unix(SOCK_DGRAM), Local(a)));
  SAY(Send(a, "x"));
  SAY(SendTo(a, "hello", Local(b)));
  Name from;
  SAY(recvfrom(b, bulk, 9, 0, from.get(), &from.size));
  SAY(from == Local(a));
  SAY(Connect(a, Local(b)));
  SAY(SendTo(Unix(SOCK_DGRAM), "x", Local(a)));
  while (Send(a, "x", MSG_DONTWAIT) > 0) continue;
  const int epoll = WatchEdges(a);
  SAY(Edge(epoll, 0));
  while (recv(b, bulk, 1, MSG_DONTWAIT) > 0) continue;
  SAY(Edge(epoll));
}

void Boundaries(int type) {
  const auto [a, b] = Paired(type);
  SAY(Send(a, "first") + Send(a, "second"));
  SAY(Unread(b));
  SAY(Receive(b, 3, MSG_TRUNC));
  Set(a, SOL_SOCKET, SO_SNDBUF, 10000);
  SAY(write(a, bulk, 20000));
  close(a);
  SAY(Events(b));
  SAY(Receive(b));
  SAY(Receive(b, 9, MSG_DONTWAIT));
  SAY(Send(b, "x"));
  SAY(Send(b, "x"));
}

long Pass(int through, int fd) {
  Letter letter;
  letter.header.msg_controllen = CMSG_SPACE(sizeof fd);
  cmsghdr* header = CMSG_FIRSTHDR(&letter.header);
  header->cmsg_len = CMSG_LEN(sizeof fd);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  memcpy(CMSG_DATA(header), &fd, sizeof fd);
  return sendmsg(through, &letter.header, 0);
}

void Rights(int type) {
  const auto [a, b] = Paired(type);
  const auto [kept, passed] = Paired(SOCK_STREAM);
  SAY(Pass(a, 999));
  SAY(Pass(a, passed) + Pass(a, passed));
  close(passed);
  Letter letter;
  letter.part.iov_len = sizeof letter.text;
  SAY(recvmsg(b, &letter.header, MSG_CMSG_CLOEXEC));
  const int copy = letter.Enclosed<int>();
  SAY(fcntl(copy, F_GETFD));
  SAY(Send(copy, "through the copy"));
  SAY(Receive(kept));
  close(copy);
  SAY(Events(kept));
  letter.header.msg_controllen = 0;
  SAY(recvmsg(b, &letter.header, 0));
  SAY(letter.header.msg_flags);
  SAY(Events(kept));
}

void Credentials() {
  const auto [a, b] = Paired(SOCK_STREAM);
  SAY(Set(b, SOL_SOCKET, SO_PASSCRED, 1));
  Send(a, "x");
  Letter letter;
  SAY(recvmsg(b, &letter.header, 0));
  SAY(letter.Enclosed<ucred>().pid == getpid() && letter.Enclosed<ucred>().uid == getuid());
}

}  // namespace sockets

int main() {
  using namespace sockets;
  TellStreamStories([] { return Paired(SOCK_STREAM); });
  Paths();
  AbstractNames();
  Boundaries(SOCK_DGRAM);
  Boundaries(SOCK_SEQPACKET);
  Rights(SOCK_STREAM);
  Rights(SOCK_DGRAM);
  Credentials();
}
