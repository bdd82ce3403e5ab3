#include "sim/programs/kernel/futexes.h"

#include <linux/futex.h>

#include <algorithm>
#include <climits>
#include <functional>
#include <utility>

#include "sim/programs/kernel/kernel.h"
#include "sim/programs/kernel/processes.h"

namespace sim::programs {
namespace {

constexpr int kFutexLockPi2 = 13;  // headers before Linux 5.14 lack FUTEX_LOCK_PI2

Futexes::Key FutexKey(const Thread& thread, Address address, int operation = 0) {
  if (address % sizeof(int) != 0) throw Errno{EINVAL};
  if ((operation & FUTEX_PRIVATE_FLAG) == 0 && thread.process.has_shared_memory) {
    for (const Mapping& mapping : thread.cpu->Mappings()) {
      if (address >= mapping.begin && address < mapping.end && mapping.permissions.ends_with('s'))
        return {true, mapping.inode, address - mapping.begin + mapping.offset};
    }
  }
  return {false, thread.process.address_space, address};
}

Futexes::Key FutexAt(const Call& call, std::size_t argument) {
  return FutexKey(call.thread, call[argument], call.Int(1));
}

// FUTEX_WAIT has a relative timeout, the others an absolute one. That of FUTEX_LOCK_PI is always on the wall clock.
void SetFutexTimeout(Call& call) {
  const Duration time = call.memory().GetTimespec(call[3]);
  if ((call.Int(1) & FUTEX_CMD_MASK) == FUTEX_WAIT) return call.SetTimeout(time);
  if ((call.Int(1) & FUTEX_CLOCK_REALTIME) != 0 || (call.Int(1) & FUTEX_CMD_MASK) == FUTEX_LOCK_PI)
    return call.SetWallDeadline(time);
  call.SetTimeout(time - call.context.now);
}

Result WaitOnFutex(Call& call, std::uint32_t bits) {
  if (call.woken()) return 0;
  const bool is_timed = call[3] != 0;
  if (!call.retried) {
    if (is_timed) SetFutexTimeout(call);
    const Futexes::Key key = FutexAt(call, 0);
    if (call.memory().Get<int>(call[0]) != call.Int(2)) return -EAGAIN;
    call.kernel.futexes.Add(call, key, bits);
  }
  const Result result = call.timed_out() ? -ETIMEDOUT : call.Block(is_timed ? OnSignal::kFail : OnSignal::kRestart);
  if (result != kBlocks) call.kernel.futexes.Remove(call);
  return result;
}

Result RequeueFutex(Call& call) {
  if (call.Int(2) < 0 || call.Int(3) < 0) return -EINVAL;
  const int woken = call.kernel.futexes.Wake(FutexAt(call, 0), call.Int(2));
  return woken + call.kernel.futexes.Move(FutexAt(call, 0), FutexAt(call, 4), call.Int(3));
}

// futex(2), "Priority-inheritance futexes". All threads have one priority, so the waiters just compete again.
Result LockFutex(Call& call, bool waits) {
  call.kernel.futexes.Remove(call);
  const auto word = call.memory().Get<std::uint32_t>(call[0]);
  const auto owner = static_cast<int>(word & FUTEX_TID_MASK);
  if (owner == call.thread.id) return -EDEADLK;
  call.memory().Put<std::uint32_t>(call[0], word | (owner == 0 ? call.thread.id : FUTEX_WAITERS));
  if (owner == 0) return 0;
  if (!waits) return -EAGAIN;
  if (call[3] != 0 && !call.retried) SetFutexTimeout(call);
  if (call.timed_out()) return -ETIMEDOUT;
  call.kernel.futexes.Add(call, FutexAt(call, 0), FUTEX_BITSET_MATCH_ANY);
  return call.Block(OnSignal::kKeepWaiting);
}

Result UnlockFutex(Call& call) {
  if (call.context.settings.quirks.lacks_priority_inheritance)
    return -ENOSYS;  // glibc then does without priority inheritance
  if (static_cast<int>(call.memory().Get<std::uint32_t>(call[0]) & FUTEX_TID_MASK) != call.thread.id) return -EPERM;
  call.memory().Put(call[0], 0);
  call.kernel.futexes.Wake(FutexAt(call, 0), INT_MAX);
  return 0;
}

// futex(2), FUTEX_WAKE_OP. Its two operands have twelve bits and a sign.
Result ChangeAndWakeFutex(Call& call, int most) {
  const auto code = static_cast<std::uint32_t>(call[5]);
  const int old = call.memory().Get<int>(call[4]), bound = static_cast<int>(code << 20) >> 20;
  auto operand = static_cast<std::uint32_t>(static_cast<int>(code << 8) >> 20);
  if ((code >> 28 & FUTEX_OP_OPARG_SHIFT) != 0) operand = 1U << operand % 32;
  const std::array values{operand, old + operand, old | operand, old & ~operand, old ^ operand};
  const std::array tests{old == bound, old != bound, std::less()(old, bound), old <= bound, std::greater()(old, bound),
                         old >= bound};
  if ((code >> 28 & 7) >= values.size() || (code >> 24 & 15) >= tests.size()) return -ENOSYS;
  call.memory().Put(call[4], values[code >> 28 & 7]);
  const int woken = call.kernel.futexes.Wake(FutexAt(call, 0), most);
  return woken + (tests[code >> 24 & 15] ? call.kernel.futexes.Wake(FutexAt(call, 4), std::max(call.Int(3), 1)) : 0);
}

Result OperateFutex(Call& call) {
  const auto bits = static_cast<std::uint32_t>(call[5]);
  const int most = std::max(call.Int(2), 1);
  switch (const int operation = call.Int(1) & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
      return WaitOnFutex(call, FUTEX_BITSET_MATCH_ANY);
    case FUTEX_WAIT_BITSET:
      return bits == 0 ? -EINVAL : WaitOnFutex(call, bits);
    case FUTEX_WAKE:
      return call.kernel.futexes.Wake(FutexAt(call, 0), most);
    case FUTEX_WAKE_BITSET:
      return bits == 0 ? -EINVAL : call.kernel.futexes.Wake(FutexAt(call, 0), most, bits);
    case FUTEX_REQUEUE:
      return RequeueFutex(call);
    case FUTEX_CMP_REQUEUE:
      return call.memory().Get<int>(call[0]) == call.Int(5) ? RequeueFutex(call) : -EAGAIN;
    case FUTEX_WAKE_OP:
      return ChangeAndWakeFutex(call, most);
    case FUTEX_LOCK_PI:
    case kFutexLockPi2:
    case FUTEX_TRYLOCK_PI:
      return LockFutex(call, operation != FUTEX_TRYLOCK_PI);
    case FUTEX_UNLOCK_PI:
      return UnlockFutex(call);
    default:
      call.Refuse("operation " + std::to_string(operation));
  }
}

// The kernel's "robust futex ABI": each mutex that the thread holds is marked, and one waiter is woken.
void ReleaseRobustMutexes(Thread& thread, Address head) {
  Memory& memory = *thread.cpu;
  const auto [first, offset, pending] = memory.Get<std::array<Address, 3>>(head);
  const auto release = [&](Address word) {
    const auto value = memory.Get<std::uint32_t>(word);
    if (static_cast<int>(value & FUTEX_TID_MASK) != thread.id) return;
    memory.Put<std::uint32_t>(word, (value & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
    thread.call.kernel.futexes.Wake(FutexKey(thread, word), 1);
  };
  constexpr Address kPointer = ~Address{1};  // the lowest bit marks priority inheritance
  int left = ROBUST_LIST_LIMIT;
  for (Address entry = first & kPointer; entry != head && left-- > 0; entry = memory.Get<Address>(entry) & kPointer)
    release(entry + offset);
  if (pending != 0) release((pending & kPointer) + offset);
}

}  // namespace

void Futexes::Remove(const Call& call) {
  std::erase_if(waiters_, [&](const Waiter& waiter) { return waiter.call == &call; });
}

int Futexes::Wake(Key key, int most, std::uint32_t bits) {
  int woken = 0;
  for (const Waiter& waiter : waiters_) {
    if (woken == most || waiter.key != key || (waiter.bits & bits) == 0) continue;
    waiter.call->Wake();
    ++woken;
  }
  std::erase_if(waiters_, [](const Waiter& waiter) { return waiter.call->woken(); });
  return woken;
}

int Futexes::Move(Key from, Key to, int most) {
  int moved = 0;
  for (Waiter& waiter : waiters_) {
    if (moved == most || waiter.key != from) continue;
    waiter.key = to;
    ++moved;
  }
  return moved;
}

void ReleaseFutexes(Thread& thread) {
  Futexes& futexes = thread.call.kernel.futexes;
  futexes.Remove(thread.call);
  const Address robust_list = std::exchange(thread.robust_list, 0);
  const Address id = std::exchange(thread.clear_id_at, 0);
  try {
    if (id != 0) {
      thread.cpu->Put(id, 0);
      futexes.Wake(FutexKey(thread, id, FUTEX_PRIVATE_FLAG), 1);
    }
    if (robust_list != 0) ReleaseRobustMutexes(thread, robust_list);
  } catch (const Errno&) {
    return;  // Linux also ignores bad addresses here
  }
}

void AddFutexCalls(CallTable& table) {
  table[SYS_futex] = OperateFutex;
  table[SYS_set_tid_address] = [](Call& call) -> Result {
    call.thread.clear_id_at = call[0];
    return call.thread.id;
  };
  table[SYS_get_robust_list] = [](Call& call) -> Result {
    const Thread* const thread = call.Int(0) == 0 ? &call.thread : FindThread(call.kernel, call.Int(0));
    if (thread == nullptr) return -ESRCH;
    call.memory().Put(call[1], thread->robust_list);
    call.memory().Put(call[2], sizeof(robust_list_head));
    return 0;
  };
  table[SYS_set_robust_list] = [](Call& call) -> Result {
    if (call[1] != sizeof(robust_list_head)) return -EINVAL;
    call.thread.robust_list = call[0];
    return 0;
  };
}

}  // namespace sim::programs
