// The contents of files: offsets, sizes, mappings, copies, devices and /proc.
#include <pthread.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <csignal>

#include "tests/programs/guests/files.h"

namespace {

char bytes[8192];

void Offsets() {
  const int fd = MakeFile("file", "hello");
  SHOW(pwrite(fd, "far", 3, 8));
  SHOW(pwrite(fd, "far", 3, -1));
  SHOW(lseek(fd, 0, SEEK_CUR));
  SHOW(lseek(fd, -20, SEEK_END));
  SHOW(lseek(fd, 0, 9));
  SHOW(lseek(fd, 0, SEEK_HOLE));
  SHOW(lseek(fd, 11, SEEK_DATA));
  SHOW(pread(fd, bytes, 100, 9));
  SHOW(pread(fd, bytes, 100, 99));
  SHOW(pwrite(open("file", O_WRONLY | O_APPEND | O_DSYNC), "end", 3, 0));
  SHOW(pwrite(open("file", O_RDONLY), "x", 1, 0));
  SHOW(pread(open("file", O_WRONLY), bytes, 1, 0));
  SHOW(read(open(".", O_RDONLY), bytes, 1));
  const iovec parts[2] = {{bytes + 2, 2}, {bytes, 2}};
  SHOW(preadv(fd, parts, 2, 0));
  SHOW(pwritev2(fd, parts, 2, -1, RWF_APPEND | RWF_SYNC));
  ShowFile("file");
  SHOW(fsync(fd));
  SHOW(fdatasync(open(".", O_RDONLY)));
  SHOW(sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE));
  SHOW(sync_file_range(fd, 0, 0, 64));
  SHOW(posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED));
}

void Sizes() {
  const int fd = MakeFile("file", "abcdefgh");
  SHOW(ftruncate(fd, 5));
  SHOW(truncate("file", 7));
  SHOW(ftruncate(fd, -1));
  SHOW(truncate(".", 0));
  SHOW(ftruncate(open("file", O_RDONLY), 0));
  SHOW(fallocate(fd, 0, 0, 0));
  SHOW(fallocate(fd, 0, 0, 10));
  SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 9000));
  SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE, 1, 2));
  SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 1, 2));
  ShowFile("file");
  const rlimit limit{1 << 20, 1 << 20};
  signal(SIGXFSZ, SIG_IGN);
  SHOW(setrlimit(RLIMIT_FSIZE, &limit));
  SHOW(pwrite(fd, "abc", 3, (1 << 20) - 1));
  SHOW(pwrite(fd, "abc", 3, 1 << 20));
}

void Mappings() {
  const int fd = MakeFile("mapped", "start");
  const auto* view = static_cast<char*>(mmap(nullptr, 1 << 30, PROT_READ, MAP_SHARED, fd, 0));
  SHOW(pwrite(fd, "later", 6, 20000));
  printf("%s %s\n", view, view + 20000);
  auto* shared = static_cast<char*>(mmap(nullptr, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0));
  auto* copy = static_cast<char*>(mmap(nullptr, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd, 0));
  shared[0] = 'S';
  copy[1] = 'T';
  SHOW(pwrite(fd, "A", 1, 2));
  shared[3] = 'R';
  SHOW(ftruncate(fd, 4));
  ShowFile("mapped");
  SHOW(msync(shared, 4096, MS_SYNC));
  SHOW(msync(shared + 1, 1, MS_SYNC));
  SHOW(munmap(shared, 4096));
  SHOW(msync(shared, 4096, MS_SYNC));
  SHOW(mmap(nullptr, 1, PROT_READ, MAP_PRIVATE, open(".", O_RDONLY), 0) == MAP_FAILED ? -1 : 0);

  // More files than faultline keeps real descriptors for.
  for (int i = 0; i < 100; ++i) {
    snprintf(bytes, sizeof bytes, "many%d", i);
    const int other = MakeFile(bytes, "-");
    auto* page = static_cast<char*>(mmap(nullptr, 1, PROT_WRITE, MAP_SHARED, other, 0));
    *page = '+';
    munmap(page, 1);
    close(other);
  }
  ShowFile("many0");
  SHOW(pwrite(fd, "!", 1, 0));
  puts(view);
}

void Copies() {
  const int from = MakeFile("from", "0123456789");
  const int to = MakeFile("to");
  int ends[2];
  off_t offset = 2;
  SHOW(pipe(ends));
  SHOW(sendfile(to, from, &offset, 2));
  SHOW(copy_file_range(from, &offset, to, nullptr, 2, 0));
  SHOW(splice(from, &offset, ends[1], nullptr, 2, 0));
  SHOW(sendfile(ends[1], from, &offset, 100));
  SHOW(sendfile(to, from, nullptr, 100));
  SHOW(write(to, bytes, read(ends[0], bytes, 100)));
  ShowFile("to");
  SHOW(sendfile(ends[0], from, nullptr, 1));
  SHOW(copy_file_range(from, nullptr, ends[1], nullptr, 1, 0));
  SHOW(lseek(ends[0], 0, SEEK_SET));
  SHOW(fsync(ends[1]));
}

void Seals() {
  const int fd = memfd_create("name", MFD_ALLOW_SEALING);
  SHOW(write(fd, "abc", 3));
  SHOW(fcntl(fd, F_ADD_SEALS, F_SEAL_GROW | F_SEAL_SHRINK | F_SEAL_SEAL));
  SHOW(write(fd, "d", 1));
  SHOW(ftruncate(fd, 1));
  SHOW(fcntl(fd, F_ADD_SEALS, F_SEAL_WRITE));
  SHOW(dup2(fd, 90));
  ShowFile("/dev/fd/90");
  printf("%.*s\n", static_cast<int>(readlink("/proc/self/fd/90", bytes, 99)), bytes);
}

void GeneratedFiles() {
  ShowFile("/dev/null");
  ShowFile("/dev/zero");
  SHOW(read(open("/dev/urandom", O_RDONLY), bytes, 5000));
  SHOW(write(open("/dev/full", O_WRONLY), "x", 1));
  SHOW(StatusOf("/dev/null").st_rdev);
  SHOW(TryOpen("/proc/self/cwd/file", O_RDONLY));
  SHOW(TryOpen("/proc/thread-self/fd/999", O_RDONLY));
  const long size = read(open("/proc/self/stat", O_RDONLY), bytes, sizeof bytes);
  int fields = 1;
  for (long i = 0; i < size; ++i) fields += bytes[i] == ' ' ? 1 : 0;
  SHOW(fields);
  SHOW(strtol(bytes, nullptr, 10) == getpid());
  pthread_attr_t attributes;
  SHOW(pthread_getattr_np(pthread_self(), &attributes));
}

void CopyOfProgram() {
  const int from = open("/proc/self/exe", O_RDONLY);
  const int to = MakeFile("program");
  while (sendfile(to, from, nullptr, 1 << 20) > 0) continue;
  close(to);
  SHOW(execl("program", "program", "again", nullptr));
  SHOW(chmod("program", 0700));
  if (fork() == 0) _exit(execl("program", "program", "again", nullptr));
  int status = 0;
  wait(&status);
  SHOW(WEXITSTATUS(status));
}

}  // namespace

int main(int count, char** /*arguments*/) {
  if (count > 1) return 7;
  const Scratch scratch;
  CopyOfProgram();
  Offsets();
  Sizes();
  Mappings();
  Copies();
  Seals();
  GeneratedFiles();
}
