#include "sim/programs/root.h"

#include <sys/stat.h>

#ifdef __linux__
#include <linux/magic.h>
#include <sys/vfs.h>
#endif

#include <algorithm>
#include <filesystem>

#include "sim/programs/hardware.h"

namespace sim::programs {
namespace {

// The kernel's file systems may also be mounted elsewhere, as in a chroot. /dev itself leads to /dev/shm.
bool BelongsToKernel(const std::string& path, mode_t mode) {
  const auto lies_in = [with_slash = path + "/"](const char* folder) { return with_slash.starts_with(folder); };
  if (lies_in("/proc/") || lies_in("/sys/") || (path.starts_with("/dev/") && !lies_in("/dev/shm/"))) return true;
  if (S_ISLNK(mode)) return false;
#ifdef __linux__
  struct statfs system {};
  if (statfs(path.c_str(), &system) != 0) return false;
  for (const int type : {PROC_SUPER_MAGIC, SYSFS_MAGIC, CGROUP_SUPER_MAGIC, CGROUP2_SUPER_MAGIC, DEVPTS_SUPER_MAGIC,
                         DEBUGFS_MAGIC, TRACEFS_MAGIC}) {
    if (system.f_type == type) return true;
  }
#endif
  return false;
}

RootFile FindRealFile(const std::string& path) {
  struct stat status {};
  if (lstat(path.c_str(), &status) != 0 || BelongsToKernel(path, status.st_mode)) return {};
  if (S_ISDIR(status.st_mode)) return {RootFile::Kind::kFolder};
  if (S_ISREG(status.st_mode)) {
    return {.kind = RootFile::Kind::kRegular,
            .is_executable = (status.st_mode & (S_IXUSR | S_IXGRP | S_IXOTH)) != 0,
            .size = static_cast<std::uint64_t>(status.st_size),
            .modified = status.st_mtime,
            .contents = path};
  }
  std::error_code error;
  const std::string target = std::filesystem::read_symlink(path, error);
  return error ? RootFile{} : RootFile{.kind = RootFile::Kind::kLink, .target = target};
}

RootFile::Listing ListRealFolder(const std::string& path) {
  RootFile::Listing listing;
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator entry(path, error), end; entry != end; entry.increment(error)) {
    const RootFile::Kind kind = entry->is_symlink(ignored)        ? RootFile::Kind::kLink
                                : entry->is_directory(ignored)    ? RootFile::Kind::kFolder
                                : entry->is_regular_file(ignored) ? RootFile::Kind::kRegular
                                                                  : RootFile::Kind::kAbsent;
    if (kind != RootFile::Kind::kAbsent) listing[entry->path().filename()] = kind;
  }
  if (error && error != std::errc::permission_denied) throw CannotRun("cannot list " + path + ": " + error.message());
  return listing;
}

}  // namespace

RootFile Root::Find(const std::string& path) const {
  if (index.empty()) return FindRealFile(folder + path);
  if (const auto known = index.find(path); known != index.end()) return known->second;
  if (!is_packed) return {};
  const auto above = index.find(FolderAbove(path));
  const bool is_ruled_out = above != index.end() && above->second.listing &&
                            !above->second.listing->contains(path.substr(path.rfind('/') + 1));
  return {is_ruled_out ? RootFile::Kind::kAbsent : RootFile::Kind::kUnknown};
}

RootFile::Listing Root::List(const std::string& path) const {
  if (index.empty()) return ListRealFolder(folder + path);
  if (const RootFile listed = Find(path); listed.listing) return *listed.listing;
  RootFile::Listing listing;
  const std::string prefix = PathBelow(path, "");
  for (auto entry = index.upper_bound(prefix); entry != index.end() && entry->first.starts_with(prefix); ++entry) {
    if (entry->second.exists() && entry->first.find('/', prefix.size()) == std::string::npos)
      listing[entry->first.substr(prefix.size())] = entry->second.kind;
  }
  return listing;
}

std::string Root::Resolve(std::string_view path) const {
  return ResolveLinks(path, [this](const std::string& plain) { return Find(plain); });
}

RootFile Root::Follow(std::string_view path) const {
  const std::string resolved = Resolve(path);
  return resolved.empty() ? RootFile{} : Find(resolved);
}

// path_resolution(7).
std::string ResolveLinks(std::string_view path, absl::FunctionRef<RootFile(const std::string&)> find) {
  constexpr int kMostLinks = 40;
  std::string resolved = "/", rest(path);
  for (int links = 0; rest.find_first_not_of('/') != std::string::npos;) {
    const std::size_t begin = rest.find_first_not_of('/'), end = std::min(rest.find('/', begin), rest.size());
    const std::string name = rest.substr(begin, end - begin);
    rest.erase(0, end);
    if (name == "..") resolved = FolderAbove(resolved);
    if (name == "." || name == "..") continue;
    const RootFile file = find(PathBelow(resolved, name));
    if (!file.exists() || (file.kind == RootFile::Kind::kRegular && !rest.empty())) return "";
    if (file.kind != RootFile::Kind::kLink) {
      resolved = PathBelow(resolved, name);
      continue;
    }
    if (++links > kMostLinks) return "";
    if (file.target.starts_with('/')) resolved = "/";
    rest.insert(0, file.target);
  }
  return resolved;
}

}  // namespace sim::programs
