// Signal-driven input and output: a file with O_ASYNC sends SIGIO to its owner (fcntl(2), "Managing signals").
#pragma once

#include <memory>
#include <vector>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

class FileOwners {
 public:
  // A process, or a process group with a minus sign; 0: none.
  int& OwnerOf(File& file);
  // Sends the signal for each file that got input, or became writable, since the last time.
  void Signal(Kernel& kernel);

 private:
  struct Owned {
    std::weak_ptr<File> file;
    int owner;
    std::uint64_t read_edges;
    bool writable;
  };
  std::vector<Owned> files_;
};

}  // namespace sim::programs
