#include "sim/programs/files/open_file.h"

#include <linux/fs.h>
#include <sys/ioctl.h>

#include "sim/programs/files/proc.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::files {
namespace {

constexpr std::uint64_t kCopiedAtOnce = 256 * kPageBytes;
constexpr int kWriteSeals = F_SEAL_WRITE | F_SEAL_FUTURE_WRITE;

// It ends with a page, so that a long write does not tear in other places than a short one.
Range FirstPart(Range range) { return range.Within({0, range.WholePages().begin + kCopiedAtOnce}); }

Result PrintAssertions(Context& context, const Buffers& buffers) {
  std::string part;
  for (std::size_t done = 0; done < buffers.size(); done += part.size()) {
    part.resize(std::min(buffers.size() - done, kCopiedAtOnce));
    buffers.Read(done, part);
    context.digest.MixBytes(part);
    context.hardware.Print(kAssertionsStream, part);
  }
  return static_cast<Result>(buffers.size());
}

}  // namespace

OpenFile::OpenFile(State& of_machine, InodeRef of_inode, int open_flags)
    : File(of_machine.context, open_flags),
      state(of_machine),
      inode(std::move(of_inode)),
      errors_seen(inode->stored.errors_reported) {
  if ((flags & O_PATH) == 0) state.watchers.Used(*inode, IN_OPEN);
}

