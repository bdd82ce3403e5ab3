#include "sim/programs/files/walk.h"

#include <unistd.h>

#include <climits>

#include "sim/programs/files/open_file.h"
#include "sim/programs/files/overlay.h"
#include "sim/programs/files/proc.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::files {
namespace {

struct Walker {
  Place From(const InodeRef& start, std::string_view path, LastLink last) {
    if (path.empty()) return {ENOENT};
    Place place;
    place.folder = place.inode = path.front() == '/' ? state.root : start;
    const bool slash = path.back() == '/';
    const bool follows_last = last == LastLink::kFollow || (last == LastLink::kFollowBeforeSlash && slash);
    const std::vector<std::string> names = Split(path, "/");
    for (const std::string& name : names) {
      place.ends_in_slash = true;
      if (const int error = place.Missing()) return {error};
      if (const int error = place.inode->Denies(X_OK)) return {error};
      if (name.size() > NAME_MAX) return {ENAMETOOLONG};
      place = {0, place.inode, name, Child(place.inode, name)};
      if (place.inode && place.inode->is_link() && (follows_last || &name != &names.back())) place = Follow(place);
    }
    if (slash) place.ends_in_slash = true;
    return place;
  }

  Place Follow(const Place& link) {
    if (--links_left < 0) return {ELOOP};
    if (const FileRef file = link.inode->leads_to.lock()) return PlaceOf(*file);
    Place place = From(link.folder, link.inode->text, LastLink::kFollow);
    if (place.Missing() == ENOENT && call != nullptr) ExplainBrokenLink(*link.inode);
    return place;
  }

  // A program sees the scenario's folder in another place, so a link that leaves it may lead nowhere.
  void ExplainBrokenLink(const Inode& link) {
    if (!state.host.HasRealTarget(link)) return;
    state.broken_link = "the symbolic link " + link.host_path.substr(kScenarioFolder.size() + 1) + " leads to " +
                        link.text +
                        ", outside the scenario's folder; name its target by an absolute path, or move it inside";
    call->context.limit = state.broken_link;
  }

  InodeRef Child(const InodeRef& folder, const std::string& name) {
    if (name == ".") return folder;
    if (name == "..") return folder == state.root ? folder : folder->parent.lock();
    if (const auto entry = folder->entries.find(name); entry != folder->entries.end()) {
      entry->second->parent = folder;
      entry->second->name = name;
      return entry->second;
    }
    if (folder->list != nullptr && call != nullptr) return ListProc(*call, *folder, name)[name];
    return folder->host_path.empty() ? nullptr : FindRealFile(state, *folder, name);
  }

  State& state;
  Call* call;
  int links_left = 40;
};

Place StartOfWalk(Call& call, int folder) {
  File* const file = folder == AT_FDCWD ? call.process.folder.get() : call.process.Find(folder);
  return file == nullptr ? Place{EBADF} : PlaceOf(*file);
}

}  // namespace

int Place::Missing() const {
  if (error != 0) return error;
  if (!inode && !other) return ENOENT;
  return ends_in_slash && (other || !inode->is_folder()) ? ENOTDIR : 0;
}

InodeRef Place::Get() const {
  if (const int missing = Missing()) throw Errno{missing};
  if (other) throw Unsupported("uses " + other->Name() + " as a file with a name");
  return inode;
}

void Place::CheckFree() const {
  if (error != 0) throw Errno{error};
  if (inode || other) throw Errno{EEXIST};
  if (const int denied = folder->Denies(W_OK)) throw Errno{denied};
  if (folder->links == 0) throw Errno{ENOENT};
}

Place Walk(State& state, Call* call, const InodeRef& start, std::string_view path, LastLink last) {
  return Walker{state, call}.From(start, path, last);
}

Place Walk(Call& call, int folder, std::string_view path, LastLink last) {
  call.path = path;
  const Place start = path.empty() || path.front() == '/' ? Place{} : StartOfWalk(call, folder);
  if (start.error != 0) return {start.error};
  if (start.other) return {ENOTDIR};
  return Walk(StateOf(call), &call, start.inode, path, last);
}

Place Find(Call& call, int folder, std::string_view path, int flags) {
  if (path.empty() && (flags & AT_EMPTY_PATH) != 0) return StartOfWalk(call, folder);
  return Walk(call, folder, path,
              (flags & AT_SYMLINK_NOFOLLOW) != 0 ? LastLink::kFollowBeforeSlash : LastLink::kFollow);
}

Place Find(Call& call, int folder, Address path, int flags) {
  return Find(call, folder, call.memory().Text(path), flags);
}

Place FindName(Call& call, int folder, Address path) {
  Place place = Walk(call, folder, call.memory().Text(path), LastLink::kKeep);
  if (place.error != 0) throw Errno{place.error};
  return place;
}

Place PlaceOf(File& file) {
  if (const auto* open = dynamic_cast<OpenFile*>(&file)) return {.inode = open->inode};
  return {.other = file.shared_from_this()};
}

Place PlaceOfDescriptor(Call& call) {
  File& file = call.FileAt(0);
  return (file.flags & O_PATH) != 0 ? Place{EBADF} : PlaceOf(file);
}

}  // namespace sim::programs::files
