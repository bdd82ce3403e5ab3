// The walk from a path to an inode, as in path_resolution(7).
//
// The real kernel never sees a program's path. Links of the host are followed here too, so they lead to simulated
// files.
#pragma once

#include <fcntl.h>

#include <string>
#include <string_view>

#include "sim/programs/files/state.h"

namespace sim::programs::files {

// The treatment of a link that is the last name of a path.
enum class LastLink : std::uint8_t { kFollow, kFollowBeforeSlash, kKeep };

// The end of a walk.
struct Place {
  // 0, or the reason why there is no such file.
  [[nodiscard]] int Missing() const;
  // These throw Errno. For a pipe or a socket, Get throws Unsupported.
  [[nodiscard]] InodeRef Get() const;
  void CheckFree() const;
  [[nodiscard]] bool has_plain_name() const { return !name.empty() && name != "." && name != ".."; }

  int error = 0;  // on the way to the folder
  InodeRef folder{};
  std::string name{};
  InodeRef inode{};  // null: the name is free
  FileRef other{};   // in place of the inode: an open file that has none
  bool ends_in_slash = false;
};

// Without a call, /proc shows no processes.
Place Walk(State& state, Call* call, const InodeRef& start, std::string_view path, LastLink last);
Place Walk(Call& call, int folder, std::string_view path, LastLink last);
// Of `flags`, AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH count.
Place Find(Call& call, int folder, std::string_view path, int flags);
Place Find(Call& call, int folder, Address path, int flags);
// For calls that make or remove the last name. Throws Errno if its folder cannot be reached.
Place FindName(Call& call, int folder, Address path);
Place PlaceOf(File& file);
// The file whose descriptor is the first argument. O_PATH gives EBADF.
Place PlaceOfDescriptor(Call& call);

// name_calls.cc: makes an inode at a free place, with the process's umask. Throws Errno.
InodeRef Create(Call& call, const Place& place, mode_t mode);

}  // namespace sim::programs::files
