// The system calls that send and receive, and their control messages (cmsg(3)).
#include <algorithm>
#include <bit>
#include <climits>
#include <cstddef>

#include "sim/programs/kernel/process.h"
#include "sim/programs/net/socket.h"

namespace sim::programs::net {
namespace {

constexpr std::size_t kMostControlBytes = 20480;  // optmem_max
constexpr std::size_t kMostPassedFiles = 253;     // SCM_MAX_FD

// struct cmsghdr, without its flexible array.
struct ControlHeader {
  std::size_t size;
  int level;
  int type;
};

Address AddressOf(const void* pointer) { return std::bit_cast<Address>(pointer); }

void ParseUnixControl(Call& call, int type, std::string_view data, Control& control) {
  if (type == SCM_CREDENTIALS) {
    const auto claim = FromBytes<ucred>(data);
    if (claim.pid != call.process.id || claim.uid != kUser || claim.gid != kUser) throw Errno{EPERM};
    return;
  }
  if (type != SCM_RIGHTS || control.files.size() + data.size() / sizeof(int) > kMostPassedFiles) throw Errno{EINVAL};
  for (; data.size() >= sizeof(int); data.remove_prefix(sizeof(int))) {
    File* file = call.process.Find(FromBytes<int>(data));
    if (file == nullptr) throw Errno{EBADF};
    control.files.push_back(file->shared_from_this());
  }
}

Control ReadControl(Call& call, const Socket& socket, const msghdr& message) {
  if (message.msg_controllen > kMostControlBytes) throw Errno{ENOBUFS};
  const std::string bytes = ReadBytes(call.memory(), AddressOf(message.msg_control), message.msg_controllen);
  Control control;
  for (std::string_view rest = bytes; rest.size() >= sizeof(ControlHeader);) {
    const auto header = FromBytes<ControlHeader>(rest);
    if (header.size < sizeof header || header.size > rest.size()) throw Errno{EINVAL};
    const std::string_view data = rest.substr(sizeof header, header.size - sizeof header);
    if (header.level == SOL_SOCKET && socket.kind.family == AF_UNIX) ParseUnixControl(call, header.type, data, control);
    if (header.level == SOL_IP && header.type == IP_PKTINFO) control.packet_info = FromBytes<in_pktinfo>(data);
    if (header.level == IPPROTO_UDP) throw Errno{EIO};  // UDP_SEGMENT, on a device without the offload
    rest.remove_prefix(std::min(CMSG_ALIGN(header.size), rest.size()));
  }
  return control;
}

// Linux: put_cmsg and scm_detach_fds.
struct ControlWriter {
  Message& message;
  std::size_t capacity;
  std::string bytes{};

  [[nodiscard]] std::size_t room() const { return capacity - bytes.size(); }

  void Add(int level, int type, std::string_view data) {
    if (room() < CMSG_LEN(data.size())) message.result_flags |= MSG_CTRUNC;
    if (room() < sizeof(ControlHeader)) return;
    bytes += BytesOf(ControlHeader{std::min(CMSG_LEN(data.size()), room()), level, type});
    bytes += data;
    bytes.resize(std::min(CMSG_ALIGN(bytes.size()), capacity));
  }

  void AddFiles(Process& process) {
    const int flags = message.Has(MSG_CMSG_CLOEXEC) ? O_CLOEXEC : 0;
    std::string fds;
    for (const FileRef& file : message.control.files) {
      const Result fd = CMSG_LEN(fds.size() + sizeof(int)) <= room() ? process.Install(file, flags) : -1;
      if (fd < 0) message.result_flags |= MSG_CTRUNC;
      if (fd >= 0) fds += BytesOf(static_cast<int>(fd));
    }
    if (!fds.empty()) Add(SOL_SOCKET, SCM_RIGHTS, fds);
  }

