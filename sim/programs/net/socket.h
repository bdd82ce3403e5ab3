// Socket: the interface between the socket calls and each family. A name is the bytes of a struct sockaddr.
#pragma once

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstring>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/net/stack.h"

namespace sim::programs::net {

template <class T>
std::string_view BytesOf(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

// EINVAL if there are too few bytes.
template <class T>
T FromBytes(std::string_view bytes) {
  if (bytes.size() < sizeof(T)) throw Errno{EINVAL};
  T value;
  std::memcpy(&value, bytes.data(), sizeof value);
  return value;
}

inline int FamilyOf(std::string_view name) { return FromBytes<sa_family_t>(name); }
std::string NameOf(IpPort address);
in6_addr Ipv6Of(Ip ip);

// The control messages of cmsg(3).
struct Control {
  std::vector<FileRef> files{};
  int sender = 0;  // a process
  std::optional<in_pktinfo> packet_info{};
  std::optional<Duration> arrival{};  // on the wall clock
};

// The arguments and further results of one send or receive.
struct Message {
  const Buffers& buffers;
  int flags = 0;
  std::string name{};
  Control control{};
  int result_flags = 0;

  [[nodiscard]] bool Has(int flag) const { return (flags & flag) != 0; }
};

struct SocketKind {
  int family;
  int type;
  int protocol;
};

class Socket : public File {
 public:
  Socket(Stack& of_machine, SocketKind of_kind);
  ~Socket() override;
  virtual Result Bind(Call& call, std::string_view name) = 0;
  virtual Result Connect(Call& call, std::string_view name) = 0;
  virtual Result Listen(Call& /*call*/, int /*backlog*/) { return -EOPNOTSUPP; }
  // Null if no connection waits.
  virtual std::shared_ptr<Socket> Accept() { return nullptr; }
  virtual Result Shutdown(int /*how*/) { return -EOPNOTSUPP; }
  // A stream counts the bytes of earlier attempts in `call.progress`.
  virtual Result Send(Call& call, Message& message) = 0;
  virtual Result Receive(Call& call, Message& message) = 0;

  [[nodiscard]] virtual std::string LocalName() const = 0;
  [[nodiscard]] virtual std::string PeerName() const = 0;
  [[nodiscard]] virtual bool connected() const = 0;
  [[nodiscard]] virtual bool listening() const { return false; }
  [[nodiscard]] virtual std::size_t unread() const = 0;
  [[nodiscard]] virtual std::size_t unsent() const { return 0; }
  // The value of an option that only this family has; empty if it has none.
  [[nodiscard]] virtual std::string OwnOption(int /*level*/, int /*name*/) const { return {}; }
  virtual void OptionsChanged() {}
  virtual int& pending_error() = 0;

  Result Read(Call& call, const Buffers& buffers) final;
  Result Write(Call& call, const Buffers& buffers) final;
  Result Ioctl(Call& call, std::uint32_t request, Address argument) final;
  void Stat(struct stat& status) const final;
  [[nodiscard]] std::string Name() const final;

  // These block. If the flags or the timeout forbid that, they return the call's progress or -EAGAIN.
  Result WaitToReceive(Call& call, int message_flags);
  Result WaitToSend(Call& call, int message_flags);

  [[nodiscard]] bool is_ip() const { return kind.family == AF_INET || kind.family == AF_INET6; }
  // Of a socket of IP, in its family. The second throws Errno.
  [[nodiscard]] std::string IpName(IpPort address) const;
  [[nodiscard]] IpPort ParseIpName(std::string_view name) const;

  Stack& stack;
  const SocketKind kind;
  const std::uint64_t inode;
  Options options;

 protected:
  Result TakeError() { return -std::exchange(pending_error(), 0); }
  static Result BrokenPipe(Call& call, const Message& message);
  // The address of a socket of IP that has not been bound.
  [[nodiscard]] Ip wildcard() const {
    return kind.family == AF_INET ? kAnyIp : options.only_ipv6 != 0 ? kAny6 : kAnyOfBoth;
  }
  // Reads the program's bytes and mixes them into the digest. The result lasts until the next use.
  std::string_view Fetch(const Message& message, std::size_t offset, std::size_t size);

 private:
  Result Wait(Call& call, int message_flags, std::uint32_t events, Duration timeout);
};

struct Datagram {
  std::string bytes;
  std::string from{};
  Control control{};
  std::size_t consumed = 0;  // by reads of a stream
};

// A socket whose input is a queue of datagrams.
class QueueSocket : public Socket {
 public:
  using Socket::Socket;

  Result Receive(Call& call, Message& message) override;
  [[nodiscard]] std::uint32_t Poll() const override;
  [[nodiscard]] std::size_t unread() const override { return queue.empty() ? 0 : queue.front().bytes.size(); }
  int& pending_error() final { return error; }

 protected:
  void Enqueue(Datagram datagram);
  virtual void Dequeue();
  void Shut(int how);
  [[nodiscard]] bool full() const { return charged >= options.receive_buffer; }
  [[nodiscard]] virtual bool writable() const { return true; }

  std::list<Datagram> queue;
  std::int64_t charged = 0;  // the memory of the queue
  int error = 0;
  bool read_shut = false;
  bool write_shut = false;
};

FileRef MakeTcpSocket(Stack& stack, int family);
FileRef MakeUdpSocket(Stack& stack, int family);
FileRef MakeUnixSocket(Stack& stack, int type);
FileRef MakeNetlinkSocket(Stack& stack, int type, int protocol);
// The bodies of the messages that answer a request of sock_diag(7). Throws Errno.
std::vector<std::string> DescribeSockets(Stack& stack, std::string_view request);
void PairUnixSockets(File& first, File& second, int process);
void ReceiveUdp(Stack& stack, const Packet& packet);
Result InterfaceIoctl(Call& call, const IpLayer& ip, std::uint32_t request, Address argument);

// For the handlers of calls. These throw Errno.
Socket& SocketOf(Call& call);
std::string ReadBytes(Memory& memory, Address address, std::size_t size);
std::string ReadName(Memory& memory, Address address, int size);
// `size` is the address of a socklen_t: the room before, and the full size afterwards.
void WriteName(Memory& memory, Address address, Address size, std::string_view name);

void AddMessageCalls(CallTable& table);
void AddOptionCalls(CallTable& table);

}  // namespace sim::programs::net
