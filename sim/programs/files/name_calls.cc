// The directory operations: calls that make, remove and move names. Each is one atomic operation of the journal.
#include <unistd.h>

#include <cstdio>

#include "sim/programs/files/overlay.h"
#include "sim/programs/files/walk.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::files {
namespace {

constexpr std::uint32_t kMostLinks = 65'000;  // link(2), for ext4

std::string PathOfName(const Place& place) { return place.folder->Path() + "/" + place.name; }

void AddName(State& state, const Place& place, const InodeRef& inode) {
  state.disk.SetNames("creation", {{place.folder, place.name, inode}});
  state.watchers.EntryChanged(*place.folder, place.name, *inode, IN_CREATE);
  state.Report(*inode, {Action::kCreated, PathOfName(place)});
}

Result MakeFolder(Call& call, int folder, Address path, mode_t mode) {
  Create(call, FindName(call, folder, path), S_IFDIR | (mode & (ACCESSPERMS | S_ISVTX)));
  return 0;
}

Result MakeNode(Call& call, int folder, Address path, mode_t mode) {
  if ((mode & S_IFMT) == 0) mode |= S_IFREG;
  if (S_ISCHR(mode) || S_ISBLK(mode) || S_ISDIR(mode)) return -EPERM;
  if (!S_ISREG(mode) && !S_ISFIFO(mode) && !S_ISSOCK(mode)) return -EINVAL;
  Create(call, FindName(call, folder, path), mode & (S_IFMT | ALLPERMS));
  return 0;
}

Result MakeSymbolicLink(Call& call, int folder, Address path) {
  const std::string target = call.memory().Text(call[0]);
  if (target.empty()) return -ENOENT;
  Create(call, FindName(call, folder, path), S_IFLNK | 0777)->text = target;
  return 0;
}

Result MakeHardLink(Call& call, int from_folder, Address from, int to_folder, Address to, int flags) {
  if ((flags & ~(AT_SYMLINK_FOLLOW | AT_EMPTY_PATH)) != 0) return -EINVAL;
  if ((flags & AT_SYMLINK_FOLLOW) == 0) flags |= AT_SYMLINK_NOFOLLOW;
  const InodeRef inode = Find(call, from_folder, from, flags).Get();
  const Place place = FindName(call, to_folder, to);
  place.CheckFree();
  if (place.ends_in_slash) return -ENOENT;
  if (inode->store != place.folder->store) return -EXDEV;
  if (inode->is_folder()) return -EPERM;
  if (inode->links == kMostLinks) return -EMLINK;
  if (place.folder->entries.size() >= kMostInodes) return -ENOSPC;
  if (inode->links == 0 && !std::exchange(inode->linkable, false)) return -ENOENT;
  StateOf(call).watchers.Tell(*inode, IN_ATTRIB);
  AddName(StateOf(call), place, inode);
  return 0;
}

void CheckRemovable(const Place& place) {
  if (place.folder->store == Store::kHost) throw Errno{EROFS};
  const InodeRef inode = place.Get();
  if (const int error = place.folder->Denies(W_OK)) throw Errno{error};
  if (inode->store != place.folder->store) throw Errno{EBUSY};  // a mount point
}

void TellOfRemoval(Watchers& watchers, const Inode& inode) {
  if (!inode.is_folder()) watchers.Tell(inode, IN_ATTRIB);
  if (inode.links == 0) watchers.Tell(inode, IN_DELETE_SELF);
}

Result RemoveName(State& state, const Place& place) {
  state.disk.SetNames("removal", {{place.folder, place.name, nullptr}});
  TellOfRemoval(state.watchers, *place.inode);
  state.watchers.EntryChanged(*place.folder, place.name, *place.inode, IN_DELETE);
  state.Report(*place.inode, {Action::kRemoved, PathOfName(place)});
  return 0;
}

Result RemoveFile(Call& call, int folder, Address path) {
  const Place place = FindName(call, folder, path);
  if (!place.has_plain_name()) return -EISDIR;
  CheckRemovable(place);
  return place.inode->is_folder() ? -EISDIR : RemoveName(StateOf(call), place);
}

Result RemoveFolder(Call& call, int folder, Address path) {
  const Place place = FindName(call, folder, path);
  if (place.name.empty()) return -EBUSY;
  if (!place.has_plain_name()) return place.name == "." ? -EINVAL : -ENOTEMPTY;
  CheckRemovable(place);
  if (!place.inode->is_folder()) return -ENOTDIR;
  CopyUp(StateOf(call), *place.inode);
  return place.inode->entries.empty() ? RemoveName(StateOf(call), place) : -ENOTEMPTY;
}

Result RemoveAt(Call& call) {
  if (call.Int(2) == AT_REMOVEDIR) return RemoveFolder(call, call.Int(0), call[1]);
  return call.Int(2) == 0 ? RemoveFile(call, call.Int(0), call[1]) : -EINVAL;
}

bool Encloses(const InodeRef& outer, InodeRef folder) {
  while (folder && folder != outer) folder = folder->parent.lock();
  return folder != nullptr;
}

Result CheckRename(const Place& from, const Place& to, int flags) {
  const bool exchanges = flags == RENAME_EXCHANGE;
  if (from.folder->store != to.folder->store) return -EXDEV;
  if (!from.has_plain_name() || !to.has_plain_name()) return -EBUSY;
  CheckRemovable(from);
  if (to.inode && flags == RENAME_NOREPLACE) return -EEXIST;
  if (!to.inode && exchanges) return -ENOENT;
  if (to.ends_in_slash && !exchanges && !from.inode->is_folder()) return -ENOTDIR;
  if (Encloses(from.inode, to.folder)) return -EINVAL;
  if (!to.inode) {
    to.CheckFree();
    return 0;
  }
  if (Encloses(to.inode, from.folder)) return exchanges ? -EINVAL : -ENOTEMPTY;
  CheckRemovable(to);
  if (exchanges || from.inode == to.inode) return 0;
  if (from.inode->is_folder() != to.inode->is_folder()) return to.inode->is_folder() ? -EISDIR : -ENOTDIR;
  return to.inode->entries.empty() ? 0 : -ENOTEMPTY;
}

void TellOfMove(Watchers& watchers, const Place& from, const Place& to) {
  watchers.EntryChanged(*from.folder, from.name, *from.inode, IN_MOVED_FROM);
  watchers.EntryChanged(*to.folder, to.name, *from.inode, IN_MOVED_TO);
  watchers.Tell(*from.inode, IN_MOVE_SELF);
}

// The files that were opened by this link follow it to its new name.
void MoveHardLink(Inode& file, const std::shared_ptr<HardLink>& link, const Place& to) {
  if (!link) return;
  *link = {to.folder, to.name};
  file.hard_links.at({to.folder->number, to.name}) = link;
}

Result Rename(Call& call, int from_folder, Address from_path, int to_folder, Address to_path, int flags) {
  const bool exchanges = flags == RENAME_EXCHANGE;
  if (flags != 0 && flags != RENAME_NOREPLACE && !exchanges) return -EINVAL;
  const Place from = FindName(call, from_folder, from_path);
  const Place to = FindName(call, to_folder, to_path);
  State& state = StateOf(call);
  if (to.inode && to.inode->is_folder() && to.inode->is_of_checkout && flags == 0) CopyUp(state, *to.inode);
  if (const Result error = CheckRename(from, to, flags)) return error;
  if (from.inode == to.inode) return 0;
  const bool replaces = to.inode && !exchanges;
  if (replaces) {
    state.cache.Collect(*from.inode);
    state.disk.NoteReplacement(*from.inode);
  }
  const auto link = from.inode->LinkAt(from.folder, from.name);
  const auto other_link = exchanges ? to.inode->LinkAt(to.folder, to.name) : nullptr;
  state.disk.SetNames("rename",
                      {{from.folder, from.name, exchanges ? to.inode : nullptr}, {to.folder, to.name, from.inode}});
  MoveHardLink(*from.inode, link, to);
  if (exchanges) MoveHardLink(*to.inode, other_link, from);
  TellOfMove(state.watchers, from, to);
  if (exchanges) TellOfMove(state.watchers, to, from);
  if (replaces) TellOfRemoval(state.watchers, *to.inode);
  state.Report(*from.inode, {.action = Action::kRenamed, .path = PathOfName(to), .old_path = PathOfName(from)});
  return 0;
}

}  // namespace

