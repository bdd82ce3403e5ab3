// Watchers: the instances of inotify(7), which hear about the use of files.
#pragma once

#include <sys/inotify.h>

#include <string_view>
#include <vector>

#include "sim/programs/files/inode.h"

namespace sim::programs::files {

class Inotify;

struct Watchers {
  // Tells the watchers of the inode, and those of its folder.
  void Used(const Inode& inode, std::uint32_t event);
  // Tells the watchers of the folder.
  void EntryChanged(const Inode& folder, std::string_view name, const Inode& inode, std::uint32_t event);
  // Tells the watchers of the inode.
  void Tell(const Inode& inode, std::uint32_t event, std::string_view name = {});

  std::vector<Inotify*> instances;
  std::uint32_t renames = 0;
};

}  // namespace sim::programs::files
