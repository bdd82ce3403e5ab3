// The calls for a file's contents: offsets, sizes, space and copies.
#include <sys/uio.h>
#include <unistd.h>

#include "sim/programs/files/open_file.h"
#include "sim/programs/files/overlay.h"
#include "sim/programs/files/walk.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::files {
namespace {

constexpr std::uint64_t kCurrentPosition = UINT64_MAX;
// A copy may be short. A stream takes little at a time, and each attempt reads the bytes again.
constexpr std::uint64_t kMostCopiedToStream = std::uint64_t{256} << 10;
constexpr std::uint64_t kMostCopiedToFile = std::uint64_t{64} << 20;

std::uint64_t NotNegative(std::uint64_t value) {
  if (value > INT64_MAX) throw Errno{EINVAL};
  return value;
}

Result Seek(Call& call) {
  OpenFile& file = OpenFileAt(call, 0, ESPIPE);
  Inode& inode = *file.inode;
  const int whence = call.Int(2);
  std::uint64_t offset = call[1];
  if (inode.device != Device::kNone) return 0;
  if (whence != SEEK_DATA && whence != SEEK_HOLE) {
    offset += file.Origin(whence);
  } else if (offset >= inode.size()) {
    return -ENXIO;
  } else if (inode.has_pages() && inode.is_regular()) {
    file.state.cache.Collect(inode);
    offset = whence == SEEK_DATA ? inode.cache.NextData(offset) : inode.cache.NextHole(offset);
    if (whence == SEEK_DATA && offset == inode.size()) return -ENXIO;
  } else if (whence == SEEK_HOLE) {
    offset = inode.size();
  }
  if (offset > kMostFileBytes) return -EINVAL;
  file.position = offset;
  return static_cast<Result>(offset);
}

Buffers VectorOf(Call& call) { return Buffers::FromVector(call.memory(), call[1], call[2]); }

Result ReadAtOffset(Call& call, const Buffers& buffers) {
  std::uint64_t offset = NotNegative(call[3]);
  return OpenFileAt(call, 0, ESPIPE).ReadAt(call, buffers, offset);
}

Result WriteAtOffset(Call& call, const Buffers& buffers, int how) {
  std::uint64_t offset = NotNegative(call[3]);
  OpenFile& file = OpenFileAt(call, 0, ESPIPE);
  return file.WriteAt(call, buffers, offset, file.flags | how);
}

int TransferFlags(const Call& call) {
  const int flags = call.Int(5);
  if ((flags & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_APPEND)) != 0) throw Errno{EOPNOTSUPP};
  return OpenFlagsOfTransfer(flags);
}

Result ReadWithFlags(Call& call) {
  TransferFlags(call);
  if (call[3] != kCurrentPosition) return ReadAtOffset(call, VectorOf(call));
  return Reads(call.FileAt(0)) ? call.FileAt(0).Read(call, VectorOf(call)) : -EBADF;
}

Result WriteWithFlags(Call& call) {
  const int how = TransferFlags(call);
  if (call[3] != kCurrentPosition) return WriteAtOffset(call, VectorOf(call), how);
  File& file = call.FileAt(0);
  if (auto* open = dynamic_cast<OpenFile*>(&file)) {
    return open->WriteAt(call, VectorOf(call), open->position, file.flags | how);
  }
  return Writes(file) ? file.Write(call, VectorOf(call)) : -EBADF;
}

Result TruncatePath(Call& call) {
  const std::uint64_t size = NotNegative(call[1]);
  const InodeRef inode = Find(call, AT_FDCWD, call[0], 0).Get();
  if (!inode->is_regular()) return inode->is_folder() ? -EISDIR : -EINVAL;
  if (const int error = inode->Denies(W_OK)) return -error;
  return Truncate(call, *inode, size);
}

Result TruncateOpenFile(Call& call) {
  const std::uint64_t size = NotNegative(call[1]);
  const OpenFile& file = OpenFileAt(call, 0, EINVAL);
  return Writes(file) && file.inode->is_regular() ? Truncate(call, *file.inode, size) : -EINVAL;
}

