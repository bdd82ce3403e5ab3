// Unix sockets (unix(7); Linux: net/unix/af_unix.c). A send puts its bytes straight into the receiver's queue.
//
// Linux collects sockets that only each other's queues keep alive. Here, a send that would close such a cycle is
// unsupported.
#include <sys/un.h>

#include <algorithm>

#include "sim/programs/kernel/kernel.h"
#include "sim/programs/net/socket.h"

namespace sim::programs::net {

class UnixSocket final : public QueueSocket {
 public:
  UnixSocket(Stack& of_machine, int type) : QueueSocket(of_machine, {AF_UNIX, type, 0}) {}

  ~UnixSocket() override {
    std::erase(stack.named_sockets, this);
    if (UnixSocket* other = peer(); other != nullptr && !is_datagram()) {
      if (!queue.empty() || unaccepted_) other->error = ECONNRESET;
      other->Shut(SHUT_RDWR);
    }
    WakeSenders();
  }

  Result Bind(Call& call, std::string_view name) override {
    std::string path = PathOf(name);
    if (!path_.empty()) return path.empty() ? 0 : -EINVAL;
    if (path.empty()) path = UnusedName();
    if (path[0] != '\0') {
      const Result made = call.kernel.files.MakeSocket(call, path);
      if (made < 0) return made;
      path_inode_ = made;
    } else if (FindAbstract(path) != nullptr) {
      return -EADDRINUSE;
    }
    path_ = std::move(path);
    stack.named_sockets.push_back(this);
    return 0;
  }

  Result Listen(Call& call, int backlog) override {
    if (is_datagram()) return -EOPNOTSUPP;
    if (path_.empty() || connected_) return -EINVAL;
    backlog_ = backlog;
    peer_process_ = call.process.id;
    WakeSenders();
    return 0;
  }

  std::shared_ptr<Socket> Accept() override {
    if (acceptable_.empty() && read_shut && (flags & O_NONBLOCK) == 0) throw Errno{EINVAL};
    if (acceptable_.empty()) return nullptr;
    auto socket = std::static_pointer_cast<UnixSocket>(acceptable_.front());
    acceptable_.erase(acceptable_.begin());
    socket->unaccepted_ = false;
    WakeSenders();
    return socket;
  }

  Result Connect(Call& call, std::string_view name) override {
    if (is_datagram() && FamilyOf(name) == AF_UNSPEC) return Disconnect(0);
    UnixSocket& target = Find(call, name);
    if (!is_datagram()) return ConnectToListener(call, target);
    if (!target.Admits(*this)) return -EPERM;
    Attach(target, 0);
    return 0;
  }

  void Attach(UnixSocket& other, int its_process) {
    peer_ = other.weak_from_this();
    peer_path_ = other.path_;
    peer_process_ = its_process;
    connected_ = true;
  }

  Result Shutdown(int how) override {
    Shut(how);
    if (UnixSocket* other = peer(); other != nullptr && !is_datagram()) {
      if (how != SHUT_RD) other->Shut(SHUT_RD);
      if (how != SHUT_WR) other->Shut(SHUT_WR);
    }
    return 0;
  }

  Result Send(Call& call, Message& message) override {
    if (message.Has(MSG_OOB)) return -EOPNOTSUPP;
    return kind.type == SOCK_STREAM ? SendStream(call, message) : SendDatagram(call, message);
  }

  Result Receive(Call& call, Message& message) override {
    if (!is_datagram() && !connected_) return kind.type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
    if (message.Has(MSG_OOB)) return -EOPNOTSUPP;
    return kind.type == SOCK_STREAM ? ReceiveStream(call, message) : QueueSocket::Receive(call, message);
  }

  [[nodiscard]] std::uint32_t Poll() const override {
    const bool is_idle = !is_datagram() && !connected_ && !listening();
    return QueueSocket::Poll() | (acceptable_.empty() ? 0 : kReadable) | (is_idle ? POLLHUP : 0);
  }

  [[nodiscard]] std::string LocalName() const override { return NameOfPath(path_); }
  [[nodiscard]] std::string PeerName() const override { return NameOfPath(peer_path_); }
  [[nodiscard]] bool connected() const override { return connected_; }
  [[nodiscard]] bool listening() const override { return backlog_ >= 0; }
  [[nodiscard]] std::size_t unsent() const override { return peer_.expired() ? 0 : peer()->charged; }

  [[nodiscard]] std::size_t unread() const override {
    if (is_datagram()) return QueueSocket::unread();
    std::size_t sum = 0;
    for (const Datagram& part : queue) sum += part.bytes.size() - part.consumed;
    return sum;
  }

