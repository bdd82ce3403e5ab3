// The calls that open files, list folders and change the working directory.
#include <dirent.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <span>

#include "sim/programs/files/open_file.h"
#include "sim/programs/files/overlay.h"
#include "sim/programs/files/proc.h"
#include "sim/programs/files/walk.h"
#include "sim/programs/kernel/kernel.h"

namespace sim::programs::files {
namespace {

constexpr int kLargeFile = 0100000;  // the kernel's O_LARGEFILE; the C library defines it as 0
constexpr int kUnnamed = O_TMPFILE & ~O_DIRECTORY;
constexpr int kLastingFlags =
    O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC | O_ASYNC | O_DIRECT | O_TMPFILE | O_NOFOLLOW | O_NOATIME | O_PATH;

// The models do not see munmap, so they look for unused mirrors when these become scarce.
void CloseUnusedMirrors(Call& call) {
  std::set<std::uint64_t> mapped;
  for (const auto& process : call.kernel.processes) {
    if (process->threads.empty()) continue;
    for (const Mapping& mapping : process->threads.front()->cpu->Mappings()) {
      if (StateOf(call).cache.FileOf(mapping)) mapped.insert(mapping.inode);
    }
  }
  StateOf(call).cache.KeepMirrors(mapped);
}

Result InstallOpenFile(Call& call, const InodeRef& inode, int flags) {
  State& state = StateOf(call);
  if (inode->writable() && state.cache.has_many_mirrors()) CloseUnusedMirrors(call);
  const int lasting = (flags & kLastingFlags) | ((flags & O_PATH) != 0 ? 0 : kLargeFile);
  return call.process.Install(std::make_shared<OpenFile>(state, inode, lasting), flags);
}

// Through /proc/self/fd, as for /dev/stdout. Unlike on Linux, both descriptors share their flags.
Result ReopenPipe(Call& call, const FileRef& file, int flags) {
  if (file->Name().starts_with("socket:") || file->Name().starts_with("anon_inode:")) return -ENXIO;
  const int access = flags & (O_ACCMODE | O_PATH);
  if ((access == O_RDONLY && !Reads(*file)) || (access == O_WRONLY && !Writes(*file))) {
    call.Refuse("the other end of a pipe");
  }
  return call.process.Install(file, flags);
}

Result OpenUnnamed(Call& call, const InodeRef& folder, int flags, mode_t mode) {
  if (const int error = folder->Denies(W_OK | X_OK)) return -error;
  const InodeRef inode = StateOf(call).MakeInode(folder->store, mode & ~call.process.umask);
  inode->parent = folder;
  inode->name = "#" + std::to_string(inode->number);
  inode->linkable = (flags & O_EXCL) == 0;
  return InstallOpenFile(call, inode, flags);
}

std::shared_ptr<Pipe> PipeOf(State& state, const InodeRef& inode) {
  if (!inode->pipe.expired()) return inode->pipe.lock();
  auto pipe = std::make_shared<Pipe>(Pipe{.place = std::make_shared<OpenFile>(state, inode, O_PATH)});
  inode->pipe = pipe;
  return pipe;
}

Result OpenExisting(Call& call, const InodeRef& inode, int flags) {
  const bool reads = (flags & O_ACCMODE) != O_WRONLY;
  const bool writes = (flags & (O_ACCMODE | O_TRUNC)) != O_RDONLY;
  if (inode->is_link()) return -ELOOP;
  if (inode->is_folder() && (writes || (flags & O_CREAT) != 0)) return -EISDIR;
  if (const int error = inode->Denies((reads ? R_OK : 0) | (writes ? W_OK : 0))) return -error;
  if (S_ISSOCK(inode->mode)) return -ENXIO;
  if (S_ISFIFO(inode->mode)) return OpenNamedPipe(call, PipeOf(StateOf(call), inode), flags);
  if (inode->is_regular() && !inode->host_path.empty()) {
    StateOf(call).host.NoteOpened(*inode);
    if (!StateOf(call).host.MayRead(*inode)) return -EACCES;
  }
  if (writes) CopyUp(StateOf(call), *inode);
  const Result fd = InstallOpenFile(call, inode, flags);
  if (fd < 0 || !inode->is_regular() || (flags & O_TRUNC) == 0) return fd;
  const Result error = Truncate(call, *inode, 0);
  if (error != 0) call.process.Close(static_cast<int>(fd));
  return error != 0 ? error : fd;
}

Result Open(Call& call, int folder, Address path, int flags, mode_t permissions) {
  if (call.state) return AwaitOtherEnd(call, flags);
  if ((flags & O_PATH) != 0) flags &= O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW;
  const bool creates = (flags & O_CREAT) != 0;
  const bool exclusive = creates && (flags & O_EXCL) != 0;
  const bool wants_folder = (flags & O_DIRECTORY) != 0;
  const mode_t mode = S_IFREG | (permissions & ALLPERMS);
  if (creates && wants_folder) return -EINVAL;
  if ((flags & kUnnamed) != 0 && (!wants_folder || (flags & O_ACCMODE) == O_RDONLY)) return -EINVAL;

  Place place = Find(call, folder, path, exclusive || (flags & O_NOFOLLOW) != 0 ? AT_SYMLINK_NOFOLLOW : 0);
  if (place.error != 0) return -place.error;
  if (creates && place.ends_in_slash) return -EISDIR;
  if (exclusive || (creates && place.Missing() != 0)) return InstallOpenFile(call, Create(call, place, mode), flags);
  if (wants_folder) place.ends_in_slash = true;
  if (const int error = place.Missing()) return -error;
  if (place.other) return ReopenPipe(call, place.other, flags);
  if ((flags & O_PATH) != 0) return InstallOpenFile(call, place.inode, flags);
  if ((flags & kUnnamed) != 0) return OpenUnnamed(call, place.inode, flags, mode);
  return OpenExisting(call, place.inode, flags);
}

Result MakeMemoryFile(Call& call) {
  const std::string name = "memfd:" + call.memory().Text(call[0]);
  const int flags = call.Int(1);
  if (name.size() > NAME_MAX || (flags & ~(MFD_CLOEXEC | MFD_ALLOW_SEALING)) != 0) return -EINVAL;
  const InodeRef inode = StateOf(call).MakeInode(Store::kMemory, S_IFREG | 0777);
  inode->name = name;
  if ((flags & MFD_ALLOW_SEALING) != 0) inode->seals = 0;
  return InstallOpenFile(call, inode, O_RDWR | ((flags & MFD_CLOEXEC) != 0 ? O_CLOEXEC : 0));
}

// readdir(3) promises no order. ext4 sorts by a hash of the name, whose seed belongs to the file system.
void ShuffleListing(State& state, std::span<OpenFile::Listed> entries) {
  if (!state.hash_seed) state.hash_seed = state.context.hardware.Draw(Topic::kListing, UINT64_MAX);
  std::ranges::stable_sort(entries, {}, [&](const OpenFile::Listed& entry) {
    core::Fingerprint hash;
    hash.Mix(*state.hash_seed);
    hash.MixBytes(entry.name);
    return hash.Finished().low;
  });
}

std::vector<OpenFile::Listed> ListFolder(Call& call, Inode& folder) {
  Entries known = ListProc(call, folder);
  known.insert(folder.entries.begin(), folder.entries.end());
  std::map<std::string, mode_t> modes;
  if (!folder.host_path.empty()) modes = StateOf(call).host.List(folder);
  for (const std::string& name : folder.copied_names) modes.erase(name);
  for (const auto& [name, inode] : known) modes[name] = inode->mode;
  const InodeRef parent = folder.parent.lock();
  std::vector<OpenFile::Listed> listing;
  listing.push_back({".", folder.number, S_IFDIR});
  listing.push_back({"..", parent ? parent->number : folder.number, S_IFDIR});
  for (const auto& [name, mode] : modes) {
    const auto entry = known.find(name);
    listing.push_back({name, entry == known.end() ? NumberAt(folder, name) : entry->second->number, mode});
  }
  if (folder.writable() && !call.context.settings.sorts_listings)
    ShuffleListing(StateOf(call), std::span(listing).subspan(2));
  return listing;
}

// getdents(2). The older call has the type in the record's last byte.
std::string EncodeEntry(const Call& call, const OpenFile::Listed& entry, std::uint64_t next) {
  dirent64 header{};
  header.d_ino = entry.number;
  header.d_off = static_cast<off_t>(next);
  header.d_reclen = (offsetof(dirent64, d_name) + entry.name.size() + 8) / 8 * 8;
  std::string record(reinterpret_cast<const char*>(&header), offsetof(dirent64, d_type));
  record.append(entry.name).resize(header.d_reclen - 1);
  const std::size_t type_at = call.number == SYS_getdents ? record.size() : offsetof(dirent64, d_type);
  return record.insert(type_at, 1, static_cast<char>(IFTODT(entry.mode)));
}

Result ReadEntries(Call& call) {
  OpenFile& file = OpenFileAt(call, 0, ENOTDIR);
  if (!file.inode->is_folder()) return -ENOTDIR;
  if (file.inode->links == 0) return -ENOENT;
  if (file.position == 0 || file.listing.empty()) file.listing = ListFolder(call, *file.inode);
  std::string bytes;
  std::uint64_t next = file.position;
  for (; next < file.listing.size(); ++next) {
    const std::string record = EncodeEntry(call, file.listing[next], next + 1);
    if (bytes.size() + record.size() > static_cast<std::uint32_t>(call[2])) break;
    bytes += record;
  }
  if (bytes.empty()) return next < file.listing.size() ? -EINVAL : 0;
  call.memory().Write(call[1], bytes);
  file.position = next;
  return std::ssize(bytes);
}

Result ChangeFolder(Call& call, Place place) {
  place.ends_in_slash = true;
  if (const int error = place.Get()->Denies(X_OK)) return -error;
  call.process.folder = std::make_shared<OpenFile>(StateOf(call), place.inode, O_PATH);
  return 0;
}

Result GetFolder(Call& call) {
  const InodeRef folder = PlaceOf(*call.process.folder).Get();
  if (folder->links == 0) return -ENOENT;
  const std::string path = folder->Path() + '\0';
  if (path.size() > call[1]) return -ERANGE;
  call.memory().Write(call[0], path);
  return std::ssize(path);
}

}  // namespace

void AddOpenCalls(CallTable& table) {
  table[SYS_open] = [](Call& call) { return Open(call, AT_FDCWD, call[0], call.Int(1), call[2]); };
  table[SYS_openat] = [](Call& call) { return Open(call, call.Int(0), call[1], call.Int(2), call[3]); };
  table[SYS_creat] = [](Call& call) { return Open(call, AT_FDCWD, call[0], O_CREAT | O_WRONLY | O_TRUNC, call[1]); };
  table[SYS_openat2] = [](Call&) -> Result { return -ENOSYS; };  // as before Linux 5.6
  table[SYS_name_to_handle_at] = [](Call&) -> Result { return -EOPNOTSUPP; };
  table[SYS_memfd_create] = MakeMemoryFile;
  table[SYS_getdents] = table[SYS_getdents64] = ReadEntries;
  table[SYS_chdir] = [](Call& call) { return ChangeFolder(call, Find(call, AT_FDCWD, call[0], 0)); };
  table[SYS_fchdir] = [](Call& call) { return ChangeFolder(call, PlaceOf(call.FileAt(0))); };
  table[SYS_getcwd] = GetFolder;
  table[SYS_umask] = [](Call& call) -> Result { return std::exchange(call.process.umask, call[0] & ACCESSPERMS); };
  table[SYS_flock] = [](Call& call) {
    return StateOf(call).locks.Flock(call, OpenFileAt(call, 0, EINVAL), call.Int(1));
  };
}

}  // namespace sim::programs::files
