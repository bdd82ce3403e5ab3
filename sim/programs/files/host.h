// Host: the real machine's files, which programs may read. No other model opens a real path, and this one never writes.
//
// It shows regular files, folders and links, but nothing of the real kernel. Owners, numbers and the times of folders
// are replaced. Installed files keep their time, because Python and the JVM check their caches against it.
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>

#include "sim/programs/files/inode.h"

namespace sim::programs::files {

class Host {
 public:
  // Enters the real file of that name into the folder. Null if there is none.
  InodeRef Find(Inode& folder, const std::string& name);
  // A read-only descriptor, or -EACCES. Only the last few stay open.
  int Open(const Inode& file);
  std::string Read(const Inode& file, Range range);

  // Adds the file to `loaded` if it holds code. A file beside the scenario counts too, since a fix may change it.
  void NoteOpened(const Inode& file, const std::string& scenario_folder);
  void NoteMapped(const Inode& file);

  std::set<std::string> loaded;

 private:
  struct Opened {
    std::string path;
    RealDescriptor descriptor;
  };

  std::array<Opened, 8> opened_;  // the most recently used comes first
  std::set<std::string> absent_;
};

inline constexpr std::string_view kElfMagic = "\177ELF";

// Without links. Empty if there is no such file.
std::string RealPath(const std::string& path);
bool IsRealFolder(const std::string& path);
// Enters a real file into any folder, under any name. Null if programs may not see it.
InodeRef ShowRealFile(Inode& folder, const std::string& name, const std::string& real_path);
// The names and types in a real folder.
std::map<std::string, mode_t> ListRealFolder(const Inode& folder);

}  // namespace sim::programs::files
