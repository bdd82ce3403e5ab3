// Advisory locks, within a process and between two.
#include <sys/file.h>
#include <sys/wait.h>

#include "tests/programs/guests/files.h"

namespace {

int Lock(int fd, int command, short type, off_t start, off_t length) {
  struct flock lock = {type, SEEK_SET, start, length, 0};
  const int result = fcntl(fd, command, &lock);
  if (command == F_OFD_GETLK) printf("%d %ld+%ld %d\n", lock.l_type, lock.l_start, lock.l_len, lock.l_pid == getpid());
  return result;
}

void WholeFiles() {
  const int first = MakeFile("whole");
  const int second = open("whole", O_RDONLY);
  SHOW(flock(first, 0));
  SHOW(flock(first, LOCK_SH));
  SHOW(flock(second, LOCK_SH));
  SHOW(flock(second, LOCK_EX | LOCK_NB));
  SHOW(Lock(first, F_SETLK, F_WRLCK, 0, 0));
  if (fork() == 0) {
    usleep(10'000);
    puts("the last holder ends");
    _exit(0);
  }
  close(first);
  SHOW(flock(second, LOCK_EX));
  wait(nullptr);
}

void Ranges() {
  const int fd = MakeFile("ranges");
  const int reader = open("ranges", O_RDONLY);
  SHOW(Lock(reader, F_SETLK, F_WRLCK, 0, 0));
  SHOW(Lock(fd, F_SETLK, F_WRLCK, 5, -6));
  SHOW(Lock(fd, F_SETLK, F_WRLCK, 10, -10));
  SHOW(Lock(fd, F_SETLK, F_WRLCK, 10, 0));
  SHOW(Lock(reader, F_OFD_GETLK, F_RDLCK, 3, 1));
  SHOW(Lock(fd, F_SETLK, F_RDLCK, 4, 2));
  SHOW(Lock(reader, F_OFD_GETLK, F_RDLCK, 4, 9));
  SHOW(Lock(reader, F_OFD_SETLK, F_RDLCK, 4, 3));
  SHOW(Lock(reader, F_OFD_SETLK, F_RDLCK, 4, 2));
  close(dup(reader));
  SHOW(Lock(reader, F_OFD_GETLK, F_WRLCK, 0, 0));
  SHOW(Lock(fd, F_SETLK, F_WRLCK, 0, 0));
  close(reader);
  SHOW(Lock(fd, F_SETLK, F_WRLCK, 0, 0));
}

// The process that waits second is refused.
void Deadlock() {
  const int fd = MakeFile("deadlock");
  int ready[2];
  char byte = 0;
  SHOW(pipe(ready));
  SHOW(Lock(fd, F_SETLK, F_WRLCK, 0, 1));
  const bool is_child = fork() == 0;
  if (is_child) Lock(fd, F_SETLK, F_WRLCK, 1, 1);
  if ((is_child ? write(ready[1], &byte, 1) : read(ready[0], &byte, 1)) != 1) abort();
  if (Lock(fd, F_SETLKW, F_WRLCK, is_child ? 0 : 1, 1) != 0) puts(strerror(errno));
  close(fd);
  if (is_child) _exit(0);
  wait(nullptr);
}

}  // namespace

int main() {
  const Scratch scratch;
  WholeFiles();
  Ranges();
  Deadlock();
}
