#include "sim/programs/kernel/pipes.h"

#include <fcntl.h>
#include <sys/ioctl.h>

#include <bit>
#include <climits>

#include "sim/programs/kernel/kernel.h"

namespace sim::programs {
namespace {

class PipeEnd : public File {
 public:
  PipeEnd(Context& of_kernel, int open_flags, std::shared_ptr<Pipe> pipe)
      : File(of_kernel, open_flags), pipe_(std::move(pipe)) {}

  Result Ioctl(Call& call, std::uint32_t request, Address argument) override {
    if (request != FIONREAD) return -ENOTTY;
    call.memory().Put(argument, static_cast<int>(pipe_->bytes.size()));
    return 0;
  }
  Result Fcntl(Call& /*call*/, int command, std::uint64_t argument) override {
    constexpr std::uint64_t kLargest = 1 << 20;  // /proc/sys/fs/pipe-max-size
    if (command == F_GETPIPE_SZ) return static_cast<Result>(pipe_->capacity);
    if (command != F_SETPIPE_SZ) return -EINVAL;
    const std::size_t capacity =
        std::bit_ceil(std::max<std::uint64_t>(static_cast<std::uint32_t>(argument), kPageBytes));
    if (capacity > kLargest) return -EPERM;
    if (capacity < pipe_->bytes.size()) return -EBUSY;
    pipe_->writers.Notify(POLLOUT);
    return static_cast<Result>(pipe_->capacity = capacity);
  }
  void Stat(struct stat& status) const override {
    if (pipe_->place) return pipe_->place->Stat(status);
    status.st_mode = S_IFIFO | 0600;
    status.st_ino = pipe_->inode;
  }
  [[nodiscard]] std::string Name() const override {
    return pipe_->place ? pipe_->place->Name() : "pipe:[" + std::to_string(pipe_->inode) + "]";
  }

 protected:
  std::shared_ptr<Pipe> pipe_;
};

// It reads or writes. A named pipe may also be opened for both.
class PipeFile final : public PipeEnd {
 public:
  PipeFile(Context& of_kernel, int open_flags, std::shared_ptr<Pipe> pipe)
      : PipeEnd(of_kernel, open_flags, std::move(pipe)) {
    if (reads()) Join(pipe_->readers);
    if (writes()) Join(pipe_->writers);
    if (other_side().closed()) missed_opens_ = other_side().opens;
    ++context.changes;
  }
  ~PipeFile() override {
    if (std::erase(pipe_->readers.files, this) > 0 && pipe_->readers.closed()) pipe_->writers.Notify(POLLERR);
    if (std::erase(pipe_->writers.files, this) > 0 && pipe_->writers.closed()) pipe_->readers.Notify(POLLHUP);
  }

  Result Read(Call& call, const Buffers& buffers) override {
    const std::string_view part = std::string_view(pipe_->bytes).substr(0, buffers.size());
    const bool ended = pipe_->writers.closed() && !pipe_->endless;
    if (part.empty()) return ended || buffers.size() == 0 ? 0 : call.Await(*this, POLLIN);
    buffers.Write(0, part);
    if (pipe_->room() < PIPE_BUF) pipe_->writers.Notify(POLLOUT);
    pipe_->bytes.erase(0, part.size());
    return std::ssize(part);
  }

  // A write of up to PIPE_BUF bytes is never split.
  Result Write(Call& call, const Buffers& buffers) override {
    if (buffers.size() == 0) return 0;
    if (pipe_->readers.closed()) {
      call.Raise(SIGPIPE);
      return call.progress > 0 ? call.progress : -EPIPE;
    }
    const std::size_t left = buffers.size() - std::min<std::size_t>(call.progress, buffers.size());
    if (pipe_->room() >= std::min<std::size_t>(left, PIPE_BUF)) {
      part_.resize(std::min(left, pipe_->room()));
      buffers.Read(buffers.size() - left, part_);
      context.digest.MixBytes(part_);
      pipe_->Append(part_);
      call.progress += std::ssize(part_);
      if (part_.size() == left || (flags & O_NONBLOCK) != 0) return call.progress;
    }
    return call.Await(*this, POLLOUT);
  }
  [[nodiscard]] std::uint32_t Poll() const override {
    std::uint32_t events = pipe_->readers.closed() ? POLLERR : 0;
    if (pipe_->writers.closed() && has_met_other_side()) events |= POLLHUP;
    if (reads() && !pipe_->bytes.empty()) events |= POLLIN | POLLRDNORM;
    if (writes() && pipe_->room() >= PIPE_BUF) events |= POLLOUT | POLLWRNORM;
    return events;
  }
  // tee(2).
  Result CopyTo(Call& call, PipeFile& to) {
    if (!reads() || !to.writes()) return -EBADF;
    if (pipe_ == to.pipe_) return -EINVAL;
    if (to.pipe_->readers.closed()) return to.Write(call, {OwnMemory(), 0, 1});  // for its error
    const std::string_view part = std::string_view(pipe_->bytes).substr(0, std::min(call[2], to.pipe_->room()));
    to.pipe_->Append(part);
    if (!part.empty() || call[2] == 0 || (pipe_->bytes.empty() && pipe_->writers.closed())) return std::ssize(part);
    if ((call[3] & SPLICE_F_NONBLOCK) != 0) return -EAGAIN;
    return pipe_->bytes.empty() ? call.Await(*this, POLLIN) : call.Await(to, POLLOUT);
  }

