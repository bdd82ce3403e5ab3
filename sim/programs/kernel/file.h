// File: an open file description of any kind, and a process's table of them. The real process has no descriptors.
#pragma once

#include <poll.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/programs/kernel/memory.h"

namespace sim::programs {

class Call;

// The destructor is the last close.
class File : public std::enable_shared_from_this<File> {
 public:
  File(Context& of_kernel, int open_flags) : context(of_kernel), flags(open_flags) {}
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  virtual ~File() = default;

  // The caller has checked the access mode. These may block (call.h). A write mixes its bytes into the digest.
  virtual Result Read(Call& /*call*/, const Buffers& /*buffers*/) { return -EINVAL; }
  virtual Result Write(Call& /*call*/, const Buffers& /*buffers*/) { return -EINVAL; }
  // The events of poll(2) that hold now.
  [[nodiscard]] virtual std::uint32_t Poll() const { return POLLIN | POLLOUT | POLLRDNORM | POLLWRNORM; }
  // False for regular files and folders, which epoll refuses.
  [[nodiscard]] virtual bool CanWait() const { return true; }
  // The requests and commands that are not the same for all kinds.
  virtual Result Ioctl(Call& /*call*/, std::uint32_t /*request*/, Address /*argument*/) { return -ENOTTY; }
  virtual Result Fcntl(Call& /*call*/, int /*command*/, std::uint64_t /*argument*/) { return -EINVAL; }
  // `status` comes with the values of an anonymous inode.
  virtual void Stat(struct stat& /*status*/) const {}
  // The target of its link in /proc/self/fd.
  [[nodiscard]] virtual std::string Name() const = 0;
  // That process has closed one of its descriptors of this file.
  virtual void Closed(int /*process*/) {}
  // A real descriptor with the contents, for mmap and execve, or an error. It stays the file's.
  virtual Result Backing(bool /*written_through*/) { return -ENODEV; }

  // Call this whenever Linux would wake the waiters for these events. Edge-triggered epoll reads the counts.
  void Notify(std::uint32_t events) {
    ++context.changes;
    if ((events & ~(POLLOUT | POLLWRNORM)) != 0) ++read_edges;
    if ((events & (POLLOUT | POLLERR | POLLHUP)) != 0) ++write_edges;
  }

  Context& context;
  int flags;  // of F_GETFL
  std::uint64_t read_edges = 0;
  std::uint64_t write_edges = 0;
};
using FileRef = std::shared_ptr<File>;

struct Descriptor {
  FileRef file;  // null: the number is free
  bool close_on_exec = false;
};

}  // namespace sim::programs
