#include "sim/programs/files/real_files.h"

#include <algorithm>
#include <utility>

namespace sim::programs::files {

std::shared_ptr<RealFiles> RealFiles::OfThisThread() {
  thread_local std::weak_ptr<RealFiles> current;
  std::shared_ptr<RealFiles> files = current.lock();
  if (files == nullptr) current = files = std::make_shared<RealFiles>();
  return files;
}

// A program can ask for any number of absent names, so those are not kept.
RootFile RealFiles::Find(const Root& root, const std::string& path) {
  if (!root.index.empty()) return root.Find(path);
  std::string real_path = root.folder + path;
  if (const auto known = found_.find(real_path); known != found_.end()) return known->second;
  RootFile file = root.Find(path);
  if (file.exists()) found_.emplace(std::move(real_path), file);
  return file;
}

void RealFiles::Keep(const Inode& file, const RealDescriptor& descriptor) {
  if (file.host_size > std::min(kMostBytesOfAFile, room_) || BytesOf(file) != nullptr) return;
  bytes_.emplace(file.host_contents, descriptor.Read({0, file.host_size}));
  room_ -= file.host_size;
}

const std::string* RealFiles::BytesOf(const Inode& file) const {
  const auto kept = bytes_.find(file.host_contents);
  return kept == bytes_.end() ? nullptr : &kept->second;
}

}  // namespace sim::programs::files
