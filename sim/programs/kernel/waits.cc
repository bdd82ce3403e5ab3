#include "sim/programs/kernel/waits.h"

#include <linux/futex.h>
#include <sys/syscall.h>

#include "absl/strings/str_cat.h"
#include "sim/programs/kernel/kernel.h"

namespace sim::programs {
namespace {

// glibc waits for a mutex whose first word is 2, and its third word is the owner (struct __pthread_mutex_s). 0:
// unknown.
int OwnerOfMutex(const Call& call) try {
  constexpr int kContended = 2;
  const auto words = call.memory().Get<std::array<int, 3>>(call[0]);
  const int operation = call.Int(1) & FUTEX_CMD_MASK;
  if (operation == FUTEX_LOCK_PI) return words[0] & FUTEX_TID_MASK;
  return operation == FUTEX_WAIT && call.Int(2) == kContended ? words[2] : 0;
} catch (const Errno&) {
  return 0;
}

std::string AwaitedFutex(const Call& call) {
  const int owner = OwnerOfMutex(call);
  if (owner == call.thread.id) return "a mutex that it holds itself";
  for (const Thread* other : call.process.threads) {
    if (other->clear_id_at == call[0]) return absl::StrCat("the end of thread ", other->id);
    if (other->id == owner) return absl::StrCat("a mutex that thread ", owner, " holds");
  }
  if (owner >= call.process.id && owner <= call.kernel.last_id)
    return absl::StrCat("a mutex that thread ", owner, " has left locked");
  return absl::StrCat("a lock or condition at 0x", absl::Hex(call[0]));
}

}  // namespace

std::string ActivityOf(const Thread& thread) {
  const Call& call = thread.call;
  if (thread.process.stopped) return "is stopped by a signal";
  if (thread.spins > 0) return "spins";
  if (thread.state != Thread::State::kBlocked) return "runs";
  const std::string timeout = call.deadline() == kNever ? "" : ", with a timeout";
  switch (call.number) {
    case SYS_futex:
      return "waits for " + AwaitedFutex(call) + timeout;
    case SYS_wait4:
    case SYS_waitid:
      return "waits for a child process";
    case SYS_nanosleep:
    case SYS_clock_nanosleep:
      return "sleeps";
    case SYS_read:
    case SYS_write:
    case SYS_recvfrom:
    case SYS_sendto:
    case SYS_flock:
      if (File* const file = thread.process.Find(call.Int(0)))
        return "waits in " + CallName(call.number) + " for " + file->Name() + timeout;
      [[fallthrough]];
    default:
      return "waits in " + CallName(call.number) + timeout;
  }
}

}  // namespace sim::programs
