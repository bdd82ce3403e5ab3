// A server that does nothing, or that misbehaves as its argument says.
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>

int main(int argc, char** argv) {
  const auto wants = [&](const char* word) { return argc > 1 && std::strstr(argv[1], word) != nullptr; };
  dprintf(STDOUT_FILENO, "I am %s\n", argv[argc - 1]);
  if (wants("rdrand")) {
    std::uint64_t number = 0;
    asm volatile("1: rdrand %0; jnc 1b" : "=r"(number) : : "cc");
    dprintf(STDOUT_FILENO, "drew %lu\n", number);
  }
  if (wants("daemon") && fork() == 0) setsid();
  if (wants("unknown")) syscall(SYS_vserver);
  if (wants("once") && mkdir("lock", S_IRWXU) != 0) std::abort();
  sleep(2);  // an earlier end would count as a wrong setting
  if (wants("abort")) std::abort();
  while (true) sleep(1);
}
