// For guests that use files: they print each call with its result, and work in a new folder.
#pragma once

#include <fcntl.h>
#include <ftw.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

inline void ShowResult(const char* call, long result) {
  printf("%s = %ld %s\n", call, result, result == -1 ? strerror(errno) : "");
}
#define SHOW(...) ShowResult(#__VA_ARGS__, static_cast<long>(__VA_ARGS__))

// 0 or -1, because the numbers of descriptors depend on those that the process has inherited.
inline int TryOpen(const char* path, int flags, int folder = AT_FDCWD) {
  const int fd = openat(folder, path, flags, 0666);
  return fd < 0 ? fd : close(fd);
}

inline int MakeFile(const char* path, const char* text = "") {
  const int fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0666);
  if (write(fd, text, strlen(text)) < 0) abort();
  return fd;
}

inline void ShowFile(const char* path) {
  char bytes[64];
  const int fd = open(path, O_RDONLY);
  const long count = read(fd, bytes, sizeof bytes);
  printf("%s holds %ld: ", path, count);
  for (long i = 0; i < count; ++i) putchar(bytes[i] == '\0' ? '.' : bytes[i]);
  putchar('\n');
  close(fd);
}

inline struct stat StatusOf(const char* path) {
  struct stat status {};
  lstat(path, &status);
  return status;
}

struct Scratch {
  Scratch() {
    setvbuf(stdout, nullptr, _IOLBF, 0);
    umask(022);
    if (mkdtemp(name) == nullptr || chdir(name) != 0) abort();
  }
  ~Scratch() {
    const auto remove_one = [](const char* path, const struct stat*, int, FTW*) { return remove(path); };
    if (fchdir(above) == 0) SHOW(nftw(name, remove_one, 8, FTW_DEPTH | FTW_PHYS));
  }

  char name[16] = "scratch-XXXXXX";
  int above = open(".", O_PATH);
};
