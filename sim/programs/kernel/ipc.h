// The keys and identifiers that semaphores and message queues share (sysvipc(7)). Both outlive their processes, but not
// a power failure.
#pragma once

#include <sys/ipc.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <map>

#include "sim/programs/kernel/call.h"

namespace sim::programs {

template <class Object>
struct IpcTable {
  static constexpr std::size_t kMost = 32'000;  // SEMMNI and MSGMNI

  // For semget and msgget. `is_new` tells whether it has made the object.
  int Get(key_t key, int flags, bool& is_new) {
    for (const auto& [id, object] : by_id) {
      if (key == IPC_PRIVATE || object.permissions.__key != key) continue;
      if ((flags & IPC_CREAT) != 0 && (flags & IPC_EXCL) != 0) throw Errno{EEXIST};
      return id;
    }
    if (key != IPC_PRIVATE && (flags & IPC_CREAT) == 0) throw Errno{ENOENT};
    if (by_id.size() == kMost) throw Errno{ENOSPC};
    ipc_perm& permissions = by_id[next_id].permissions;
    std::memset(&permissions, 0, sizeof permissions);
    permissions.__key = key;
    permissions.uid = permissions.gid = permissions.cuid = permissions.cgid = kUser;
    permissions.mode = flags & ACCESSPERMS;
    is_new = true;
    return next_id++;
  }

  // The object of the call's first argument.
  Object& Of(const Call& call) {
    const auto found = by_id.find(call.Int(0));
    if (found == by_id.end()) throw Errno{call.retried ? EIDRM : EINVAL};
    return found->second;
  }

  std::map<int, Object> by_id;
  int next_id = 0;
};

}  // namespace sim::programs