  [[nodiscard]] std::string OwnOption(int level, int name) const override {
    if (level != SOL_SOCKET || name != SO_PEERCRED || peer_process_ == 0) return {};
    return std::string(BytesOf(ucred{peer_process_, kUser, kUser}));
  }

 private:
  // An abstract name begins with a zero, and a path ends before one.
  static std::string PathOf(std::string_view name) {
    if (FamilyOf(name) != AF_UNIX || name.size() > sizeof(sockaddr_un)) throw Errno{EINVAL};
    name.remove_prefix(sizeof(sa_family_t));
    return std::string(name.starts_with('\0') ? name : name.substr(0, name.find('\0')));
  }

  static std::string NameOfPath(const std::string& path) {
    std::string name = std::string(BytesOf(sa_family_t{AF_UNIX})) + path;
    if (path[0] != '\0') name += '\0';
    return name;
  }

  // unix(7), "Autobind feature".
  [[nodiscard]] std::string UnusedName() const {
    for (std::uint64_t number = inode;; ++number) {
      std::string path(1, '\0');
      for (int shift = 16; shift >= 0; shift -= 4) path += "0123456789abcdef"[number >> shift & 15];
      if (FindAbstract(path) == nullptr) return path;
    }
  }

  [[nodiscard]] UnixSocket* FindAbstract(const std::string& path) const {
    for (UnixSocket* socket : stack.named_sockets) {
      if (socket->path_ == path && socket->kind.type == kind.type) return socket;
    }
    return nullptr;
  }

  UnixSocket* FindByPath(Call& call, const std::string& path) const {
    const Result found = call.kernel.files.FindSocket(call, path);
    if (found < 0) throw Errno{static_cast<int>(-found)};
    const auto at = std::ranges::find(stack.named_sockets, found, &UnixSocket::path_inode_);
    return at == stack.named_sockets.end() ? nullptr : *at;
  }

  UnixSocket& Find(Call& call, std::string_view name) const {
    const std::string path = PathOf(name);
    if (path.empty()) throw Errno{EINVAL};
    UnixSocket* socket = path[0] == '\0' ? FindAbstract(path) : FindByPath(call, path);
    if (socket == nullptr) throw Errno{ECONNREFUSED};
    if (socket->kind.type != kind.type) throw Errno{EPROTOTYPE};
    return *socket;
  }

  Result ConnectToListener(Call& call, UnixSocket& listener) {
    if (!listener.listening() || listener.read_shut) return -ECONNREFUSED;
    if (std::ssize(listener.acceptable_) > listener.backlog_) return WaitToSend(call, 0);
    if (connected_) return -EISCONN;
    if (listening()) return -EINVAL;
    const auto server = std::make_shared<UnixSocket>(stack, kind.type);
    server->path_ = listener.path_;
    server->options.wants_credentials = listener.options.wants_credentials;
    server->unaccepted_ = true;
    server->Attach(*this, call.process.id);
    Attach(*server, listener.peer_process_);
    listener.acceptable_.push_back(server);
    listener.Notify(kReadable);
    return 0;
  }

  Result Disconnect(Result result) {
    peer_.reset();
    connected_ = false;
    return result;
  }

  Result SendStream(Call& call, Message& message) {
    constexpr std::size_t kMostPart = 32768;
    if (!message.name.empty()) return connected_ ? -EISCONN : -EOPNOTSUPP;
    if (!connected_) return -ENOTCONN;
    if (write_shut) return call.progress > 0 ? call.progress : BrokenPipe(call, message);
    UnixSocket& target = *peer();
    while (const std::size_t rest = message.buffers.size() - call.progress) {
      if (target.charged >= options.send_buffer) return WaitToSend(call, message.flags);
      if (call.progress > 0) message.control.files.clear();  // they went with the first byte
      const std::size_t size = std::min({rest, kMostPart, static_cast<std::size_t>(options.send_buffer / 2)});
      Deliver(call, target, message, Fetch(message, call.progress, size));
      call.progress += static_cast<Result>(size);
    }
    return call.progress;
  }