Result Allocate(Call& call) {
  OpenFile& file = OpenFileAt(call, 0, ESPIPE);
  if (call.state) return SyncFile(call, file, SyncScope::kFile);
  Inode& inode = *file.inode;
  PageCache& cache = file.state.cache;
  const Range range{NotNegative(call[2]), call[2] + NotNegative(call[3])};
  const int action = call.Int(1) & ~FALLOC_FL_KEEP_SIZE;
  const bool keeps_size = action != call.Int(1);
  const bool reserves = action == 0 || action == FALLOC_FL_ZERO_RANGE;
  const bool grows = !keeps_size && range.end > inode.size();
  if (range.empty()) return -EINVAL;
  if (!reserves && !(action == FALLOC_FL_PUNCH_HOLE && keeps_size)) return -EOPNOTSUPP;
  if (!Writes(file)) return -EBADF;
  if (!inode.is_regular()) return -ENODEV;
  if (range.end > kMostFileBytes) return -EFBIG;
  if (action != 0 && (inode.seals & F_SEAL_WRITE) != 0) return -EPERM;
  if (const Result error = grows ? CheckGrowth(call, inode, range.end) : 0) return error;
  if (reserves && !cache.HasSpace(inode, inode.cache.SpaceNeeded(range))) return -ENOSPC;
  if (action != 0) cache.Apply(inode, {Change::Kind::kPunch, range});
  if (reserves) cache.Apply(inode, {Change::Kind::kReserve, range});
  if (grows) cache.Apply(inode, Change::Resize(range.end));
  file.state.watchers.Used(inode, IN_MODIFY);
  file.state.Report(inode, action == 0 ? FileAction{Action::kTruncated, inode.Path(), 0, inode.size()}
                                       : FileAction{Action::kWrote, inode.Path(), range.begin, range.size()});
  // ext4_fallocate waits for the commit if either bit of O_SYNC is set.
  return (file.flags & O_SYNC) != 0 ? SyncFile(call, file, SyncScope::kFile) : 0;
}

Result Advise(Call& call) {
  OpenFileAt(call, 0, ESPIPE);
  NotNegative(call[2]);
  return call.Int(3) < 0 || call.Int(3) > POSIX_FADV_NOREUSE ? -EINVAL : 0;
}

Result ReadAhead(Call& call) {
  if (!Reads(call.FileAt(0))) return -EBADF;
  return OpenFileAt(call, 0, EINVAL).inode->is_regular() ? 0 : -EINVAL;
}

// One end of a copy. The program either points to an offset, or the file's position counts.
struct CopyEnd {
  CopyEnd(Call& call, std::size_t argument, Address offset_at)
      : file(OpenFileAt(call, argument, EINVAL)),
        address(offset_at),
        offset(address == 0 ? file.position : NotNegative(call.memory().Get<std::uint64_t>(address))) {}

  std::string Peek(Call& call, std::uint64_t most) {
    const bool knows_size = file.inode->store != Store::kGenerated;
    std::string bytes(std::min(most, knows_size ? Range{offset, file.inode->size()}.size() : kMostCopiedToStream),
                      '\0');
    std::uint64_t at = offset;
    const Result count = file.ReadAt(call, BuffersOf(bytes), at);
    if (count < 0) throw Errno{count == -EISDIR ? EINVAL : static_cast<int>(-count)};
    bytes.resize(count);
    return bytes;
  }

  void Advance(Call& call, Result copied) {
    if (copied <= 0) return;
    if (address == 0) file.position = offset + copied;
    if (address != 0) call.memory().Put(address, offset + copied);
  }

  static Buffers BuffersOf(std::string& bytes) {
    return {OwnMemory(), reinterpret_cast<Address>(bytes.data()), bytes.size()};
  }

  OpenFile& file;
  Address address;
  std::uint64_t offset;
};

// The source advances only when the write has ended, so a write that blocks gets the same bytes again.
Result SendFile(Call& call, CopyEnd from, File& to, std::uint64_t count) {
  if (!Writes(to)) return -EBADF;
  if ((to.flags & O_APPEND) != 0) return -EINVAL;
  std::string bytes = from.Peek(call, std::min(count, to.CanWait() ? kMostCopiedToStream : kMostCopiedToFile));
  const bool has_shrunk = std::ssize(bytes) < call.progress;
  const Result sent = bytes.empty() || has_shrunk ? call.progress : to.Write(call, CopyEnd::BuffersOf(bytes));
  from.Advance(call, sent);
  return sent;
}