InodeRef Create(Call& call, const Place& place, mode_t mode) {
  State& state = StateOf(call);
  place.CheckFree();
  if (place.ends_in_slash && !S_ISDIR(mode)) throw Errno{ENOENT};
  // A new folder needs a block. An empty file needs none, so even a full disk accepts it.
  if (S_ISDIR(mode) && !state.cache.HasSpace(*place.folder, kPageBytes)) throw Errno{ENOSPC};
  InodeRef inode = state.MakeInode(place.folder->store, S_ISLNK(mode) ? mode : mode & ~call.process.umask);
  AddName(state, place, inode);
  return inode;
}

void AddNameCalls(CallTable& table) {
  table[SYS_mkdir] = [](Call& call) { return MakeFolder(call, AT_FDCWD, call[0], call[1]); };
  table[SYS_mkdirat] = [](Call& call) { return MakeFolder(call, call.Int(0), call[1], call[2]); };
  table[SYS_mknod] = [](Call& call) { return MakeNode(call, AT_FDCWD, call[0], call[1]); };
  table[SYS_mknodat] = [](Call& call) { return MakeNode(call, call.Int(0), call[1], call[2]); };
  table[SYS_symlink] = [](Call& call) { return MakeSymbolicLink(call, AT_FDCWD, call[1]); };
  table[SYS_symlinkat] = [](Call& call) { return MakeSymbolicLink(call, call.Int(1), call[2]); };
  table[SYS_link] = [](Call& call) { return MakeHardLink(call, AT_FDCWD, call[0], AT_FDCWD, call[1], 0); };
  table[SYS_linkat] = [](Call& call) {
    return MakeHardLink(call, call.Int(0), call[1], call.Int(2), call[3], call.Int(4));
  };
  table[SYS_unlink] = [](Call& call) { return RemoveFile(call, AT_FDCWD, call[0]); };
  table[SYS_rmdir] = [](Call& call) { return RemoveFolder(call, AT_FDCWD, call[0]); };
  table[SYS_unlinkat] = RemoveAt;
  table[SYS_rename] = [](Call& call) { return Rename(call, AT_FDCWD, call[0], AT_FDCWD, call[1], 0); };
  table[SYS_renameat] = [](Call& call) { return Rename(call, call.Int(0), call[1], call.Int(2), call[3], 0); };
  table[SYS_renameat2] = [](Call& call) {
    return Rename(call, call.Int(0), call[1], call.Int(2), call[3], call.Int(4));
  };
}

}  // namespace sim::programs::files