  [[nodiscard]] bool has_met_other_side() const { return other_side().opens > missed_opens_; }

 private:
  void Join(Pipe::Side& side) {
    side.files.push_back(this);
    ++side.opens;
  }
  [[nodiscard]] bool reads() const { return (flags & O_ACCMODE) != O_WRONLY; }
  [[nodiscard]] bool writes() const { return (flags & O_ACCMODE) != O_RDONLY; }
  [[nodiscard]] const Pipe::Side& other_side() const { return reads() ? pipe_->writers : pipe_->readers; }

  std::uint64_t missed_opens_ = 0;  // of the other side, if that was closed when this file was opened
  std::string part_;
};

// A pipe whose reader always keeps up.
class Console final : public PipeEnd {
 public:
  Console(Context& of_kernel, int stream, std::shared_ptr<Pipe> pipe)
      : PipeEnd(of_kernel, O_WRONLY, std::move(pipe)), stream_(stream) {}

  Result Write(Call& /*call*/, const Buffers& buffers) override {
    for (std::size_t done = 0; done < buffers.size(); done += part_.size()) {
      part_.resize(std::min(buffers.size() - done, pipe_->capacity));
      buffers.Read(done, part_);
      context.digest.MixBytes(part_);
      context.hardware.Print(stream_, part_);
    }
    return static_cast<Result>(buffers.size());
  }
  [[nodiscard]] std::uint32_t Poll() const override { return POLLOUT | POLLWRNORM; }

 private:
  int stream_;
  std::string part_;
};

std::shared_ptr<Pipe> NewPipe(Kernel& kernel) { return std::make_shared<Pipe>(Pipe{++kernel.pipes}); }

Result OpenPipe(Call& call, int flags) {
  if ((flags & O_DIRECT) != 0) call.Refuse("O_DIRECT");
  if ((flags & ~(O_CLOEXEC | O_NONBLOCK)) != 0) return -EINVAL;
  call.memory().Get<std::array<int, 2>>(call[0]);  // a bad address must leave no descriptor behind
  const std::shared_ptr<Pipe> pipe = NewPipe(call.kernel);
  const auto install = [&](int access) {
    const auto end = std::make_shared<PipeFile>(call.context, access | (flags & O_NONBLOCK), pipe);
    return static_cast<int>(call.process.Install(end, flags));
  };
  const std::array ends{install(O_RDONLY), install(O_WRONLY)};
  if (ends[1] < 0) {
    call.process.Close(ends[0]);
    return ends[1];
  }
  call.memory().Put(call[0], ends);
  return 0;
}

}  // namespace

Result OpenNamedPipe(Call& call, const std::shared_ptr<Pipe>& pipe, int flags) {
  const int lasting = flags & (O_ACCMODE | O_NONBLOCK);
  if ((flags & O_ACCMODE) == O_ACCMODE) return -EINVAL;
  if (lasting == (O_WRONLY | O_NONBLOCK) && pipe->readers.closed()) return -ENXIO;
  call.state = std::make_shared<PipeFile>(call.context, lasting, pipe);
  return AwaitOtherEnd(call, flags);
}

Result AwaitOtherEnd(Call& call, int flags) {
  const auto end = std::static_pointer_cast<PipeFile>(call.state);
  if (end->has_met_other_side() || (flags & O_NONBLOCK) != 0) return call.process.Install(end, flags);
  call.WatchAnyChange();
  return call.Block(OnSignal::kRestart);
}

std::shared_ptr<Pipe> OpenStandardStreams(Kernel& kernel, Process& process) {
  std::shared_ptr<Pipe> input = NewPipe(kernel);
  input->endless = !process.is_of_task && !kernel.plan.is_test;
  process.Install(std::make_shared<PipeFile>(kernel.context, O_RDONLY, input), 0);
  for (const int stream : {1, 2})
    process.Install(
        std::make_shared<Console>(kernel.context, process.is_of_task ? kOperatorStream : stream, NewPipe(kernel)), 0);
  return input;
}

void AddPipeCalls(CallTable& table) {
  table[SYS_pipe] = [](Call& c) { return OpenPipe(c, 0); };
  table[SYS_pipe2] = [](Call& c) { return OpenPipe(c, c.Int(1)); };
  table[SYS_tee] = [](Call& c) {
    auto *from = dynamic_cast<PipeFile*>(&c.FileAt(0)), *to = dynamic_cast<PipeFile*>(&c.FileAt(1));
    return from == nullptr || to == nullptr ? -EINVAL : from->CopyTo(c, *to);
  };
}

}  // namespace sim::programs
