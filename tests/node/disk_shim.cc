// A library for LD_PRELOAD. While the folder $DISK_FAULTS has a file `stall` or `fail`, fsync waits or fails.
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

extern "C" int fsync(int fd) {
  static const char* const path = std::getenv("DISK_FAULTS");
  static const int folder = path == nullptr ? -1 : ::open(path, O_RDONLY);
  while (::faccessat(folder, "stall", F_OK, 0) == 0) ::usleep(10'000);
  if (::faccessat(folder, "fail", F_OK, 0) != 0) return static_cast<int>(::syscall(SYS_fsync, fd));
  errno = EIO;
  return -1;
}
