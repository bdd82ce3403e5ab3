// Prints two counters in a mapped file and raises both. Only the first is synced.
#include <sys/mman.h>

#include "tests/programs/guests/files.h"

int main() {
  const int fd = open("counters", O_RDWR | O_CREAT, 0666);
  if (ftruncate(fd, 2) != 0) return 1;
  auto* counters = static_cast<char*>(mmap(nullptr, 2, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0));
  printf("%d %d\n", counters[0], counters[1]);
  ++counters[0];
  msync(counters, 2, MS_SYNC);
  ++counters[1];
}
