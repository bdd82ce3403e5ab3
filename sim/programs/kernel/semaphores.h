// System V semaphores (semop(2)).
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "sim/programs/kernel/ipc.h"

namespace sim::programs {

struct SemaphoreSet {
  struct Semaphore {
    int value = 0;
    int last_process = 0;
  };
  ipc_perm permissions{};
  std::vector<Semaphore> semaphores{};
  std::map<std::pair<int, int>, int> undo{};  // by process and semaphore
  Duration operated_at{};                     // on the wall clock
};
using Semaphores = IpcTable<SemaphoreSet>;

// The process has ended.
void UndoSemaphores(Semaphores& sets, int process);

void AddSemaphoreCalls(CallTable& table);

}  // namespace sim::programs
