#include "sim/programs/net/socket.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

#include <csignal>

namespace sim::programs::net {
namespace {

// Linux also charges a buffer for its own record of each datagram, so empty ones fill it too.
std::int64_t ChargeOf(const Datagram& datagram) {
  constexpr std::int64_t kOverhead = 768;
  return std::ssize(datagram.bytes) + kOverhead;
}

}  // namespace

std::string NameOf(IpPort address) {
  return std::string(BytesOf(sockaddr_in{AF_INET, htons(address.port), {htonl(address.ip)}, {}}));
}

// An address of IPv4 is mapped (RFC 4291 §2.5.5.2).
in6_addr Ipv6Of(Ip ip) {
  in6_addr address{};
  if (ip == kLoopback6) return in6addr_loopback;
  if (IsWildcard(ip)) return address;
  address.s6_addr32[2] = htonl(0xFFFF);
  address.s6_addr32[3] = htonl(ip);
  return address;
}

std::string Socket::IpName(IpPort address) const {
  if (kind.family == AF_INET) return NameOf(address);
  return std::string(BytesOf(sockaddr_in6{AF_INET6, htons(address.port), 0, Ipv6Of(address.ip), 0}));
}

// A socket of IPv6 for datagrams also takes a name of IPv4 (udpv6_sendmsg).
IpPort Socket::ParseIpName(std::string_view name) const {
  constexpr Ip kNowhere = 0xF0000001;  // reserved, so it has no route
  const auto of_ipv4 = [](in_addr_t ip) { return ip != 0 && ntohl(ip) <= kAnyOfBoth ? kNowhere : ntohl(ip); };
  if (kind.family == AF_INET || (kind.type == SOCK_DGRAM && FamilyOf(name) == AF_INET)) {
    const auto address = FromBytes<sockaddr_in>(name);
    if (address.sin_family != AF_INET && address.sin_family != AF_UNSPEC) throw Errno{EAFNOSUPPORT};
    return {of_ipv4(address.sin_addr.s_addr), ntohs(address.sin_port)};
  }
  const auto address = FromBytes<sockaddr_in6>(name);
  const in6_addr& ip = address.sin6_addr;
  if (address.sin6_family != AF_INET6) throw Errno{EAFNOSUPPORT};
  const std::uint16_t port = ntohs(address.sin6_port);
  if (IN6_IS_ADDR_UNSPECIFIED(&ip)) return {options.only_ipv6 != 0 ? kAny6 : kAnyOfBoth, port};
  if (IN6_IS_ADDR_LOOPBACK(&ip)) return {kLoopback6, port};
  return {IN6_IS_ADDR_V4MAPPED(&ip) && options.only_ipv6 == 0 ? of_ipv4(ip.s6_addr32[3]) : kNowhere, port};
}

Socket::Socket(Stack& of_machine, SocketKind of_kind)
    : File(of_machine.ip.context, O_RDWR), stack(of_machine), kind(of_kind), inode(++stack.last_inode) {
  stack.sockets[inode] = this;
}

Socket::~Socket() { stack.sockets.erase(inode); }

Result Socket::Read(Call& call, const Buffers& buffers) {
  Message message{buffers};
  return buffers.size() == 0 ? 0 : Receive(call, message);
}

Result Socket::Write(Call& call, const Buffers& buffers) {
  Message message{buffers};
  return Send(call, message);
}

Result Socket::Ioctl(Call& call, std::uint32_t request, Address argument) {
  if (request == SIOCATMARK && kind.type == SOCK_STREAM) {
    call.memory().Put(argument, 0);
    return 0;
  }
  if (request != SIOCINQ && request != SIOCOUTQ) return InterfaceIoctl(call, stack.ip, request, argument);
  if (listening()) return -EINVAL;
  call.memory().Put(argument, static_cast<int>(request == SIOCINQ ? unread() : unsent()));
  return 0;
}

void Socket::Stat(struct stat& status) const {
  status.st_mode = S_IFSOCK | ACCESSPERMS;
  status.st_ino = inode;
}

std::string Socket::Name() const { return "socket:[" + std::to_string(inode) + "]"; }

Result Socket::WaitToReceive(Call& call, int message_flags) {
  return Wait(call, message_flags, POLLIN, options.receive_timeout);
}

Result Socket::WaitToSend(Call& call, int message_flags) {
  return Wait(call, message_flags, POLLOUT, options.send_timeout);
}

Result Socket::Wait(Call& call, int message_flags, std::uint32_t events, Duration timeout) {
  const Result so_far = call.progress > 0 ? call.progress : -EAGAIN;
  if ((flags & O_NONBLOCK) != 0 || (message_flags & MSG_DONTWAIT) != 0) return so_far;
  const bool is_timed = timeout > Duration::zero();
  if (is_timed) call.SetTimeout(timeout);
  if (is_timed && call.timed_out()) return so_far;
  // Poll does not show all that ends a wait: more bytes to peek at, or a change of a Unix socket's receiver.
  const bool is_hidden =
      events == POLLIN ? (message_flags & MSG_PEEK) != 0 || options.low_water > 1 : kind.family == AF_UNIX;
  is_hidden ? call.WatchAnyChange() : call.Watch(*this, events | POLLERR | POLLHUP);
  return call.Block(is_timed ? OnSignal::kFail : OnSignal::kRestart);
}

Result Socket::BrokenPipe(Call& call, const Message& message) {
  if (!message.Has(MSG_NOSIGNAL)) call.Raise(SIGPIPE);
  return -EPIPE;
}

std::string_view Socket::Fetch(const Message& message, std::size_t offset, std::size_t size) {
  stack.scratch.resize(size);
  message.buffers.Read(offset, stack.scratch);
  context.digest.MixBytes(stack.scratch);
  return stack.scratch;
}

Result QueueSocket::Receive(Call& call, Message& message) {
  if (error != 0) return TakeError();
  if (queue.empty()) {
    const bool may_wait = (flags & O_NONBLOCK) == 0 && !message.Has(MSG_DONTWAIT);
    return read_shut && (may_wait || kind.type == SOCK_SEQPACKET) ? 0 : WaitToReceive(call, message.flags);
  }
  const Datagram& datagram = queue.front();
  const std::string_view part = std::string_view(datagram.bytes).substr(0, message.buffers.size());
  message.buffers.Write(0, part);
  message.name = datagram.from;
  message.control = datagram.control;
  if (part.size() < datagram.bytes.size()) message.result_flags |= MSG_TRUNC;
  const Result size = message.Has(MSG_TRUNC) ? std::ssize(datagram.bytes) : std::ssize(part);
  if (!message.Has(MSG_PEEK)) Dequeue();
  return size;
}

// Linux: datagram_poll.
std::uint32_t QueueSocket::Poll() const {
  std::uint32_t events = error != 0 ? POLLERR : 0;
  if (!queue.empty()) events |= kReadable;
  if (read_shut) events |= kReadable | POLLRDHUP;
  if (read_shut && write_shut) events |= POLLHUP;
  if (writable()) events |= kWritable | POLLWRBAND;
  return events;
}

void QueueSocket::Enqueue(Datagram datagram) {
  if (kind.type != SOCK_STREAM) datagram.control.arrival = context.wall();
  charged += ChargeOf(datagram);
  queue.push_back(std::move(datagram));
  Notify(kReadable);
}

void QueueSocket::Dequeue() {
  charged -= ChargeOf(queue.front());
  queue.pop_front();
}

void QueueSocket::Shut(int how) {
  if (how != SHUT_WR) read_shut = true;
  if (how != SHUT_RD) write_shut = true;
  Notify(kStateChange);
}

}  // namespace sim::programs::net