OpenFile::~OpenFile() {
  if ((flags & O_PATH) != 0) return;
  for (const bool is_flock : {false, true}) {
    state.locks.Set({.inode = inode->number, .file = this, .is_flock = is_flock, .type = F_UNLCK});
  }
  if (std::exchange(inode->stored.flush_at_close, false) && !context.power_fails) state.disk.NoteReplacement(*inode);
  state.watchers.Used(*inode, Writes(*this) ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
}

Result OpenFile::ReadAt(Call& call, const Buffers& buffers, std::uint64_t& offset) {
  if (!Reads(*this)) return -EBADF;
  if (inode->is_folder()) return -EISDIR;
  if (offset < inode->size() && IsMisaligned(offset, buffers)) return -EINVAL;
  std::uint64_t done = 0;
  while (done < buffers.size()) {
    const Range part = FirstPart({offset + done, offset + buffers.size()});
    const std::string bytes = BytesAt(call, part);
    buffers.Write(done, bytes);
    done += bytes.size();
    if (bytes.size() < part.size()) break;
  }
  offset += done;
  if (done > 0) state.watchers.Used(*inode, IN_ACCESS);
  return static_cast<Result>(done);
}

std::string OpenFile::BytesAt(Call& call, Range range) {
  if (inode->device != Device::kNone) {
    std::string bytes(inode->device == Device::kNull ? 0 : range.size(), '\0');
    if (inode->device == Device::kRandom || inode->device == Device::kUrandom) context.FillRandom(bytes);
    return bytes;
  }
  if (inode->store == Store::kGenerated) {
    if (range.begin == 0 || generated_.empty()) generated_ = GenerateText(call, *inode);
    return generated_.substr(std::min(range.begin, generated_.size()), range.size());
  }
  return inode->host_path.empty() ? state.cache.Read(*inode, range) : state.host.Read(*inode, range);
}

Result OpenFile::WriteAt(Call& call, const Buffers& buffers, std::uint64_t& offset, int how) {
  if (!Writes(*this)) return -EBADF;
  if (inode->takes_assertions) return PrintAssertions(context, buffers);
  if (inode->device == Device::kFull) return -ENOSPC;
  if (inode->device != Device::kNone || buffers.size() == 0) return static_cast<Result>(buffers.size());
  if (!call.state) {
    const std::uint64_t begin = (how & O_APPEND) != 0 ? inode->size() : offset;
    const Result written = WriteToCache(call, buffers, begin);
    if (written < 0) return written;
    offset = begin + written;
    if ((flags & O_DIRECT) != 0) state.disk.Flush(*inode, {begin, offset});  // the drive's own cache may still hold it
    state.watchers.Used(*inode, IN_MODIFY);
    constexpr std::uint64_t kHead = 256;
    const std::string head = begin < kHead ? state.cache.Read(*inode, {0, std::min(offset, kHead)}) : "";
    state.Report(*inode, {Action::kWrote, inode->Path(), begin, offset - begin, "", head});
    if ((how & O_DSYNC) == 0) return written;
    call.progress = written;
  }
  // Only the first attempt uses the range, which is that of the write (generic_write_sync).
  const Result synced = SyncFile(call, *this, (how & O_SYNC) == O_SYNC ? SyncScope::kFile : SyncScope::kData,
                                 {offset - call.progress, offset});
  return synced == 0 ? call.progress : synced;
}

Result OpenFile::WriteToCache(Call& call, const Buffers& buffers, std::uint64_t offset) {
  if (IsMisaligned(offset, buffers)) return -EINVAL;
  if ((inode->seals & kWriteSeals) != 0) return -EPERM;
  Range rest{offset, std::min({offset + buffers.size(), kMostFileBytes, call.process.limits[RLIMIT_FSIZE].rlim_cur})};
  if (const Result error = CheckGrowth(call, *inode, std::max(rest.end, offset + 1))) return error;
  while (!rest.empty()) {
    Range part = FirstPart(rest);
    if (!state.cache.HasSpace(*inode, inode->cache.SpaceNeeded(part))) {
      // The write is short: it fills the pages that the file already has.
      std::uint64_t page = part.first_page();
      while (inode->cache.SpaceNeeded(Range::OfPage(page)) == 0) ++page;
      rest.end = part.end = page * kPageBytes;
      if (part.empty()) break;
    }
    std::string bytes(part.size(), '\0');
    buffers.Read(part.begin - offset, bytes);
    state.cache.Apply(*inode, Change::Write(part.begin, std::move(bytes)));
    rest.begin = part.end;
  }
  return rest.begin > offset ? static_cast<Result>(rest.begin - offset) : -ENOSPC;
}

// open(2), "O_DIRECT".
bool OpenFile::IsMisaligned(std::uint64_t offset, const Buffers& buffers) const {
  if ((flags & O_DIRECT) == 0 || inode->store != Store::kDisk) return false;
  return (offset | buffers.size()) % kSectorBytes != 0 ||
         (!context.settings.quirks.allows_unaligned_buffers && !buffers.AreAligned(kSectorBytes));
}

std::uint64_t OpenFile::Origin(int whence) const {
  if (whence == SEEK_SET) return 0;
  if (whence == SEEK_CUR) return position;
  if (whence == SEEK_END) return inode->size();
  throw Errno{EINVAL};
}

Result OpenFile::Ioctl(Call& call, std::uint32_t request, Address argument) {
  if ((flags & O_PATH) != 0) return -EBADF;
  if (request == FICLONE || request == FICLONERANGE) return -EOPNOTSUPP;
  if (request != FIONREAD || !inode->is_regular()) return -ENOTTY;
  call.memory().Put(argument, static_cast<int>(inode->size() - position));
  return 0;
}

Result OpenFile::Fcntl(Call& call, int command, std::uint64_t argument) {
  if ((flags & O_PATH) != 0) return -EBADF;
  switch (command) {
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
      return state.locks.Fcntl(call, *this, command, argument);
    case F_GET_SEALS:
      return inode->store == Store::kMemory ? inode->seals : -EINVAL;
    case F_ADD_SEALS:
      return AddSeals(static_cast<int>(argument));
    case F_GETLEASE:
      return F_UNLCK;
    case F_GETPIPE_SZ:
    case F_SETPIPE_SZ:
      return -EBADF;
    default:
      return -EINVAL;
  }
}

Result OpenFile::AddSeals(int seals) {
  constexpr int kKnown = F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW | kWriteSeals;
  if (inode->store != Store::kMemory || (seals & ~kKnown) != 0) return -EINVAL;
  if (!Writes(*this) || (inode->seals & F_SEAL_SEAL) != 0) return -EPERM;
  inode->seals |= seals;
  return 0;
}

std::string OpenFile::Name() const {
  if (opened_as_ && !opened_as_->removed_path.empty()) return opened_as_->removed_path + " (deleted)";
  if (const InodeRef folder = opened_as_ ? opened_as_->folder.lock() : nullptr)
    return folder->PathOfEntry(opened_as_->name);
  return inode->Path() + (inode->links == 0 ? " (deleted)" : "");
}

// fcntl(2): closing any descriptor of a file releases all the process's record locks on it.
void OpenFile::Closed(int process) {
  if ((flags & O_PATH) == 0) state.locks.Set({.inode = inode->number, .process = process, .type = F_UNLCK});
}

Result OpenFile::Backing(bool written_through) {
  if ((flags & O_PATH) != 0) return -EBADF;
  if (written_through && !Writes(*this)) return -EACCES;
  if (written_through && (inode->seals & kWriteSeals) != 0) return -EPERM;
  if (!inode->is_regular() || inode->store == Store::kGenerated) return -ENODEV;
  if (inode->host_path.empty()) return state.cache.Mirror(*inode, written_through);
  state.host.NoteMapped(*inode);
  return state.host.Open(*inode);
}

bool Reads(const File& file) {
  const int access = file.flags & (O_ACCMODE | O_PATH);
  return access == O_RDONLY || access == O_RDWR;
}

bool Writes(const File& file) {
  const int access = file.flags & (O_ACCMODE | O_PATH);
  return access == O_WRONLY || access == O_RDWR;
}

OpenFile& OpenFileAt(Call& call, std::size_t argument, int otherwise) {
  auto* const file = dynamic_cast<OpenFile*>(&call.FileAt(argument));
  if (file == nullptr) throw Errno{otherwise};
  if ((file->flags & O_PATH) != 0) throw Errno{EBADF};
  return *file;
}

}  // namespace sim::programs::files