  Result SendDatagram(Call& call, Message& message) {
    constexpr int kReserved = 32;
    const bool is_addressed = is_datagram() && !message.name.empty();
    const std::size_t size = message.buffers.size();
    if (!is_addressed && !connected_) return -ENOTCONN;
    if (std::cmp_greater(size, options.send_buffer - kReserved)) return -EMSGSIZE;
    if (error != 0) return TakeError();
    if (write_shut) return -EPIPE;
    UnixSocket* target = is_addressed ? &Find(call, message.name) : peer();
    if (target == nullptr) return Disconnect(-ECONNREFUSED);
    if (!target->Admits(*this)) return -EPERM;
    if (target->read_shut) return -EPIPE;
    if (target->charged >= options.send_buffer) {
      target->RememberSender(*this);
      return WaitToSend(call, message.flags);
    }
    Deliver(call, *target, message, Fetch(message, 0, size));
    if (!writable()) target->RememberSender(*this);
    return static_cast<Result>(size);
  }

  void Deliver(Call& call, UnixSocket& target, const Message& message, std::string_view bytes) const {
    if (target.IsHeldBy(message.control.files)) call.Refuse("SCM_RIGHTS that make a cycle of sockets");
    target.Enqueue({std::string(bytes), path_.empty() ? "" : LocalName(), {message.control.files, call.process.id}});
  }

  // unix(7): a read does not go beyond bytes that came with descriptors, and does not mix credentials.
  Result ReceiveStream(Call& call, Message& message) {
    const auto room = static_cast<Result>(message.buffers.size());
    Control& control = message.control;
    for (auto next = queue.begin(); next != queue.end();) {
      Datagram& part = *next++;
      if (options.wants_credentials != 0 && control.sender != 0 && control.sender != part.control.sender) break;
      const std::string_view bytes = std::string_view(part.bytes).substr(part.consumed, room - call.progress);
      message.buffers.Write(call.progress, bytes);
      call.progress += std::ssize(bytes);
      message.name = part.from;
      control = part.control;
      if (!message.Has(MSG_PEEK)) {
        part.control.files.clear();
        part.consumed += bytes.size();
        if (part.consumed == part.bytes.size()) Dequeue();
      }
      if (call.progress == room || !control.files.empty()) return call.progress;
    }
    if (!queue.empty() || (call.progress >= options.low_water && !message.Has(MSG_WAITALL))) return call.progress;
    if (!read_shut) return WaitToReceive(call, message.flags);
    return call.progress > 0 ? call.progress : TakeError();
  }

  void Dequeue() override {
    QueueSocket::Dequeue();
    if (UnixSocket* other = peer(); other != nullptr && other->writable()) other->Notify(kWritable);
    WakeSenders();
  }

  void RememberSender(File& sender) {
    std::erase_if(senders_, [&](const auto& known) { return known.expired() || known.lock().get() == &sender; });
    senders_.push_back(sender.weak_from_this());
  }

  void WakeSenders() {
    ++context.changes;
    for (const auto& known : senders_) {
      if (const FileRef sender = known.lock()) sender->Notify(kWritable);
    }
    if (queue.empty()) senders_.clear();
  }

  [[nodiscard]] bool IsHeldBy(const std::vector<FileRef>& files) const {
    for (const FileRef& file : files) {
      const auto* socket = dynamic_cast<const UnixSocket*>(file.get());
      if (socket == nullptr) continue;
      if (socket == this || IsHeldBy(socket->acceptable_)) return true;
      for (const Datagram& datagram : socket->queue) {
        if (IsHeldBy(datagram.control.files)) return true;
      }
    }
    return false;
  }

  // Linux: unix_writable.
  [[nodiscard]] bool writable() const override {
    return !listening() && std::cmp_less_equal(4 * unsent(), options.send_buffer);
  }
  [[nodiscard]] bool Admits(const UnixSocket& sender) const { return !connected_ || peer() == &sender; }
  [[nodiscard]] bool is_datagram() const { return kind.type == SOCK_DGRAM; }
  [[nodiscard]] UnixSocket* peer() const { return static_cast<UnixSocket*>(peer_.lock().get()); }

  std::string path_;
  Result path_inode_ = -1;
  bool connected_ = false;  // also after the peer has closed
  bool unaccepted_ = false;
  std::weak_ptr<File> peer_;
  std::string peer_path_;
  int peer_process_ = 0;  // a listener has its own here
  int backlog_ = -1;
  std::vector<FileRef> acceptable_;
  std::vector<std::weak_ptr<File>> senders_;  // they wait for room in the queue
};

FileRef MakeUnixSocket(Stack& stack, int type) { return std::make_shared<UnixSocket>(stack, type); }

void PairUnixSockets(File& first, File& second, int process) {
  static_cast<UnixSocket&>(first).Attach(static_cast<UnixSocket&>(second), process);
  static_cast<UnixSocket&>(second).Attach(static_cast<UnixSocket&>(first), process);
}

}  // namespace sim::programs::net
