#include "sim/programs/files/locks.h"

#include <fcntl.h>
#include <sys/file.h>

#include "sim/programs/files/open_file.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::files {
namespace {

constexpr std::size_t kMostLocks = 16'384;
constexpr int kLongestDeadlock = 10;  // fcntl(2), BUGS

bool SameFamily(const Lock& a, const Lock& b) { return a.inode == b.inode && a.is_flock == b.is_flock; }
bool SameOwner(const Lock& a, const Lock& b) { return a.file == b.file && a.process == b.process; }

Range LockedRange(const OpenFile& file, const struct flock& request) {
  std::int64_t start = 0;
  if (__builtin_add_overflow(file.Origin(request.l_whence), request.l_start, &start)) throw Errno{EOVERFLOW};
  if (start < 0 || (request.l_len < 0 && start + request.l_len < 0)) throw Errno{EINVAL};
  const std::uint64_t from = start;
  const std::uint64_t to = request.l_len == 0 ? Lock::kEnd : from + request.l_len;
  if (to > Lock::kEnd) throw Errno{EOVERFLOW};
  return {std::min(from, to), std::max(from, to)};
}

void DescribeLock(const Lock* lock, struct flock& answer) {
  answer.l_type = static_cast<short>(lock == nullptr ? F_UNLCK : lock->type);
  if (lock == nullptr) return;
  answer.l_whence = SEEK_SET;
  answer.l_start = static_cast<off_t>(lock->range.begin);
  answer.l_len = lock->range.end == Lock::kEnd ? 0 : static_cast<off_t>(lock->range.size());
  answer.l_pid = lock->process;
}

}  // namespace

Result Locks::Flock(Call& call, OpenFile& file, int operation) {
  const int kind = operation & ~LOCK_NB;
  if (kind != LOCK_SH && kind != LOCK_EX && kind != LOCK_UN) return -EINVAL;
  Lock wanted{.inode = file.inode->number, .file = &file, .is_flock = true, .type = F_UNLCK};
  Set(wanted);  // flock(2): a conversion first removes the existing lock
  if (kind == LOCK_UN) return 0;
  wanted.type = kind == LOCK_SH ? F_RDLCK : F_WRLCK;
  return (operation & LOCK_NB) != 0 ? Try(wanted) : Wait(call, wanted);
}

Result Locks::Fcntl(Call& call, OpenFile& file, int command, Address argument) {
  struct flock request {};
  call.memory().Read(argument, {reinterpret_cast<char*>(&request), sizeof request});  // with its padding
  Lock wanted{.inode = file.inode->number, .type = request.l_type, .range = LockedRange(file, request)};
  if (wanted.type != F_RDLCK && wanted.type != F_WRLCK && wanted.type != F_UNLCK) return -EINVAL;
  if (command >= F_OFD_GETLK) {
    if (request.l_pid != 0) return -EINVAL;
    wanted.file = &file;
  } else {
    wanted.process = call.process.id;
  }
  if (command == F_GETLK || command == F_OFD_GETLK) {
    if (wanted.type == F_UNLCK) return -EINVAL;
    DescribeLock(Conflict(wanted), request);
    call.memory().Put(argument, request);
    return 0;
  }
  if ((wanted.type == F_RDLCK && !Reads(file)) || (wanted.type == F_WRLCK && !Writes(file))) return -EBADF;
  return command == F_SETLK || command == F_OFD_SETLK ? Try(wanted) : Wait(call, wanted);
}

void Locks::Set(Lock lock) {
  for (const Lock& held : std::exchange(held_, {})) {
    const Range common = held.range.Within(lock.range);
    if (!SameFamily(held, lock) || !SameOwner(held, lock) || common.begin > common.end) {
      held_.push_back(held);
    } else if (held.type == lock.type) {
      lock.range = {std::min(lock.range.begin, held.range.begin), std::max(lock.range.end, held.range.end)};
    } else {
      for (const Range rest : {Range{held.range.begin, common.begin}, Range{common.end, held.range.end}}) {
        if (!rest.empty()) held_.emplace_back(held).range = rest;
      }
      ++context_.changes;
    }
  }
  if (lock.type != F_UNLCK) held_.push_back(lock);
}

const Lock* Locks::Conflict(const Lock& wanted) const {
  const Lock* first = nullptr;
  for (const Lock& held : held_) {
    if (!SameFamily(held, wanted) || SameOwner(held, wanted) || held.range.Within(wanted.range).empty()) continue;
    if (held.type == F_RDLCK && wanted.type == F_RDLCK) continue;
    if (first == nullptr || held.range.begin < first->range.begin) first = &held;
  }
  return first;
}

bool Locks::WouldDeadlock(const Lock& wanted) const {
  const Lock* obstacle = Conflict(wanted);
  for (int step = 0; step < kLongestDeadlock && obstacle != nullptr; ++step) {
    if (SameOwner(*obstacle, wanted)) return true;
    const Lock& held = *std::exchange(obstacle, nullptr);
    for (const std::weak_ptr<Lock>& entry : awaited_) {
      if (const auto awaited = entry.lock(); awaited && SameOwner(*awaited, held)) obstacle = Conflict(*awaited);
    }
  }
  return false;
}

Result Locks::Try(const Lock& wanted) {
  if (wanted.type != F_UNLCK && Conflict(wanted) != nullptr) return -EAGAIN;
  if (wanted.type != F_UNLCK && held_.size() >= kMostLocks) return -ENOLCK;
  Set(wanted);
  return 0;
}

Result Locks::Wait(Call& call, const Lock& wanted) {
  if (const Result result = Try(wanted); result != -EAGAIN) return result;
  if (wanted.file == nullptr) {
    if (WouldDeadlock(wanted)) return -EDEADLK;
    const auto awaited = std::make_shared<Lock>(wanted);
    call.state = awaited;
    std::erase_if(awaited_, [](const std::weak_ptr<Lock>& other) { return other.expired(); });
    awaited_.push_back(awaited);
  }
  call.WatchAnyChange();
  return call.Block(OnSignal::kRestart);
}

}  // namespace sim::programs::files
