#include "sim/programs/files/host.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <climits>
#include <cstdlib>

namespace sim::programs::files {
namespace {

constexpr std::size_t kMostAbsent = 4096;

bool IsShownType(mode_t mode) { return S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode); }

// The kernel's file systems may also be mounted elsewhere, as in a chroot.
bool BelongsToKernel(const std::string& path, mode_t mode) {
  if (LiesIn(path, "/proc") || LiesIn(path, "/sys") || (LiesIn(path, "/dev") && !LiesIn(path, "/dev/shm"))) return true;
  struct statfs system {};
  if (S_ISLNK(mode) || statfs(path.c_str(), &system) != 0) return false;
  for (const int type : {PROC_SUPER_MAGIC, SYSFS_MAGIC, CGROUP_SUPER_MAGIC, CGROUP2_SUPER_MAGIC, DEVPTS_SUPER_MAGIC,
                         DEBUGFS_MAGIC, TRACEFS_MAGIC}) {
    if (system.f_type == type) return true;
  }
  return false;
}

// The real permissions depend on the umask of the user who made the file.
mode_t ShownMode(mode_t real) {
  if (S_ISLNK(real)) return S_IFLNK | 0777;
  return (real & S_IFMT) | (S_ISDIR(real) || (real & 0111) != 0 ? 0755 : 0644);
}

// Python lists the folder of its script. Files that runs leave there must not change the digest of a replay.
bool IsLeftByRuns(const Inode& folder, std::string_view name) {
  return !folder.installed && (name.ends_with(".seed") || name == "__pycache__");
}

}  // namespace

InodeRef Host::Find(Inode& folder, const std::string& name) {
  const std::string path = (folder.host_path == "/" ? "" : folder.host_path) + "/" + name;
  if (absent_.contains(path) || IsLeftByRuns(folder, name)) return nullptr;
  if (InodeRef found = ShowRealFile(folder, name, path)) return found;
  if (absent_.size() == kMostAbsent) absent_.clear();
  absent_.insert(path);
  return nullptr;
}

int Host::Open(const Inode& file) {
  std::size_t place = 0;
  while (place + 1 < opened_.size() && opened_[place].path != file.host_path) ++place;
  if (opened_[place].path != file.host_path) {
    RealDescriptor descriptor(open(file.host_path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY));
    if (!descriptor && errno == EACCES) return -EACCES;
    if (!descriptor) RealFailure("open " + file.host_path);
    opened_[place] = {file.host_path, std::move(descriptor)};
  }
  for (; place > 0; --place) std::swap(opened_[place], opened_[place - 1]);
  return opened_.front().descriptor.fd();
}

std::string Host::Read(const Inode& file, Range range) {
  range = range.Within({0, file.host_size});
  if (range.empty()) return {};
  if (Open(file) < 0) RealFailure("open " + file.host_path);
  return opened_.front().descriptor.Read(range);
}

void Host::NoteOpened(const Inode& file, const std::string& scenario_folder) {
  if (!scenario_folder.empty() && file.host_path.starts_with(scenario_folder + "/")) loaded.insert(file.host_path);
  for (const std::string_view end : {".jar", ".class", "/lib/modules", ".py", ".pyc", ".zip", ".js", ".mjs", ".cjs",
                                     ".wasm", ".rb", ".pl", ".pm", ".lua", ".sh", ".beam", ".dll"}) {
    if (file.host_path.ends_with(end)) loaded.insert(file.host_path);
  }
}

void Host::NoteMapped(const Inode& file) {
  if (!loaded.contains(file.host_path) && Read(file, {0, kElfMagic.size()}) == kElfMagic) loaded.insert(file.host_path);
}

std::string RealPath(const std::string& path) {
  std::array<char, PATH_MAX> real{};
  return realpath(path.c_str(), real.data()) != nullptr ? real.data() : "";
}

bool IsRealFolder(const std::string& path) {
  struct stat status {};
  return stat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode);
}

InodeRef ShowRealFile(Inode& folder, const std::string& name, const std::string& real_path) {
  struct stat status {};
  if (lstat(real_path.c_str(), &status) != 0) return nullptr;
  if (!IsShownType(status.st_mode) || BelongsToKernel(real_path, status.st_mode)) return nullptr;
  InodeRef inode = MakeReadOnly(Store::kHost, ShownMode(status.st_mode), folder, name);
  inode->host_path = real_path;
  inode->host_size = status.st_size;
  inode->installed = folder.installed || folder.host_path.empty();
  if (inode->is_regular() && inode->installed) {
    const std::chrono::seconds time(std::clamp<time_t>(status.st_mtime, 0, UINT32_MAX));
    inode->accessed = inode->modified = inode->changed = time;
  }
  if (inode->is_link()) {
    std::array<char, PATH_MAX> target{};
    if (readlink(real_path.c_str(), target.data(), target.size() - 1) < 0) return nullptr;
    inode->text = target.data();
  }
  folder.SetEntry(name, inode);
  return inode;
}

std::map<std::string, mode_t> ListRealFolder(const Inode& folder) {
  std::map<std::string, mode_t> types;
  DIR* const stream = opendir(folder.host_path.c_str());
  if (stream == nullptr && errno == EACCES) return types;
  if (stream == nullptr) RealFailure("list " + folder.host_path);
  while (const dirent* entry = readdir(stream)) {
    struct stat status {};
    status.st_mode = DTTOIF(entry->d_type);
    if (entry->d_type == DT_UNKNOWN) fstatat(dirfd(stream), entry->d_name, &status, AT_SYMLINK_NOFOLLOW);
    const std::string name = entry->d_name;
    if (IsShownType(status.st_mode) && name != "." && name != ".." && !IsLeftByRuns(folder, name))
      types[name] = status.st_mode;
  }
  closedir(stream);
  return types;
}

}  // namespace sim::programs::files
