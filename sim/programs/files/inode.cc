#include "sim/programs/files/inode.h"

#include <fcntl.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <system_error>

#include "sim/programs/machine.h"

namespace sim::programs::files {
namespace {

timespec TimespecOf(Duration time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  return {seconds.count(), (time - seconds).count()};
}

void DropHardLink(Inode& file, const Inode& folder, const std::string& entry) {
  const auto dropped = file.hard_links.extract({folder.number, entry});
  if (!dropped) return;
  if (dropped.mapped().use_count() > 1) dropped.mapped()->removed_path = folder.PathOfEntry(entry);
  if (file.LinkAt(file.parent.lock(), file.name)) return;
  for (const auto& [place, link] : file.hard_links) {
    const InodeRef other = link->folder.lock();
    if (!other || other->links == 0) continue;  // a power failure has undone that folder
    file.parent = other;
    file.name = link->name;
    return;
  }
}

}  // namespace

RealDescriptor::~RealDescriptor() {
  if (fd_ >= 0) close(fd_);
}

std::string RealDescriptor::Read(Range range) const {
  std::string bytes(range.size(), '\0');
  const ssize_t count = TEMP_FAILURE_RETRY(pread(fd_, bytes.data(), bytes.size(), static_cast<off_t>(range.begin)));
  if (count < 0) RealFailure("read a file");
  bytes.resize(count);
  return bytes;
}

void RealFailure(std::string_view action) {
  const std::string reason = std::generic_category().message(errno);
  throw CannotRun("cannot " + std::string(action) + ": " + reason);
}

Inode::Inode(Store in_store, mode_t with_mode, std::uint64_t with_number, Usage* of_store)
    : store(in_store), mode(with_mode), number(with_number), usage(of_store), seals(F_SEAL_SEAL) {
  if (usage != nullptr) ++usage->inodes;
}

Inode::~Inode() {
  if (usage != nullptr) {
    --usage->inodes;
    usage->space -= charged;
    usage->dirty_bytes -= stored.dirty_bytes;
  }
  // A program can nest folders too deeply for a recursion.
  std::vector<InodeRef> below;
  for (auto& entry : entries) below.push_back(std::move(entry.second));
  while (!below.empty()) {
    const InodeRef last = std::move(below.back());
    below.pop_back();
    if (last.use_count() != 1) continue;
    for (auto& entry : last->entries) below.push_back(std::move(entry.second));
  }
}

std::uint64_t Inode::size() const {
  if (is_folder()) return kPageBytes;
  if (is_link()) return text.size();
  return host_path.empty() ? cache.size() : host_size;
}

int Inode::Denies(int access) const {
  if ((access & W_OK) != 0 && store == Store::kHost) return EROFS;
  const mode_t granted = writable() ? mode >> 6 : mode;  // the user owns all that is writable, and root the rest
  return (access & ~granted) != 0 ? EACCES : 0;
}

struct stat Inode::Status() const {
  struct stat status {};
  status.st_dev = makedev(0, static_cast<unsigned>(store));
  status.st_ino = number;
  status.st_mode = mode;
  status.st_nlink = 1;  // for a folder, this tells find(1) that the number of subfolders is unknown
  if (writable()) status.st_nlink = is_folder() && links > 0 && !is_of_checkout ? 2 + subfolders : links;
  status.st_uid = status.st_gid = writable() || task != 0 ? kUser : 0;
  if (device != Device::kNone) status.st_rdev = makedev(1, static_cast<unsigned>(device));
  status.st_size = static_cast<off_t>(size());
  status.st_blksize = kPageBytes;
  const std::uint64_t space =
      has_pages() || (is_link() && writable()) ? cache.space() : Range{0, size()}.WholePages().end;
  status.st_blocks = static_cast<blkcnt_t>(space / kSectorBytes);
  status.st_atim = TimespecOf(accessed);
  status.st_mtim = TimespecOf(modified);
  status.st_ctim = TimespecOf(changed);
  return status;
}

std::string Inode::Path() const {
  std::string path = "/" + name;
  for (InodeRef above = parent.lock(); above && !above->name.empty(); above = above->parent.lock()) {
    path.insert(0, "/" + above->name);
  }
  return path;
}

std::string Inode::PathOfEntry(const std::string& entry) const { return (name.empty() ? "" : Path()) + "/" + entry; }

std::shared_ptr<HardLink> Inode::LinkAt(const InodeRef& folder, const std::string& entry) const {
  const auto found = folder ? hard_links.find({folder->number, entry}) : hard_links.end();
  return found == hard_links.end() ? nullptr : found->second;
}

InodeRef Inode::SetEntry(const std::string& entry, const InodeRef& inode) {
  InodeRef before = std::exchange(entries[entry], inode);
  if (before) {
    --before->links;
    if (before->is_folder()) --subfolders;
    DropHardLink(*before, *this, entry);
  }
  if (inode) {
    ++inode->links;
    if (inode->is_folder()) ++subfolders;
    inode->parent = weak_from_this();
    inode->name = entry;
    if (inode->tracks_links)
      inode->hard_links[{number, entry}] = std::make_shared<HardLink>(HardLink{inode->parent, entry});
  } else {
    entries.erase(entry);
  }
  return before;
}

void Inode::Charge() {
  if (usage != nullptr) usage->space += cache.space() - charged;
  charged = cache.space();
}

std::uint64_t NumberAt(const Inode& folder, std::string_view name) {
  core::Fingerprint place;
  place.Mix(folder.number);
  place.MixBytes(name);
  return place.Finished().low >> 12 | std::uint64_t{1} << 52;  // JavaScript's numbers have 53 bits
}

InodeRef MakeReadOnly(Store store, mode_t mode, const Inode& folder, std::string_view name) {
  return std::make_shared<Inode>(store, mode, NumberAt(folder, name), nullptr);
}

std::vector<std::string> Split(std::string_view text, std::string_view separators) {
  std::vector<std::string> parts;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_of(separators, begin), text.size());
    if (end > begin) parts.emplace_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return parts;
}

std::string FromNodeFolder(const std::string& path) {
  return path.size() > kNodeFolder.size() && LiesIn(path, kNodeFolder) ? path.substr(kNodeFolder.size() + 1) : path;
}

bool LiesIn(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

}  // namespace sim::programs::files
