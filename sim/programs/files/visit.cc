// Shows a disk to a visitor as programs would see it. Unlike a program's read, this changes nothing.
#include <unistd.h>

#include <climits>

#include "sim/programs/capture.h"
#include "sim/programs/files/state.h"

namespace sim::programs {
namespace {

// Only the mirror has the latest writes to a mapping. Collecting them would change the digest.
std::uint64_t NextVisibleData(const files::Inode& file, std::uint64_t offset) {
  if (!file.written_through) return file.cache.NextData(offset);
  const off_t data = lseek(file.mirror.fd(), static_cast<off_t>(offset), SEEK_DATA);
  return data < 0 ? file.size() : static_cast<std::uint64_t>(data);
}

void VisitPages(const files::Inode& file, DiskVisitor& visitor) {
  for (std::uint64_t at = NextVisibleData(file, 0); at < file.size(); at = NextVisibleData(file, at + kPageBytes)) {
    const files::Range page{at, at + kPageBytes};
    visitor.VisitData(at, file.written_through ? file.mirror.Read(page) : file.cache.Read(page));
  }
}

void VisitTree(const std::string& path, const files::Inode& inode, DiskVisitor& visitor) {
  if (!visitor.Visit({path, inode.mode, inode.number, inode.size(), inode.modified, inode.text})) return;
  if (inode.is_regular()) return VisitPages(inode, visitor);
  const std::string folder = path + "/";
  for (const auto& [name, entry] : inode.entries) VisitTree(folder + name, *entry, visitor);
}

// A folder of real files has only the entries that programs have used.
void VisitWritten(const std::string& path, const files::Inode& inode, DiskVisitor& visitor) {
  if (inode.is_regular() && inode.writable() && inode.host_path.empty()) return VisitTree(path, inode, visitor);
  if (!inode.is_folder() || inode.store == files::Store::kGenerated || path.size() > PATH_MAX) return;
  const std::string folder = path + "/";
  for (const auto& [name, entry] : inode.entries) VisitWritten(folder + name, *entry, visitor);
}

}  // namespace

void FileSystem::VisitWrittenFiles(DiskVisitor& visitor) const { VisitWritten("", *state_->root, visitor); }

void FileSystem::VisitDisk(DiskVisitor& visitor) const {
  for (const auto& [path, volume] : state_->volumes) VisitTree(path, *volume, visitor);
}

}  // namespace sim::programs
