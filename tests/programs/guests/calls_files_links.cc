// An open file keeps the hard link by which it was opened.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <initializer_list>

#include "tests/programs/guests/say.h"

namespace {

void PrintNames(std::initializer_list<int> files) {
  for (const int fd : files) {
    std::array<char, 4096> path{}, target{};
    snprintf(path.data(), path.size(), "/proc/self/fd/%d", fd);
    if (readlink(path.data(), target.data(), target.size() - 1) > 0) puts(basename(target.data()));
  }
}

}  // namespace

int main() {
  const int first = creat("a", 0600), other = creat("other", 0600);
  SAY(link("a", "b"));
  SAY(unlink("b"));
  PrintNames({first});
  SAY(mkdir("folder", 0700));
  SAY(link("a", "folder/c"));
  const int second = open("folder/c", O_RDONLY);
  PrintNames({first, second});
  SAY(rename("a", "d"));
  PrintNames({first, second});
  SAY(renameat2(AT_FDCWD, "d", AT_FDCWD, "other", RENAME_EXCHANGE));
  PrintNames({first, second, other});
  SAY(unlink("folder/c"));
  SAY(rmdir("folder"));
  SAY(rename("other", "d"));
  PrintNames({first, second, other});
}
