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

IpPort ParseIpName(std::string_view name) {
  const auto address = FromBytes<sockaddr_in>(name);
  if (address.sin_family != AF_INET && address.sin_family != AF_UNSPEC) throw Errno{EAFNOSUPPORT};
  return {ntohl(address.sin_addr.s_addr), ntohs(address.sin_port)};
}

Socket::Socket(Stack& of_machine, SocketKind of_kind)
    : File(of_machine.ip.context, O_RDWR), stack(of_machine), kind(of_kind), inode(++stack.last_inode) {}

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
