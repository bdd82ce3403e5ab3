// Crashes in a second thread: crasher WAY [WHEN]. With `late` it first runs for two seconds. With `again` it crashes
// only in its second life.
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <map>
#include <stdexcept>
#include <string>
#include <thread>

namespace {

int* volatile nowhere = nullptr;
void (*volatile no_function)() = nullptr;

void WriteToNull() { *nowhere = 1; }
void Abort() { std::abort(); }
void Throw() { throw std::runtime_error("nobody catches this"); }
void CallNull() { no_function(); }

void Recurse() {
  if (nowhere == nullptr) Recurse();
}

void WriteToClosedPipe() {
  int ends[2] = {};
  if (pipe(ends) == 0 && close(ends[0]) == 0 && write(ends[1], "x", 1) < 0) std::_Exit(1);
}

// The signal is blocked here, so the main thread takes it.
void PassOn(int signal) {
  std::signal(signal, SIG_DFL);
  kill(getpid(), signal);
  pause();
}

void FaultWithHandler() {
  std::signal(SIGSEGV, PassOn);
  *nowhere = 1;
}

void Exit() { std::_Exit(2); }

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, void (*)()> ways{{"WriteToNull", WriteToNull},
                                               {"Abort", Abort},
                                               {"Throw", Throw},
                                               {"CallNull", CallNull},
                                               {"Recurse", Recurse},
                                               {"WriteToClosedPipe", WriteToClosedPipe},
                                               {"FaultWithHandler", FaultWithHandler},
                                               {"Exit", Exit}};
  if (argc < 2 || !ways.contains(argv[1])) return 1;
  const std::string when = argc > 2 ? argv[2] : "";
  if (when == "late") sleep(2);
  if (when == "again") {
    const bool is_first = mkdir("first", S_IRWXU) == 0;
    if (is_first || mkdir("second", S_IRWXU) != 0) pause();
  }
  std::thread(ways.at(argv[1])).join();
}
