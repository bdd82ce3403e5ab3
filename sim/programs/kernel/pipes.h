// Pipes (pipe(7)), and a command's standard streams, which look like pipes.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

struct Pipe {
  // Ignores the capacity.
  void Append(std::string_view more) {
    if (reader == nullptr) return;
    bytes += more;
    reader->Notify(POLLIN);
  }
  [[nodiscard]] std::size_t room() const { return capacity - std::min(capacity, bytes.size()); }

  std::uint64_t inode = 0;
  std::string bytes{};
  std::size_t capacity = 16 * kPageBytes;
  File* reader = nullptr;
  File* writer = nullptr;
  bool ended = false;  // the writer has closed it
};

// Gives a new process its descriptors 0, 1 and 2. Returns the pipe behind the first, which never ends.
std::shared_ptr<Pipe> OpenStandardStreams(Kernel& kernel, Process& process);

void AddPipeCalls(CallTable& table);

}  // namespace sim::programs
