// The calls that ask about a file or its file system.
#include <linux/magic.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <climits>

#include "sim/programs/files/walk.h"

namespace sim::programs::files {
namespace {

constexpr int kStatFlags = AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE;

struct stat StatusOf(const Place& place) {
  if (place.inode) return place.inode->Status();
  struct stat status {};
  status.st_dev = status.st_ino = status.st_nlink = 1;
  status.st_mode = 0600;
  status.st_uid = status.st_gid = kUser;
  status.st_blksize = kPageBytes;
  place.other->Stat(status);
  return status;
}

Result PutStatus(Call& call, const Place& place, Address answer) {
  if (const int error = place.Missing()) return -error;
  call.memory().Put(answer, StatusOf(place));
  return 0;
}

Result StatAt(Call& call, int folder, Address path, Address answer, int flags) {
  return (flags & ~kStatFlags) != 0 ? -EINVAL : PutStatus(call, Find(call, folder, path, flags), answer);
}

Result StatExtended(Call& call) {
  if ((call.Int(2) & ~kStatFlags) != 0 || (call[3] & STATX__RESERVED) != 0) return -EINVAL;
  const Place place = Find(call, call.Int(0), call[1], call.Int(2));
  if (const int error = place.Missing()) return -error;
  const struct stat status = StatusOf(place);
  const auto stamp = [](timespec time) {
    return statx_timestamp{time.tv_sec, static_cast<std::uint32_t>(time.tv_nsec), {}};
  };
  struct statx answer {};
  answer.stx_mask = STATX_BASIC_STATS;
  answer.stx_blksize = status.st_blksize;
  answer.stx_nlink = status.st_nlink;
  answer.stx_uid = status.st_uid;
  answer.stx_gid = status.st_gid;
  answer.stx_mode = status.st_mode;
  answer.stx_ino = status.st_ino;
  answer.stx_size = status.st_size;
  answer.stx_blocks = status.st_blocks;
  answer.stx_atime = stamp(status.st_atim);
  answer.stx_ctime = stamp(status.st_ctim);
  answer.stx_mtime = stamp(status.st_mtim);
  answer.stx_rdev_major = major(status.st_rdev);
  answer.stx_rdev_minor = minor(status.st_rdev);
  answer.stx_dev_major = major(status.st_dev);
  answer.stx_dev_minor = minor(status.st_dev);
  call.memory().Put(call[4], answer);
  return 0;
}

std::int64_t FileSystemType(const Place& place) {
  if (place.other) return S_ISSOCK(StatusOf(place).st_mode) ? SOCKFS_MAGIC : PIPEFS_MAGIC;
  if (place.inode->store == Store::kHost || place.inode->store == Store::kDisk) return EXT4_SUPER_MAGIC;
  const std::string path = place.inode->Path();
  if (LiesIn(path, "/proc")) return PROC_SUPER_MAGIC;
  return LiesIn(path, "/sys") ? SYSFS_MAGIC : TMPFS_MAGIC;
}

Result StatFileSystem(Call& call, const Place& place) {
  constexpr int kFlagsAreValid = 0x20;  // the kernel's ST_VALID
  if (const int error = place.Missing()) return -error;
  const bool of_host = place.inode && place.inode->store == Store::kHost;
  struct statfs answer {};
  answer.f_type = FileSystemType(place);
  answer.f_bsize = answer.f_frsize = kPageBytes;
  answer.f_namelen = NAME_MAX;
  answer.f_flags = kFlagsAreValid | ST_NOATIME | (of_host ? ST_RDONLY : 0);
  if (of_host || (place.inode && place.inode->writable())) {
    const Usage usage = of_host ? Usage{} : *place.inode->usage;
    const KernelPlan& settings = call.context.settings;
    const bool is_full = place.inode->store == Store::kDisk && !settings.quirks.full_disk_shows_free_space &&
                         call.context.hardware.DiskIsFull();
    answer.f_blocks = settings.disk_bytes / kPageBytes;
    answer.f_bfree = answer.f_bavail = is_full ? 0 : Range{usage.space, settings.disk_bytes}.size() / kPageBytes;
    answer.f_files = kMostInodes;
    answer.f_ffree = kMostInodes - usage.own_inodes();
  }
  call.memory().Put(call[1], answer);
  return 0;
}

Result Access(Call& call, int folder, Address path, int access, int flags) {
  if ((access & ~(R_OK | W_OK | X_OK)) != 0) return -EINVAL;
  if ((flags & ~(AT_EACCESS | AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)) != 0) return -EINVAL;
  const Place place = Find(call, folder, path, flags);
  if (const int error = place.Missing()) return -error;
  if (place.other) return (access & X_OK) != 0 ? -EACCES : 0;
  return -place.inode->Denies(access);
}

Result ReadLink(Call& call, int folder, Address path, Address answer, int size) {
  if (size <= 0) return -EINVAL;
  const std::string name = call.memory().Text(path);
  const Place place = Find(call, folder, name, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH);
  if (const int error = place.Missing()) return -error;
  if (place.other || !place.inode->is_link()) return name.empty() ? -ENOENT : -EINVAL;
  const std::string_view target = std::string_view(place.inode->text).substr(0, size);
  call.memory().Write(answer, target);
  return std::ssize(target);
}

}  // namespace

void AddStatusCalls(CallTable& table) {
  table[SYS_stat] = [](Call& call) { return StatAt(call, AT_FDCWD, call[0], call[1], 0); };
  table[SYS_lstat] = [](Call& call) { return StatAt(call, AT_FDCWD, call[0], call[1], AT_SYMLINK_NOFOLLOW); };
  table[SYS_newfstatat] = [](Call& call) { return StatAt(call, call.Int(0), call[1], call[2], call.Int(3)); };
  table[SYS_fstat] = [](Call& call) { return PutStatus(call, PlaceOf(call.FileAt(0)), call[1]); };
  table[SYS_statx] = StatExtended;
  table[SYS_statfs] = [](Call& call) { return StatFileSystem(call, Find(call, AT_FDCWD, call[0], 0)); };
  table[SYS_fstatfs] = [](Call& call) { return StatFileSystem(call, PlaceOf(call.FileAt(0))); };
  table[SYS_access] = [](Call& call) { return Access(call, AT_FDCWD, call[0], call.Int(1), 0); };
  table[SYS_faccessat] = [](Call& call) { return Access(call, call.Int(0), call[1], call.Int(2), 0); };
  table[SYS_faccessat2] = [](Call& call) { return Access(call, call.Int(0), call[1], call.Int(2), call.Int(3)); };
  table[SYS_readlink] = [](Call& call) { return ReadLink(call, AT_FDCWD, call[0], call[1], call.Int(2)); };
  table[SYS_readlinkat] = [](Call& call) { return ReadLink(call, call.Int(0), call[1], call[2], call.Int(3)); };
}

}  // namespace sim::programs::files
