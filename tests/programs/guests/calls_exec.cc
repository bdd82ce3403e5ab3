// The name under which a program was executed, and its auxiliary vector. Multi-call programs choose their tool by it.
#include <fcntl.h>
#include <libgen.h>
#include <sys/auxv.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <climits>
#include <string>

#include "tests/programs/guests/say.h"

namespace {

// The vector lies behind the environment.
void ShowVector() {
  char** end = environ;
  while (*end != nullptr) ++end;
  unsigned long file[256] = {};
  const long bytes = read(open("/proc/self/auxv", O_RDONLY), file, sizeof file);
  SAY(bytes > 16 && memcmp(file, static_cast<void*>(end + 1), bytes) == 0 && file[bytes / 8 - 2] == AT_NULL);
  SAY(puts(__builtin_bit_cast(const char*, getauxval(AT_EXECFN))) >= 0);
  SAY(puts(dirname(__builtin_bit_cast(char*, getauxval(AT_EXECFN)))) >= 0);  // it writes into the name
}

void Execute(int folder, const std::string& path, int flags = 0) {
  const char* const arguments[] = {"another name", "show", nullptr};
  if (fork() == 0) _exit(static_cast<int>(syscall(SYS_execveat, folder, path.c_str(), arguments, environ, flags)));
  int status = -1;
  SAY(wait(&status) > 0 && status == 0);
}

}  // namespace

int main(int count, char** /*arguments*/) {
  if (count > 1) {
    ShowVector();
    if (fork() == 0) ShowVector();
    wait(nullptr);
    return 0;
  }
  char self[PATH_MAX] = {};
  SAY(readlink("/proc/self/exe", self, sizeof self - 1) > 0 && symlink(self, "tool") == 0);
  const int script = open("script", O_CREAT | O_WRONLY, 0755);
  SAY(dprintf(script, "#!./tool\n"));
  close(script);
  const int folder = dup2(open(".", O_RDONLY), 100);
  const int program = dup2(open("tool", O_RDONLY), 101);

  Execute(AT_FDCWD, "tool");
  Execute(AT_FDCWD, "./script");
  Execute(folder, "tool");
  Execute(folder, "/proc/self/exe");
  Execute(program, "", AT_EMPTY_PATH);
  Execute(folder, "." + std::string(PATH_MAX - 6, '/') + "tool");  // the longest path
}
