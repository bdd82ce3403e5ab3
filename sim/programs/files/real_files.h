// RealFiles: remembers the status and the bytes of real files, for all machines of one run.
//
// Each start of a Python program looks at the same few hundred files. A real call for one of them costs two switches
// between processes (../tracer/inside/README.md), so only the first start makes it. The next run looks again.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "sim/programs/files/inode.h"
#include "sim/programs/root.h"

namespace sim::programs::files {

class RealFiles {
 public:
  static constexpr std::uint64_t kMostBytesOfAFile = 128 << 10, kMostBytes = 16 << 20;

  // The machines that exist at the same time in a thread share one object.
  static std::shared_ptr<RealFiles> OfThisThread();

  RootFile Find(const Root& root, const std::string& path);

  // Reads the open file, unless it is large or there is no room.
  void Keep(const Inode& file, const RealDescriptor& descriptor);
  // Null if the file was not kept.
  [[nodiscard]] const std::string* BytesOf(const Inode& file) const;

 private:
  std::map<std::string, RootFile> found_;  // by real path, as is `bytes_`
  std::map<std::string, std::string> bytes_;
  std::uint64_t room_ = kMostBytes;
};

}  // namespace sim::programs::files
