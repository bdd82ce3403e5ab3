// Fills its disk with every kind of entry, and its log with many lines. A second process leaves all as it is.
// The argument is the target of a link, or "deep" for folders that are nested beyond PATH_MAX.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

void Must(bool done) {
  if (!done) std::abort();
}

int Make(const char* path, const char* text, mode_t mode = 0644, off_t offset = 0) {
  const int fd = open(path, O_RDWR | O_CREAT, mode);
  Must(pwrite(fd, text, std::strlen(text), offset) > 0);
  return fd;
}

void Hoard(const char* target) {
  const int journal = Make("data/journal", "synced", 0640);
  Make("sparse", "end", 0644, off_t{1} << 30);
  Must(fchmod(Make("/srv/volume/tool", "tool"), 04755) == 0);
  Must(link("sparse", "twin") == 0);
  Must(symlink("/srv/volume/tool", "data/inside") == 0);
  Must(symlink(target, "outside") == 0);
  const sockaddr_un address{AF_UNIX, "socket"};
  Must(bind(socket(AF_UNIX, SOCK_STREAM, 0), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
  void* mapped = mmap(nullptr, 3, PROT_READ | PROT_WRITE, MAP_SHARED, Make("mapped", "old"), 0);
  sync();
  std::memset(mapped, 'x', 3);
  Must(pwrite(journal, ", cached", 8, 6) == 8);
  for (int line = 0; line < 250; ++line) dprintf(STDOUT_FILENO, "%3000d.\n", line);
  dprintf(STDOUT_FILENO, "unfinished");
}

void Nest() {
  char name[200] = {};
  std::memset(name, 'd', sizeof name - 1);
  for (int depth = 0; depth < 30; ++depth) Must(mkdir(name, 0700) == 0 && chdir(name) == 0);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) {
    dprintf(STDERR_FILENO, "usage: hoarder TARGET\n");
    return 1;
  }
  if (mkdir("data", 0750) == 0) Hoard(argv[1]);
  if (std::strcmp(argv[1], "deep") == 0) Nest();
  while (true) sleep(1);
}
