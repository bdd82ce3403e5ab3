// InChild: runs work in a child process, because a planted bug may fail a CHECK and end the process. The notes that the
// work made until then are kept.
#pragma once

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <new>
#include <type_traits>
#include <utility>

#include "protocols/core/check.h"

namespace harness {

template <class Notes>
struct Ended {
  Notes notes;
  int status = 0;  // as returned by waitpid
};

// Calls `work(notes)` in a child process, with the notes in shared memory.
template <class Notes, class Work>
Ended<Notes> InChild(Work&& work) {
  static_assert(std::is_trivially_copyable_v<Notes>, "Notes must not own memory, which is lost when the child exits");
  void* memory = mmap(nullptr, sizeof(Notes), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  CHECK(memory != MAP_FAILED);
  Notes& shared = *new (memory) Notes;
  std::fflush(nullptr);  // otherwise the child would print the buffered output again
  const pid_t child = fork();
  CHECK(child >= 0);
  if (child == 0) {
    std::forward<Work>(work)(shared);
    _exit(0);
  }
  int status = 0;
  CHECK(waitpid(child, &status, 0) == child);
  const Ended<Notes> ended{shared, status};
  munmap(memory, sizeof(Notes));
  return ended;
}

}  // namespace harness
