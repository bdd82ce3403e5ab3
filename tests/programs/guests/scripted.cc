// A program whose n-th start on a disk follows its n-th argument, or its last. An argument has steps, ended by ';':
//
//   sleep MILLISECONDS | log TEXT | assert LINE | part TEXT | flood | names | exit STATUS | abort
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

long CountStart() {
  const int file = open("starts", O_WRONLY | O_CREAT | O_APPEND | O_SYNC, 0600);
  return write(file, "x", 1) == 1 ? lseek(file, 0, SEEK_CUR) : 1;
}

// With the calls that the SDKs for Go and C++ make.
int OpenSink() {
  const char* const path = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
  const int sink = path == nullptr ? -1 : open(path, O_RDWR | O_CREAT, 0644);
  if (ftruncate(sink, 0) != 0 || fchmod(sink, 0644) != 0) abort();
  return sink;
}

void Perform(const char* step, int sink) {
  const auto is = [&](const char* verb) { return strncmp(step, verb, strlen(verb)) == 0; };
  const char* const rest = step + strcspn(step, " ") + 1;
  if (is("sleep ")) usleep(atoi(rest) * 1000);
  if (is("log ")) dprintf(STDERR_FILENO, "%s\n", rest);
  if (is("assert ")) dprintf(sink, "%s\n", rest);
  if (is("part ")) dprintf(sink, "%s", rest);
  if (is("flood")) dprintf(sink, "%2000000s", "");
  for (int name = 0; is("names") && name <= 10'000; ++name) dprintf(sink, "{\"reachable\":\"%d\"}\n", name);
  if (is("exit ")) exit(atoi(rest));
  if (is("abort")) abort();
}

}  // namespace

int main(int argc, char** argv) {
  const long start = CountStart();
  const int sink = OpenSink();
  for (char* step = strtok(argv[start < argc ? start : argc - 1], ";"); step != nullptr; step = strtok(nullptr, ";"))
    Perform(step, sink);
  pause();
}
