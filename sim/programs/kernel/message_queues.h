// System V message queues (msgop(2)).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/programs/kernel/ipc.h"

namespace sim::programs {

inline constexpr std::size_t kMostQueuedBytes = 16'384;  // MSGMNB

struct MessageQueue {
  struct Message {
    std::int64_t type = 0;
    std::string text{};
  };
  ipc_perm permissions{};
  std::vector<Message> messages{};
  std::size_t bytes = 0;
  std::size_t capacity = kMostQueuedBytes;
};
using MessageQueues = IpcTable<MessageQueue>;

void AddQueueCalls(CallTable& table);

}  // namespace sim::programs