// Only from a file into a pipe. EINVAL says that a file cannot splice, and programs then read and write.
Result Splice(Call& call) {
  File& to = call.FileAt(2);
  call.context.limit = "faultline splices only from a file into a pipe";
  const CopyEnd from(call, 0, call[1]);
  if (!to.Name().starts_with("pipe:")) return -EINVAL;
  if (call[3] != 0) return -ESPIPE;
  if ((call[5] & SPLICE_F_NONBLOCK) != 0 && (to.Poll() & (POLLOUT | POLLERR)) == 0) return -EAGAIN;
  return SendFile(call, from, to, std::min(call[4], kPageBytes));  // a pipe that is not full takes a page at once
}

Result CopyRange(Call& call) {
  CopyEnd from(call, 0, call[1]);
  CopyEnd to(call, 2, call[3]);
  const Inode& source = *from.file.inode;
  const Inode& target = *to.file.inode;
  if (source.is_folder() || target.is_folder()) return -EISDIR;
  if (call.Int(5) != 0 || !source.is_regular() || !target.is_regular()) return -EINVAL;
  if (!Reads(from.file) || !Writes(to.file) || (to.file.flags & O_APPEND) != 0) return -EBADF;
  if (source.store != target.store) return -EXDEV;
  std::string bytes = from.Peek(call, std::min(call[4], kMostCopiedToFile));
  const std::uint64_t distance = std::max(from.offset, to.offset) - std::min(from.offset, to.offset);
  if (&source == &target && distance < bytes.size() && !call.retried) return -EINVAL;
  std::uint64_t at = to.offset;
  const Result copied = to.file.WriteAt(call, CopyEnd::BuffersOf(bytes), at, to.file.flags);
  from.Advance(call, copied);
  to.Advance(call, copied);
  return copied;
}

}  // namespace

int OpenFlagsOfTransfer(int flags) {
  return ((flags & RWF_DSYNC) != 0 ? O_DSYNC : 0) | ((flags & RWF_SYNC) != 0 ? O_SYNC : 0) |
         ((flags & RWF_APPEND) != 0 ? O_APPEND : 0);
}

Result CheckGrowth(Call& call, const Inode& file, std::uint64_t size) {
  if (size > call.process.limits[RLIMIT_FSIZE].rlim_cur) {
    call.Raise(SIGXFSZ);
    return -EFBIG;
  }
  if (size > kMostFileBytes) return -EFBIG;
  return size > file.size() && (file.seals & F_SEAL_GROW) != 0 ? -EPERM : 0;
}

Result Truncate(Call& call, Inode& file, std::uint64_t size) {
  CopyUp(StateOf(call), file);
  if (const Result error = size > file.size() ? CheckGrowth(call, file, size) : 0) return error;
  if (size < file.size() && (file.seals & F_SEAL_SHRINK) != 0) return -EPERM;
  State& state = StateOf(call);
  state.cache.Apply(file, Change::Resize(size));
  state.watchers.Used(file, IN_MODIFY);
  state.Report(file, {Action::kTruncated, file.Path(), 0, size});
  return 0;
}

void AddDataCalls(CallTable& table) {
  table[SYS_lseek] = Seek;
  table[SYS_pread64] = [](Call& call) { return ReadAtOffset(call, {call.memory(), call[1], call[2]}); };
  table[SYS_preadv] = [](Call& call) { return ReadAtOffset(call, VectorOf(call)); };
  table[SYS_preadv2] = ReadWithFlags;
  table[SYS_pwrite64] = [](Call& call) { return WriteAtOffset(call, {call.memory(), call[1], call[2]}, 0); };
  table[SYS_pwritev] = [](Call& call) { return WriteAtOffset(call, VectorOf(call), 0); };
  table[SYS_pwritev2] = WriteWithFlags;
  table[SYS_truncate] = TruncatePath;
  table[SYS_ftruncate] = TruncateOpenFile;
  table[SYS_fallocate] = Allocate;
  table[SYS_fadvise64] = Advise;
  table[SYS_readahead] = ReadAhead;
  table[SYS_sendfile] = [](Call& call) {
    File& to = call.FileAt(0);
    return SendFile(call, {call, 1, call[2]}, to, call[3]);
  };
  table[SYS_splice] = Splice;
  table[SYS_copy_file_range] = CopyRange;
}

}  // namespace sim::programs::files