  void AddWanted(const Options& options) {
    const Control& control = message.control;
    if (control.arrival) {
      const timespec time{control.arrival->count() / std::nano::den, control.arrival->count() % std::nano::den};
      if (options.wants_timespec != 0) {
        Add(SOL_SOCKET, SCM_TIMESTAMPNS, BytesOf(time));
      } else if (options.wants_timeval != 0) {
        Add(SOL_SOCKET, SCM_TIMESTAMP, BytesOf(timeval{time.tv_sec, time.tv_nsec / 1000}));
      }
    }
    if (control.sender != 0 && options.wants_credentials != 0) {
      Add(SOL_SOCKET, SCM_CREDENTIALS, BytesOf(ucred{control.sender, kUser, kUser}));
    }
    if (!control.packet_info) return;
    if (options.wants_packet_info != 0) Add(SOL_IP, IP_PKTINFO, BytesOf(*control.packet_info));
    // The network rewrites these two fields to their defaults.
    if (options.wants_ttl != 0) Add(SOL_IP, IP_TTL, BytesOf(Options{}.ttl));
    if (options.wants_tos != 0) Add(SOL_IP, IP_TOS, BytesOf(std::uint8_t{0}));
  }
};

Buffers BuffersOf(Call& call, const msghdr& header) {
  if (header.msg_iovlen > IOV_MAX) throw Errno{EMSGSIZE};
  return Buffers::FromVector(call.memory(), AddressOf(header.msg_iov), header.msg_iovlen);
}

Result ReceiveOn(Call& call, Socket& socket, Message& message) {
  if (!message.Has(MSG_ERRQUEUE) || !socket.is_ip()) return socket.Receive(call, message);
  if (socket.options.wants_errors != 0 && socket.kind.type == SOCK_DGRAM) call.Refuse("MSG_ERRQUEUE");
  return -EAGAIN;
}

Result SendTo(Call& call) {
  Socket& socket = SocketOf(call);
  const Buffers buffers(call.memory(), call[1], call[2]);
  Message message{buffers, call.Int(3)};
  if (call[4] != 0) message.name = ReadName(call.memory(), call[4], call.Int(5));
  return socket.Send(call, message);
}

Result ReceiveFrom(Call& call) {
  const Buffers buffers(call.memory(), call[1], call[2]);
  Message message{buffers, call.Int(3)};
  const Result result = ReceiveOn(call, SocketOf(call), message);
  if (result >= 0 && call[4] != 0) WriteName(call.memory(), call[4], call[5], message.name);
  return result;
}

Result SendMessage(Call& call, Address at, int flags) {
  Socket& socket = SocketOf(call);
  const auto header = call.memory().Get<msghdr>(at);
  const Buffers buffers = BuffersOf(call, header);
  Message message{buffers, flags, {}, ReadControl(call, socket, header)};
  const int name_size = std::min<int>(static_cast<int>(header.msg_namelen), sizeof(sockaddr_storage));
  if (header.msg_name != nullptr) message.name = ReadName(call.memory(), AddressOf(header.msg_name), name_size);
  return socket.Send(call, message);
}

Result ReceiveMessage(Call& call, Address at, int flags) {
  Socket& socket = SocketOf(call);
  Memory& memory = call.memory();
  const auto header = memory.Get<msghdr>(at);
  const Buffers buffers = BuffersOf(call, header);
  Message message{.buffers = buffers, .flags = flags, .result_flags = flags & MSG_CMSG_CLOEXEC};
  const Result result = ReceiveOn(call, socket, message);
  if (result < 0) return result;

  ControlWriter control{message, header.msg_control == nullptr ? 0 : header.msg_controllen};
  control.AddWanted(socket.options);
  control.AddFiles(call.process);
  const std::string& bytes = control.bytes;
  if (!bytes.empty()) memory.Write(AddressOf(header.msg_control), bytes);
  if (header.msg_controllen != bytes.size()) memory.Put(at + offsetof(msghdr, msg_controllen), bytes.size());
  if (header.msg_flags != message.result_flags) memory.Put(at + offsetof(msghdr, msg_flags), message.result_flags);
  if (header.msg_name != nullptr) {
    WriteName(memory, AddressOf(header.msg_name), at + offsetof(msghdr, msg_namelen), message.name);
  }
  return result;
}

// The progress of sendmmsg or recvmmsg. An error after the first message only ends the batch.
struct Batch {
  Result done = 0;
  Duration began{};

  static Batch& Of(Call& call) {
    if (call.state == nullptr) call.state = std::make_shared<Batch>(Batch{0, call.context.now});
    return *static_cast<Batch*>(call.state.get());
  }

  [[nodiscard]] bool HasMore(const Call& call) const { return done < std::min<std::uint32_t>(call[2], IOV_MAX); }
  [[nodiscard]] Address entry(const Call& call) const { return call[1] + done * sizeof(mmsghdr); }
  [[nodiscard]] Result EndWith(Result last) const { return last == kBlocks || done == 0 ? last : done; }

  Result Transfer(Call& call, Result (*transfer)(Call&, Address, int), int flags) {
    try {
      const Result size = transfer(call, entry(call), flags);
      if (size < 0) return size;
      call.memory().Put(entry(call) + offsetof(mmsghdr, msg_len), static_cast<std::uint32_t>(size));
      call.progress = 0;
      ++done;
      return size;
    } catch (const Errno& error) {
      return -error.number;
    }
  }
};

Result SendMessages(Call& call) {
  const bool is_stream = SocketOf(call).kind.type == SOCK_STREAM;
  Batch& batch = Batch::Of(call);
  while (batch.HasMore(call)) {
    const Address entry = batch.entry(call);
    const Result sent = batch.Transfer(call, SendMessage, call.Int(3));
    if (sent < 0) return batch.EndWith(sent);
    if (is_stream && std::cmp_less(sent, BuffersOf(call, call.memory().Get<msghdr>(entry)).size())) break;
  }
  return batch.done;
}

// recvmmsg(2), BUGS: the timeout is checked only after each datagram.
Result ReceiveMessages(Call& call) {
  Socket& socket = SocketOf(call);
  Batch& batch = Batch::Of(call);
  const Duration deadline = call[4] == 0 ? kNever : batch.began + call.memory().GetTimespec(call[4]);
  Result last = 0;
  while (last >= 0 && batch.HasMore(call)) {
    if (batch.done > 0 && socket.pending_error() != 0) break;  // the next call reports it
    const bool has_enough = batch.done > 0 && (call.Int(3) & MSG_WAITFORONE) != 0;
    last = batch.Transfer(call, ReceiveMessage, call.Int(3) | (has_enough ? MSG_DONTWAIT : 0));
    if (call.context.now >= deadline) break;
  }
  const Result result = batch.EndWith(last);
  if (result > 0 && call[4] != 0) call.memory().PutTimespec(call[4], std::max(deadline - call.context.now, Duration{}));
  return result;
}

}  // namespace

void AddMessageCalls(CallTable& table) {
  table[SYS_sendto] = SendTo;
  table[SYS_recvfrom] = ReceiveFrom;
  table[SYS_sendmsg] = [](Call& call) { return SendMessage(call, call[1], call.Int(2)); };
  table[SYS_recvmsg] = [](Call& call) { return ReceiveMessage(call, call[1], call.Int(2)); };
  table[SYS_sendmmsg] = SendMessages;
  table[SYS_recvmmsg] = ReceiveMessages;
}

}  // namespace sim::programs::net
