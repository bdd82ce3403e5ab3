// Capture: receives the packets, logs and disks of one run, for export. It only reads, so the digest stays the same.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "protocols/core/types.h"
#include "sim/programs/machine.h"

namespace sim::programs {

// An empty function is not called. The calls come from the run's thread, also if the run ends with an error.
struct Capture {
  std::uint64_t last_event = UINT64_MAX;
  // Each packet that leaves a machine up to that event, with the true time since 1970. The network may still lose it.
  std::function<void(core::Duration, const Packet&)> packet{};
  // These are called after that event, or at an earlier end of the run: the first two for each machine, then `done`.
  std::function<void(const std::string& node, const std::string& text)> log{};
  std::function<void(const std::string& node, const Machine&)> disk{};
  std::function<void(std::uint64_t events)> done{};
  // Each process that fails in that event, just before its end.
  std::function<void(const std::string& node, const FailingProcess&)> failure{};
};

// A file, folder, symbolic link, named pipe or socket.
struct DiskEntry {
  std::string path;         // absolute, on the node
  std::uint32_t mode = 0;   // type and permissions, as in inode(7)
  std::uint64_t inode = 0;  // equal for hard links
  std::uint64_t size = 0;
  core::Duration modified{};  // since 1970
  std::string target{};       // of a symbolic link
};

class DiskVisitor {
 public:
  // True: visit the entry's data or entries next. Return false for long paths: programs can nest folders at will.
  virtual bool Visit(const DiskEntry& entry) = 0;
  // A part of the last file. The rest is holes.
  virtual void VisitData(std::uint64_t offset, std::string_view bytes) = 0;

 protected:
  ~DiskVisitor() = default;
};

}  // namespace sim::programs
