// The system calls that make, name and connect sockets.
#include <linux/netlink.h>

#include <algorithm>
#include <array>

#include "sim/programs/kernel/kernel.h"
#include "sim/programs/net/socket.h"

namespace sim::programs::net {
namespace {

constexpr int kCreationFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

FileRef MakeIpSocket(Stack& stack, int family, int type, int protocol) {
  if (type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP)) return MakeTcpSocket(stack, family);
  if (type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP)) return MakeUdpSocket(stack, family);
  if (type == SOCK_RAW) throw Errno{EPERM};
  throw Errno{type == SOCK_STREAM || type == SOCK_DGRAM ? EPROTONOSUPPORT : ESOCKTNOSUPPORT};
}

// From the first three arguments of socket and socketpair.
FileRef MakeRequestedSocket(Call& call) {
  Stack& stack = call.kernel.network.state();
  const int type = call.Int(1) & ~kCreationFlags;
  const int protocol = call.Int(2);
  const bool is_datagram = type == SOCK_DGRAM || type == SOCK_RAW;
  if (type < 0 || type > SOCK_PACKET) throw Errno{EINVAL};
  switch (call.Int(0)) {
    case AF_INET6:
      if (call.context.settings.quirks.lacks_ipv6) throw Errno{EAFNOSUPPORT};
      [[fallthrough]];
    case AF_INET:
      return MakeIpSocket(stack, call.Int(0), type, protocol);
    case AF_UNIX:
      if (protocol != 0 && protocol != PF_UNIX) throw Errno{EPROTONOSUPPORT};
      if (!is_datagram && type != SOCK_STREAM && type != SOCK_SEQPACKET) throw Errno{ESOCKTNOSUPPORT};
      return MakeUnixSocket(stack, is_datagram ? SOCK_DGRAM : type);
    case AF_NETLINK:
      if (!is_datagram) throw Errno{ESOCKTNOSUPPORT};
      if (protocol != NETLINK_ROUTE &&
          (protocol != NETLINK_SOCK_DIAG || call.context.settings.quirks.lacks_socket_diagnostics))
        throw Errno{EPROTONOSUPPORT};
      return MakeNetlinkSocket(stack, type, protocol);
    default:
      throw Errno{EAFNOSUPPORT};
  }
}

Result InstallSocket(Call& call, const FileRef& socket, int flags) {
  socket->flags |= flags & SOCK_NONBLOCK;
  return call.process.Install(socket, flags);
}

Result SocketPair(Call& call) {
  const FileRef first = MakeRequestedSocket(call);
  const FileRef second = MakeRequestedSocket(call);
  if (call.Int(0) != AF_UNIX) return -EOPNOTSUPP;
  PairUnixSockets(*first, *second, call.process.id);
  auto fds = call.memory().Get<std::array<int, 2>>(call[3]);  // a bad address must leave no descriptors
  fds[0] = static_cast<int>(InstallSocket(call, first, call.Int(1)));
  fds[1] = static_cast<int>(InstallSocket(call, second, call.Int(1)));
  if (fds[1] < 0) {
    if (fds[0] >= 0) call.process.Close(fds[0]);
    return fds[1];
  }
  call.memory().Put(call[3], fds);
  return 0;
}

Result AcceptConnection(Call& call, int flags) {
  Socket& listener = SocketOf(call);
  if ((flags & ~kCreationFlags) != 0) return -EINVAL;
  if (listener.kind.type != SOCK_STREAM && listener.kind.type != SOCK_SEQPACKET) return -EOPNOTSUPP;
  if (!listener.listening()) return -EINVAL;
  // Without a free descriptor, the connection stays in the queue.
  int free = 0;
  while (call.process.Find(free) != nullptr) ++free;
  if (std::cmp_greater_equal(free, call.process.limits[RLIMIT_NOFILE].rlim_cur)) return -EMFILE;
  const std::shared_ptr<Socket> socket = listener.Accept();
  if (socket == nullptr) return listener.WaitToReceive(call, 0);
  if (call[1] != 0) WriteName(call.memory(), call[1], call[2], socket->PeerName());
  return InstallSocket(call, socket, flags);
}

Result GetSocketName(Call& call) {
  WriteName(call.memory(), call[1], call[2], SocketOf(call).LocalName());
  return 0;
}

Result GetPeerName(Call& call) {
  const Socket& socket = SocketOf(call);
  if (!socket.connected()) return -ENOTCONN;
  WriteName(call.memory(), call[1], call[2], socket.PeerName());
  return 0;
}

Result ShutDownSocket(Call& call) {
  Socket& socket = SocketOf(call);
  const int how = call.Int(1);
  return how < SHUT_RD || how > SHUT_RDWR ? -EINVAL : socket.Shutdown(how);
}

void AddConnectionCalls(CallTable& table) {
  table[SYS_socket] = [](Call& call) { return InstallSocket(call, MakeRequestedSocket(call), call.Int(1)); };
  table[SYS_socketpair] = SocketPair;
  table[SYS_bind] = [](Call& call) { return SocketOf(call).Bind(call, ReadName(call.memory(), call[1], call.Int(2))); };
  table[SYS_listen] = [](Call& call) {
    return SocketOf(call).Listen(call, call.Int(1) < 0 ? kMostBacklog : std::min(call.Int(1), kMostBacklog));
  };
  table[SYS_accept] = [](Call& call) { return AcceptConnection(call, 0); };
  table[SYS_accept4] = [](Call& call) { return AcceptConnection(call, call.Int(3)); };
  table[SYS_connect] = [](Call& call) {
    return SocketOf(call).Connect(call, ReadName(call.memory(), call[1], call.Int(2)));
  };
  table[SYS_getsockname] = GetSocketName;
  table[SYS_getpeername] = GetPeerName;
  table[SYS_shutdown] = ShutDownSocket;
}

}  // namespace

Socket& SocketOf(Call& call) {
  auto* socket = dynamic_cast<Socket*>(&call.FileAt(0));
  if (socket == nullptr) throw Errno{ENOTSOCK};
  return *socket;
}

std::string ReadBytes(Memory& memory, Address address, std::size_t size) {
  std::string bytes(size, '\0');
  if (size > 0) memory.Read(address, bytes);
  return bytes;
}

std::string ReadName(Memory& memory, Address address, int size) {
  if (size < 0 || std::cmp_greater(size, sizeof(sockaddr_storage))) throw Errno{EINVAL};
  return ReadBytes(memory, address, size);
}

void WriteName(Memory& memory, Address address, Address size, std::string_view name) {
  const int room = memory.Get<int>(size);
  if (room < 0) throw Errno{EINVAL};
  if (room > 0 && !name.empty()) memory.Write(address, name.substr(0, room));
  if (room != std::ssize(name)) memory.Put(size, static_cast<int>(name.size()));
}

}  // namespace sim::programs::net

void sim::programs::AddSocketCalls(CallTable& table) {
  net::AddConnectionCalls(table);
  net::AddMessageCalls(table);
  net::AddOptionCalls(table);
}
