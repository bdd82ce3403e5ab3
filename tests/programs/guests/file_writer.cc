// Tries every way to change `file` and its neighbours in the given folder, and prints each result.
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/xattr.h>

#include "tests/programs/guests/files.h"

int main(int /*count*/, char** arguments) {
  const int own = open(".", O_PATH);
  const int source = MakeFile("source", "new");
  if (symlink(arguments[1], "link") != 0 || chdir(arguments[1]) != 0) return 1;
  const int fd = dup2(open("file", O_RDONLY), 50);
  void* const view = mmap(nullptr, 1, PROT_READ, MAP_SHARED, fd, 0);
  *static_cast<char*>(mmap(nullptr, 1, PROT_WRITE, MAP_PRIVATE, fd, 0)) = '!';
  off_t offset = 0;
  SHOW(TryOpen("file", O_WRONLY));
  SHOW(TryOpen("file", O_RDONLY | O_TRUNC));
  SHOW(TryOpen("new", O_CREAT));
  SHOW(TryOpen(".", O_TMPFILE | O_RDWR));
  SHOW(TryOpen("link/file", O_RDWR, own));
  SHOW(TryOpen("/proc/self/fd/50", O_RDWR));
  SHOW(TryOpen("/proc/self/cwd/file", O_RDWR));
  SHOW(write(fd, "x", 1));
  SHOW(pwrite(fd, "x", 1, 0));
  SHOW(sendfile(fd, source, &offset, 1));
  SHOW(copy_file_range(source, &offset, fd, nullptr, 1, 0));
  SHOW(truncate("file", 0));
  SHOW(ftruncate(fd, 0));
  SHOW(fallocate(fd, 0, 0, 100));
  SHOW(mmap(nullptr, 1, PROT_WRITE, MAP_SHARED, fd, 0) == MAP_FAILED ? -1 : 0);
  SHOW(mprotect(view, 1, PROT_WRITE));
  SHOW(madvise(view, 1, MADV_REMOVE));
  SHOW(chmod("file", 0777));
  SHOW(fchmod(fd, 0777));
  SHOW(fchown(fd, getuid(), getgid()));
  SHOW(futimens(fd, nullptr));
  SHOW(fsetxattr(fd, "user.a", "b", 1, 0));
  SHOW(mkdir("new", 0777));
  SHOW(mkfifo("new", 0666));
  SHOW(symlink("file", "new"));
  SHOW(linkat(AT_FDCWD, "file", own, "second", 0));
  SHOW(renameat(own, "source", AT_FDCWD, "file"));
  SHOW(rename("file", "new"));
  SHOW(unlink("file"));
}
