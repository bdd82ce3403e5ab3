#include "sim/programs/kernel/semaphores.h"

#include <sys/sem.h>
#include <sys/syscall.h>

#include <algorithm>
#include <string>

#include "sim/programs/kernel/kernel.h"

namespace sim::programs {
namespace {

constexpr int kLargestSemaphore = 32'767;           // SEMVMX
constexpr int kMostSemaphoresOfSet = 32'000;        // SEMMSL
constexpr int kMostSemaphoresOfOldSet = 250;        // before Linux 3.19
constexpr std::size_t kMostSemaphores = 8'000'000;  // SEMMNS; lower than Linux's, to bound the memory
constexpr std::uint64_t kMostOperations = 500;      // SEMOPM

std::size_t CountSemaphores(const Semaphores& sets) {
  std::size_t count = 0;
  for (const auto& [id, set] : sets.by_id) count += set.semaphores.size();
  return count;
}

Result GetSemaphores(Call& call) {
  const int count = call.Int(1);
  const int most =
      call.context.settings.quirks.has_small_semaphore_sets ? kMostSemaphoresOfOldSet : kMostSemaphoresOfSet;
  if (count < 0 || count > most) return -EINVAL;
  bool is_new = false;
  const int id = call.kernel.semaphores.Get(call.Int(0), call.Int(2), is_new);
  auto& semaphores = call.kernel.semaphores.by_id[id].semaphores;
  if (is_new && CountSemaphores(call.kernel.semaphores) + count <= kMostSemaphores) semaphores.resize(count);
  if (!semaphores.empty()) return count > std::ssize(semaphores) ? -EINVAL : id;
  call.kernel.semaphores.by_id.erase(id);
  return count == 0 ? -EINVAL : -ENOSPC;
}

// All operations take effect, or none does.
Result OperateSemaphores(Call& call, Address timeout) {
  if (call[2] == 0 || call[2] > kMostOperations) return call[2] == 0 ? -EINVAL : -E2BIG;
  std::vector<sembuf> operations(call[2]);
  call.memory().Read(call[1], {reinterpret_cast<char*>(operations.data()), operations.size() * sizeof(sembuf)});
  if (!call.retried && timeout != 0) call.SetTimeout(call.memory().GetTimespec(timeout));
  SemaphoreSet& set = call.kernel.semaphores.Of(call);
  SemaphoreSet changed = set;
  for (const sembuf& operation : operations) {
    if (operation.sem_num >= changed.semaphores.size()) return -EFBIG;
    SemaphoreSet::Semaphore& semaphore = changed.semaphores[operation.sem_num];
    semaphore = {semaphore.value + operation.sem_op, call.process.id};
    if (semaphore.value > kLargestSemaphore) return -ERANGE;
    if (operation.sem_op == 0 ? semaphore.value != 0 : semaphore.value < 0) {
      if ((operation.sem_flg & IPC_NOWAIT) != 0 || call.timed_out()) return -EAGAIN;
      call.state = std::make_shared<sembuf>(operation);
      call.WatchAnyChange();
      return call.Block(OnSignal::kFail);
    }
    if ((operation.sem_flg & SEM_UNDO) != 0) changed.undo[{call.process.id, operation.sem_num}] -= operation.sem_op;
  }
  changed.operated_at = call.context.wall();
  set = std::move(changed);
  ++call.context.changes;
  return 0;
}

void SetSemaphore(Call& call, SemaphoreSet& set, int number, int value) {
  if (value < 0 || value > kLargestSemaphore) throw Errno{ERANGE};
  set.semaphores[number] = {value, call.process.id};
  std::erase_if(set.undo, [number](const auto& entry) { return entry.first.second == number; });
  ++call.context.changes;
}

Result PutSemaphoreStatus(Call& call, const SemaphoreSet& set) {
  semid_ds status;
  std::memset(&status, 0, sizeof status);
  status.sem_perm = set.permissions;
  status.sem_otime = set.operated_at / std::chrono::seconds(1);
  status.sem_nsems = set.semaphores.size();
  call.memory().Put(call[3], status);
  return 0;
}

// semctl(2), GETNCNT and GETZCNT. The state of a waiting call is the operation that blocks it.
Result CountSemaphoreWaiters(const Call& call) {
  return std::ranges::count_if(call.kernel.threads, [&](const auto& thread) {
    const Call& other = thread->call;
    if ((other.number != SYS_semop && other.number != SYS_semtimedop) || !other.state) return false;
    const auto& blocked = *static_cast<const sembuf*>(other.state.get());
    return other.Int(0) == call.Int(0) && blocked.sem_num == call.Int(1) &&
           (blocked.sem_op == 0) == (call.Int(2) == GETZCNT);
  });
}

Result ControlSemaphores(Call& call) {
  SemaphoreSet& set = call.kernel.semaphores.Of(call);
  const int number = call.Int(1), command = call.Int(2), count = static_cast<int>(set.semaphores.size());
  const bool is_of_one =
      command == GETVAL || command == GETPID || command == SETVAL || command == GETNCNT || command == GETZCNT;
  if (is_of_one && (number < 0 || number >= count)) return -EINVAL;
  switch (command) {
    case GETVAL:
      return set.semaphores[number].value;
    case GETPID:
      return set.semaphores[number].last_process;
    case GETNCNT:
    case GETZCNT:
      return CountSemaphoreWaiters(call);
    case SETVAL:
      SetSemaphore(call, set, number, call.Int(3));
      return 0;
    case GETALL:
      for (int i = 0; i < count; ++i)
        call.memory().Put(call[3] + i * sizeof(std::uint16_t), static_cast<std::uint16_t>(set.semaphores[i].value));
      return 0;
    case SETALL:
      for (int i = 0; i < count; ++i)
        SetSemaphore(call, set, i, call.memory().Get<std::uint16_t>(call[3] + i * sizeof(std::uint16_t)));
      return 0;
    case IPC_STAT:
      return PutSemaphoreStatus(call, set);
    case IPC_SET:
      set.permissions.mode = call.memory().Get<semid_ds>(call[3]).sem_perm.mode & ACCESSPERMS;
      return 0;
    case IPC_RMID:
      call.kernel.semaphores.by_id.erase(call.Int(0));
      ++call.context.changes;
      return 0;
    default:
      call.Refuse("command " + std::to_string(command));
  }
}

}  // namespace

// semop(2), BUGS: an adjustment stops at zero.
void UndoSemaphores(Semaphores& sets, int process) {
  for (auto& [id, set] : sets.by_id) {
    for (auto at = set.undo.lower_bound({process, 0}); at != set.undo.end() && at->first.first == process;) {
      int& value = set.semaphores[at->first.second].value;
      value = std::clamp(value + at->second, 0, kLargestSemaphore);
      at = set.undo.erase(at);
    }
  }
}

void AddSemaphoreCalls(CallTable& table) {
  table[SYS_semget] = GetSemaphores;
  table[SYS_semop] = [](Call& call) { return OperateSemaphores(call, 0); };
  table[SYS_semtimedop] = [](Call& call) { return OperateSemaphores(call, call[3]); };
  table[SYS_semctl] = ControlSemaphores;
}

}  // namespace sim::programs
