// Pipes (pipe(7)), and a command's standard streams, which look like pipes.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

struct Pipe {
  struct Side {
    void Notify(std::uint32_t events) const {
      for (File* file : files) file->Notify(events);
    }
    [[nodiscard]] bool closed() const { return files.empty(); }

    std::vector<File*> files;
    std::uint64_t opens = 0;  // so far
  };

  // Ignores the capacity.
  void Append(std::string_view more) {
    if (readers.closed()) return;
    bytes += more;
    readers.Notify(POLLIN);
  }
  [[nodiscard]] std::size_t room() const { return capacity - std::min(capacity, bytes.size()); }

  std::uint64_t inode = 0;
  std::string bytes{};
  std::size_t capacity = 16 * kPageBytes;
  Side readers{};
  Side writers{};
  bool endless = false;  // the engine writes to it
  FileRef place{};       // of a named pipe, as if opened with O_PATH
};

// fifo(7). It may block with Call::state set; later attempts then call AwaitOtherEnd, since the name may be gone.
Result OpenNamedPipe(Call& call, const std::shared_ptr<Pipe>& pipe, int flags);
Result AwaitOtherEnd(Call& call, int flags);

// Gives a new process its descriptors 0, 1 and 2. Returns the pipe behind the first, which ends only for a task.
std::shared_ptr<Pipe> OpenStandardStreams(Kernel& kernel, Process& process);

void AddPipeCalls(CallTable& table);

}  // namespace sim::programs
