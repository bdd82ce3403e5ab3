// A library for LD_PRELOAD. While the folder $DISK_FAULTS has a file `stall` or `fail`, fsync waits or fails. If it has
// a file `capacity`, the folder is a file system of that many bytes.
#include <fcntl.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace {

const char* Folder() {
  static const char* const path = std::getenv("DISK_FAULTS");
  return path == nullptr ? "/nonexistent" : path;
}

std::uintmax_t FreeBytes() {
  std::uintmax_t free = 0;
  if (!(std::ifstream(std::filesystem::path(Folder()) / "capacity") >> free)) return std::uintmax_t{1} << 40;
  for (const auto& file : std::filesystem::directory_iterator(Folder())) {
    std::error_code gone;
    const std::uintmax_t size = file.file_size(gone);
    if (!gone) free -= std::min(free, size);
  }
  return free;
}

}  // namespace

extern "C" int fsync(int fd) {
  static const int folder = ::open(Folder(), O_RDONLY);
  while (::faccessat(folder, "stall", F_OK, 0) == 0) ::usleep(10'000);
  if (::faccessat(folder, "fail", F_OK, 0) != 0) return static_cast<int>(::syscall(SYS_fsync, fd));
  errno = EIO;
  return -1;
}

extern "C" ssize_t pwrite(int fd, const void* buf, size_t n, off_t offset) {
  if (n <= FreeBytes()) return ::syscall(SYS_pwrite64, fd, buf, n, offset);
  errno = ENOSPC;
  return -1;
}

extern "C" int statvfs(const char* /*file*/, struct statvfs* buf) noexcept {
  *buf = {};
  buf->f_frsize = 1;
  buf->f_blocks = std::uintmax_t{1} << 40;
  buf->f_bfree = buf->f_bavail = FreeBytes();
  return 0;
}
