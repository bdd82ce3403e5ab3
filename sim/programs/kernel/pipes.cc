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
    if (pipe_->writer != nullptr) pipe_->writer->Notify(POLLOUT);
    return static_cast<Result>(pipe_->capacity = capacity);
  }
  void Stat(struct stat& status) const override {
    status.st_mode = S_IFIFO | 0600;
    status.st_ino = pipe_->inode;
  }
  [[nodiscard]] std::string Name() const override { return "pipe:[" + std::to_string(pipe_->inode) + "]"; }

 protected:
  std::shared_ptr<Pipe> pipe_;
};

class PipeReader final : public PipeEnd {
 public:
  PipeReader(Context& of_kernel, int open_flags, std::shared_ptr<Pipe> pipe)
      : PipeEnd(of_kernel, O_RDONLY | open_flags, std::move(pipe)) {
    pipe_->reader = this;
  }
  ~PipeReader() override {
    pipe_->reader = nullptr;
    if (pipe_->writer != nullptr) pipe_->writer->Notify(POLLERR);
  }

  Result Read(Call& call, const Buffers& buffers) override {
    const std::string_view part = std::string_view(pipe_->bytes).substr(0, buffers.size());
    if (part.empty()) return pipe_->ended || buffers.size() == 0 ? 0 : call.Await(*this, POLLIN);
    buffers.Write(0, part);
    if (pipe_->room() < PIPE_BUF && pipe_->writer != nullptr) pipe_->writer->Notify(POLLOUT);
    pipe_->bytes.erase(0, part.size());
    return std::ssize(part);
  }
  [[nodiscard]] std::uint32_t Poll() const override {
    return (pipe_->bytes.empty() ? 0 : POLLIN | POLLRDNORM) | (pipe_->ended ? POLLHUP : 0);
  }
};

class PipeWriter final : public PipeEnd {
 public:
  PipeWriter(Context& of_kernel, int open_flags, std::shared_ptr<Pipe> pipe)
      : PipeEnd(of_kernel, O_WRONLY | open_flags, std::move(pipe)) {
    pipe_->writer = this;
  }
  ~PipeWriter() override {
    pipe_->writer = nullptr;
    pipe_->ended = true;
    if (pipe_->reader != nullptr) pipe_->reader->Notify(POLLHUP);
  }

  // A write of up to PIPE_BUF bytes is never split.
  Result Write(Call& call, const Buffers& buffers) override {
    if (buffers.size() == 0) return 0;
    if (pipe_->reader == nullptr) {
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
    return (pipe_->room() >= PIPE_BUF ? POLLOUT | POLLWRNORM : 0) | (pipe_->reader == nullptr ? POLLERR : 0);
  }

 private:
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
  const auto install = [&](FileRef end) { return static_cast<int>(call.process.Install(std::move(end), flags)); };
  const std::array ends{install(std::make_shared<PipeReader>(call.context, flags & O_NONBLOCK, pipe)),
                        install(std::make_shared<PipeWriter>(call.context, flags & O_NONBLOCK, pipe))};
  if (ends[1] < 0) {
    call.process.Close(ends[0]);
    return ends[1];
  }
  call.memory().Put(call[0], ends);
  return 0;
}

}  // namespace

std::shared_ptr<Pipe> OpenStandardStreams(Kernel& kernel, Process& process) {
  std::shared_ptr<Pipe> input = NewPipe(kernel);
  process.Install(std::make_shared<PipeReader>(kernel.context, 0, input), 0);
  for (const int stream : {1, 2})
    process.Install(std::make_shared<Console>(kernel.context, stream, NewPipe(kernel)), 0);
  return input;
}

void AddPipeCalls(CallTable& table) {
  table[SYS_pipe] = [](Call& c) { return OpenPipe(c, 0); };
  table[SYS_pipe2] = [](Call& c) { return OpenPipe(c, c.Int(1)); };
}

}  // namespace sim::programs
