#include "sim/programs/files/page_cache.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

namespace sim::programs::files {
namespace {

constexpr std::uint64_t kComparedAtOnce = 16 * kPageBytes;

void ApplyToMirror(const RealDescriptor& mirror, const Change& change) {
  const auto begin = static_cast<off_t>(change.range.begin);
  const auto size = static_cast<off_t>(change.range.size());
  bool done = true;
  if (change.kind == Change::Kind::kWrite) {
    done = pwrite(mirror.fd(), change.bytes.data(), size, begin) == size;
  } else if (change.kind == Change::Kind::kResize) {
    done = ftruncate(mirror.fd(), begin) == 0;
  } else if (change.kind == Change::Kind::kPunch) {
    done = fallocate(mirror.fd(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, begin, size) == 0;
  }
  if (!done) RealFailure("hold a mapped file in memory");
}

void MakeMirror(Inode& file) {
  const Pages& pages = file.cache;
  file.mirror = RealDescriptor(memfd_create("file", MFD_CLOEXEC));
  if (!file.mirror) RealFailure("use memfd_create");
  ApplyToMirror(file.mirror, Change::Resize(pages.size()));
  for (std::uint64_t at = pages.NextData(0); at < pages.size(); at = pages.NextData(at + kPageBytes)) {
    ApplyToMirror(file.mirror, Change::Write(at, pages.Read({at, at + kPageBytes})));
  }
  struct stat status {};
  if (fstat(file.mirror.fd(), &status) != 0) RealFailure("examine a memfd");
  file.mirror_inode = status.st_ino;
}

}  // namespace

std::string PageCache::Read(Inode& file, Range range) {
  Collect(file, range);
  return file.cache.Read(range);
}

void PageCache::Apply(Inode& file, const Change& change) {
  Collect(file, change.range);
  if (file.mirror) ApplyToMirror(file.mirror, change);
  Keep(file, change);
}

bool PageCache::HasSpace(const Inode& inode, std::uint64_t bytes) {
  const std::uint64_t size = context_.settings.disk_bytes;
  if (bytes == 0) return true;
  if (inode.store == Store::kDisk) {
    if (context_.hardware.DiskIsFull()) return false;
    if (inode.usage->space + bytes > size) disk_.CommitAll();  // as ext4_should_retry_alloc does
  }
  if (inode.usage->space + bytes <= size) return true;
  context_.limit = "the limit is cluster.kernel.disk_size_mib";
  return false;
}

int PageCache::Mirror(Inode& file, bool written_through) {
  if (!file.mirror) {
    std::erase_if(mirrored_, [](const std::weak_ptr<Inode>& other) { return other.expired(); });
    if (mirrored_.size() == context_.settings.mapped_files) {  // each takes a real descriptor
      throw Unsupported("maps more than " + std::to_string(mirrored_.size()) +
                        " of its own files at once (cluster.kernel.mapped_files)");
    }
    MakeMirror(file);
    mirrored_.push_back(file.weak_from_this());
  }
  if (written_through) {
    file.written_through = true;
    file.written_by_task = context_.serves_task;
    if (file.store == Store::kDisk) collect_at_ = std::min(collect_at_, context_.now + kWriteBackAfter - kCommitAfter);
  }
  return file.mirror.fd();
}

void PageCache::Collect(Inode& file, Range range) {
  if (!file.written_through) return;
  for (range = range.WholePages().Within({0, file.cache.size()}); !range.empty(); range.begin += kComparedAtOnce) {
    const off_t data = lseek(file.mirror.fd(), static_cast<off_t>(range.begin), SEEK_DATA);
    range.begin = std::min(data < 0 ? range.end : static_cast<std::uint64_t>(data), file.cache.NextData(range.begin));
    CollectPages(file, range.Within({0, range.begin + kComparedAtOnce}));
  }
}

void PageCache::CollectPages(Inode& file, Range range) {
  const std::string bytes = file.mirror.Read(range);
  for (std::size_t at = 0; at < bytes.size(); at += kPageBytes) {
    const std::string_view page = std::string_view(bytes).substr(at, kPageBytes);
    const std::uint64_t number = (range.begin + at) / kPageBytes;
    // After a failed sync the program may have stored the same bytes again, which no comparison shows.
    if (file.cache.PageAt(number).starts_with(page) && !file.stored.failed_pages.contains(number)) continue;
    // The store belongs to the process that has mapped the file, and not to the one whose call reveals it.
    const bool serves_task = std::exchange(context_.serves_task, file.written_by_task);
    Keep(file, Change::Write(range.begin + at, std::string(page)));
    context_.serves_task = serves_task;
    if (file.usage->space > context_.settings.disk_bytes)
      throw Unsupported("fills its disk through a mapping (cluster.kernel.disk_size_mib)");
  }
}

void PageCache::Keep(Inode& file, const Change& change) {
  context_.digest.MixBytes(change.bytes);
  disk_.Record(file, change);
  file.cache.Apply(change);
  file.Charge();
}

void PageCache::CollectAll() {
  for (const std::weak_ptr<Inode>& entry : mirrored_) {
    if (const InodeRef file = entry.lock(); file && file->store == Store::kDisk) Collect(*file);
  }
}

void PageCache::CollectStoresOfTasks() {
  for (const std::weak_ptr<Inode>& entry : mirrored_) {
    const InodeRef file = entry.lock();
    if (file && file->store == Store::kDisk && file->written_by_task) Collect(*file);
  }
}

InodeRef PageCache::FileOf(const Mapping& mapping) const {
  if (!mapping.path.starts_with("/memfd:")) return nullptr;
  for (const std::weak_ptr<Inode>& entry : mirrored_) {
    if (InodeRef file = entry.lock(); file && file->mirror_inode == mapping.inode) return file;
  }
  return nullptr;
}

bool PageCache::has_many_mirrors() const { return mirrored_.size() >= context_.settings.mapped_files / 2; }

void PageCache::KeepMirrors(const std::set<std::uint64_t>& mapped) {
  for (const std::weak_ptr<Inode>& entry : std::exchange(mirrored_, {})) {
    const InodeRef file = entry.lock();
    if (!file) continue;
    if (mapped.contains(file->mirror_inode)) {
      mirrored_.push_back(entry);
      continue;
    }
    Collect(*file);
    file->mirror = RealDescriptor();
    file->written_through = false;
  }
  if (mirrored_.empty()) collect_at_ = kNever;
}

// The age of a write to a mapping is unknown, so all such writes become durable with the next commit.
Duration PageCache::Advance() {
  if (context_.now < collect_at_) return collect_at_;
  collect_at_ = kNever;
  for (const std::weak_ptr<Inode>& entry : mirrored_) {
    const InodeRef file = entry.lock();
    if (!file || !file->written_through || file->store != Store::kDisk) continue;
    Collect(*file);
    disk_.Flush(*file);
    collect_at_ = context_.now + kWriteBackAfter - kCommitAfter;
  }
  return collect_at_;
}

}  // namespace sim::programs::files
